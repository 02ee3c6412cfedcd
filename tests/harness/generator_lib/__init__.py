"""Differential testing of random SQL: three Steno nodes against PostgreSQL 18.

    seed --program--> steps --runner--> both servers --compare--> failure --shrink--> script
            ^                              |
            +---------- schema <-----------+  read from PostgreSQL's catalog after DDL

The grammar does no I/O:

    nodes, datatypes, schema, context     syntax trees, value pools, and what exists at the moment
    expressions, queries, shapes, calls   expressions and queries
    changes                               INSERT, UPDATE, DELETE and MERGE
    statements, tables, views, routines,  productions: functions from a Context to Steps
    triggers, roles, sessions, cursors,
    definitions, stored, newer_sql, audit
    program                               the productions' weights, and the steps of a seed
    known                                 open faults that the grammar avoids

The harness is client, servers, runner, compare, excuses, shrink and coverage.

To add a feature:

- A function or operator is a line in expressions.FORMS, and a type a line in datatypes.
- A kind of statement is a production, listed in program.PRODUCTIONS. It keeps no model of its effect,
  because the schema is read back.
- A plan node or fast path is a line in coverage.

Every statement must have exactly one right answer:

- A LIMIT, a ROWS frame and the input of ON CONFLICT need a total order.
- A server may represent a group by any of its equal values (1.0 or 1.00). Such a value goes through
  datatypes.canonical() before anything can tell the difference.
- Floats are not summed, and sequence values are only counted.
- Code that sees the earlier rows of its statement runs only where the order of rows is defined.
- Code whose plan a server may cache has no literal that depends on the time zone (datatypes.pinned()).
"""
