"""Random histories of DDL over few names, run beside PostgreSQL 18. ddl_histories.py is the command.

    steps        a history's steps, and the roots of faults that they aim at
    vocabulary   the few names, and those that are in use
    objects      statements that create objects which identify themselves
    definitions  expressions and queries, and the places that store them
    changes      statements that alter, drop or hide what definitions use
    history      draws the next step
    servers      both servers, their databases and dumps
    observe      what is compared
    runner       runs a history, finds its first difference, and shrinks it
"""
