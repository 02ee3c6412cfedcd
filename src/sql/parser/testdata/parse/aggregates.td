# CREATE AGGREGATE.

sql
CREATE AGGREGATE a (basetype = int)
----
CREATE AGGREGATE a(integer) (basetype = any)
