# ALTER TABLE reads a table once, or not at all.
run
CREATE TABLE t (a int PRIMARY KEY, b int CHECK (b IS NOT NULL), c varchar(5), n numeric(5,2) UNIQUE, s timestamp(1))
----
CREATE TABLE

fill t
1|10|x|1.50|2020-01-01
2|20|y|2.50|2020-01-02
----

cost t
ALTER TABLE t ADD d int NOT NULL DEFAULT 7, ADD e text DEFAULT 'e', ADD f int
----
ALTER TABLE
scans: 0

cost t
ALTER TABLE t ALTER c TYPE text, ALTER n TYPE numeric(9,2), ALTER s TYPE timestamp(4)
----
ALTER TABLE
scans: 0

cost t
ALTER TABLE t ALTER b SET NOT NULL, ADD CHECK (b < 0) NOT VALID, DROP f
----
ALTER TABLE
scans: 0

# All actions share one pass.
cost t
ALTER TABLE t ALTER c SET NOT NULL, ADD CHECK (d = 7), ADD UNIQUE (b), ADD UNIQUE (c, e)
----
ALTER TABLE
scans: 1

cost t
ALTER TABLE t ALTER n TYPE numeric(9,3), ADD g int GENERATED ALWAYS AS (a + d) STORED, DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (g), ADD CHECK (g > 7)
----
ALTER TABLE
scans: 1, rewritten

run
CREATE TABLE p (a int, b text) PARTITION BY RANGE (a);
CREATE TABLE low (a int NOT NULL CHECK (a >= 0 AND a < 10), b text);
CREATE TABLE listed (a int CHECK (a IS NOT NULL AND a IN (11, 12)), b text);
CREATE TABLE nullable (a int CHECK (a >= 20 AND a < 30), b text);
CREATE TABLE rest (a int CHECK (NOT (a BETWEEN 0 AND 40)), b text);
CREATE TABLE late (a int, b text);
CREATE TABLE later (a int, b text);
----
CREATE TABLE
CREATE TABLE
CREATE TABLE
CREATE TABLE
CREATE TABLE
CREATE TABLE
CREATE TABLE

# Checks prove bounds, but a NULL passes a comparison.
cost low
ALTER TABLE p ATTACH PARTITION low FOR VALUES FROM (0) TO (10)
----
ALTER TABLE
scans: 0

cost listed
ALTER TABLE p ATTACH PARTITION listed FOR VALUES FROM (10) TO (20)
----
ALTER TABLE
scans: 0

cost nullable
ALTER TABLE p ATTACH PARTITION nullable FOR VALUES FROM (20) TO (30)
----
ALTER TABLE
scans: 1

cost rest
ALTER TABLE p ATTACH PARTITION rest DEFAULT
----
ALTER TABLE
scans: 0

cost rest
ALTER TABLE p ATTACH PARTITION late FOR VALUES FROM (30) TO (40)
----
ALTER TABLE
scans: 0

cost rest
ALTER TABLE p ATTACH PARTITION later FOR VALUES FROM (40) TO (50)
----
ALTER TABLE
scans: 1

cost low
ALTER TABLE p ADD c int DEFAULT 1
----
ALTER TABLE
scans: 0

cost low
ALTER TABLE p ALTER c TYPE bigint, ALTER b SET NOT NULL, ADD PRIMARY KEY (a), ADD CHECK (c > 0)
----
ALTER TABLE
scans: 1, rewritten
