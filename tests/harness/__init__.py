"""The Python code that more than one directory of tests, benchmarks or tools uses.

    from harness import cluster as c
    from harness.prerequisites import requires

Python looks for imports beside the script that it runs, so each of those directories has a symbolic
link named `harness` to this one. A module here must resolve `__file__` before it derives a path from
it, and must not import a module of those directories.
"""
