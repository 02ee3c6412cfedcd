# Statements known by their first words: the session refuses them by name.
# As PostgreSQL 15 accepts and refuses them.

sql
DO $$ BEGIN END $$
----
DO ' BEGIN END '

sql
CALL f(1)
----
CALL f(1)

sql
REINDEX (CONCURRENTLY, VERBOSE on) TABLE s.t
----
REINDEX (VERBOSE) TABLE CONCURRENTLY s.t

sql
check (verbose false) table a, s.b
----
CHECK TABLE a, s.b

sql
CLUSTER t
----
CLUSTER

sql
DROP SERVER IF EXISTS a, b CASCADE
----
DROP SERVER IF EXISTS a, b

sql
DROP AGGREGATE IF EXISTS a(int, text), b(*)
----
DROP AGGREGATE IF EXISTS a(integer, text), b()

parse
DROP SERVER IF EXISTS a, b
----
unsupported feature='DROP SERVER' absent=a.b

sql
DROP SERVER a
----
DROP SERVER

sql
REASSIGN OWNED BY a TO b
----
REASSIGN OWNED BY a TO b

