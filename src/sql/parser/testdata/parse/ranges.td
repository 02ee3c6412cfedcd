# Where ranges of tables begin: SPLIT AT and SHOW RANGES.

sql
ALTER TABLE s.t SPLIT AT VALUES (10), (20, 'a')
----
ALTER TABLE s.t SPLIT AT VALUES (10), (20, 'a')

sql
alter table if exists t split at values (1)
----
ALTER TABLE IF EXISTS t SPLIT AT VALUES (1)

sql
ALTER INDEX i SPLIT AT VALUES ('x' || 'y')
----
ALTER INDEX i SPLIT AT VALUES ('x' || 'y')

sql
SHOW RANGES; SHOW ranges FROM TABLE t; SHOW RANGES FROM INDEX s.i
----
SHOW RANGES
SHOW RANGES FROM TABLE t
SHOW RANGES FROM INDEX s.i

sql
SHOW RANGES VERBOSE; SHOW RANGES FROM TABLE t VERBOSE
----
SHOW RANGES VERBOSE
SHOW RANGES FROM TABLE t VERBOSE

sql
SHOW work_mem VERBOSE
----
42601: syntax error at or near "VERBOSE"
SHOW work_mem VERBOSE
              ^

sql
SHOW work_mem FROM TABLE t
----
42601: syntax error at or near "TABLE"
SHOW work_mem FROM TABLE t
                   ^

sql
ALTER TABLE t SPLIT INTO VALUES (10)
----
42601: syntax error at or near "SPLIT"
ALTER TABLE t SPLIT INTO VALUES (10)
              ^

sql
ALTER TABLE t SPLIT AT
----
42601: syntax error at or near "SPLIT"
ALTER TABLE t SPLIT AT
              ^

sql
ALTER VIEW v SPLIT AT VALUES (10)
----
42601: syntax error at or near "SPLIT"
ALTER VIEW v SPLIT AT VALUES (10)
             ^

sql
ALTER TABLE t "split" at VALUES (10)
----
42601: syntax error at or near ""split""
ALTER TABLE t "split" at VALUES (10)
              ^
