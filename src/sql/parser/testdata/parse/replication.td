# Publications and subscriptions.

sql
CREATE PUBLICATION p FOR TABLE ONLY s.a (x, y) WHERE (x > 1), b, TABLES IN SCHEMA s, CURRENT_SCHEMA WITH (publish = 'insert')
----
CREATE PUBLICATION p FOR TABLE s.a (x, y) WHERE (x > 1), TABLE b, TABLES IN SCHEMA s, TABLES IN SCHEMA CURRENT_SCHEMA WITH (publish = 'insert')

sql
CREATE PUBLICATION p FOR ALL TABLES
----
CREATE PUBLICATION p FOR ALL TABLES

sql
CREATE PUBLICATION p FOR a
----
42601: syntax error at or near "a"
CREATE PUBLICATION p FOR a
                         ^

sql
ALTER PUBLICATION p DROP TABLE a
----
ALTER PUBLICATION p DROP TABLE a

sql
ALTER PUBLICATION p SET (publish_via_partition_root)
----
ALTER PUBLICATION p SET (publish_via_partition_root)

sql
DROP PUBLICATION IF EXISTS p, q
----
DROP PUBLICATION IF EXISTS p, q

sql
CREATE SUBSCRIPTION s CONNECTION 'host=a' PUBLICATION p, q WITH (enabled = false)
----
CREATE SUBSCRIPTION s CONNECTION 'host=a' PUBLICATION p, q WITH (enabled = 'false')

sql
ALTER SUBSCRIPTION s ADD PUBLICATION p WITH (refresh = false)
----
ALTER SUBSCRIPTION s ADD PUBLICATION p WITH (refresh = 'false')

sql
ALTER SUBSCRIPTION s SKIP (lsn = '0/1')
----
ALTER SUBSCRIPTION s SKIP (lsn = '0/1')

sql
ALTER SUBSCRIPTION s REFRESH
----
42601: syntax error at or near "REFRESH"
ALTER SUBSCRIPTION s REFRESH
                     ^

sql
DROP SUBSCRIPTION IF EXISTS s
----
DROP SUBSCRIPTION IF EXISTS s
