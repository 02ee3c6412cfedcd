# Publications and subscriptions.

sql
CREATE PUBLICATION p FOR TABLE ONLY s.a (x, y) WHERE (x > 1), b, TABLES IN SCHEMA s, CURRENT_SCHEMA WITH (publish = 'insert')
----

sql
CREATE PUBLICATION p FOR ALL TABLES
----

sql
CREATE PUBLICATION p FOR a
----

sql
ALTER PUBLICATION p DROP TABLE a
----

sql
ALTER PUBLICATION p SET (publish_via_partition_root)
----

sql
DROP PUBLICATION IF EXISTS p, q
----

sql
CREATE SUBSCRIPTION s CONNECTION 'host=a' PUBLICATION p, q WITH (enabled = false)
----

sql
ALTER SUBSCRIPTION s ADD PUBLICATION p WITH (refresh = false)
----

sql
ALTER SUBSCRIPTION s SKIP (lsn = '0/1')
----

sql
ALTER SUBSCRIPTION s REFRESH
----

sql
DROP SUBSCRIPTION IF EXISTS s
----
