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

parse
CREATE PUBLICATION all; CREATE PUBLICATION p WITH (table = -1, b)
----
publication op=create names="all"
publication op=create names=p
  option name='table' value=string text='-1'
  option name='b'

parse
CREATE PUBLICATION p FOR TABLES IN SCHEMA only, "current_schema", TABLE user *, tables WHERE
  ($1), ONLY b (order)
----
publication op=create names=p schemas="only"."current_schema"
  table name="user"
  table name=tables
    where: parameter number=1
  table name=b columns="order"

parse
ALTER PUBLICATION p ADD TABLES IN SCHEMA s;
ALTER PUBLICATION p SET TABLE a;
ALTER PUBLICATION p RENAME TO q;
ALTER PUBLICATION p OWNER TO SESSION_USER
----
publication op=add names=p schemas=s
publication op=set names=p
  table name=a
publication op=rename names=p to='q'
publication op=owner names=p to='SESSION_USER'

parse
DROP PUBLICATION p CASCADE; COMMENT ON PUBLICATION p IS 'x'
----
publication op=drop names=p
comment object=publication name=p text='x'

parse
CREATE PUBLICATION p FOR TABLE
----
42601: syntax error at end of input
CREATE PUBLICATION p FOR TABLE
                              ^

parse
CREATE PUBLICATION p FOR TABLE ONLY
----
42601: syntax error at end of input
CREATE PUBLICATION p FOR TABLE ONLY
                                   ^

parse
CREATE PUBLICATION p FOR TABLE a,
----
42601: syntax error at end of input
CREATE PUBLICATION p FOR TABLE a,
                                 ^

parse
CREATE PUBLICATION p FOR TABLES a
----
42601: syntax error at or near "a"
CREATE PUBLICATION p FOR TABLES a
                                ^

parse
CREATE PUBLICATION p FOR TABLE a ()
----
42601: syntax error at or near ")"
CREATE PUBLICATION p FOR TABLE a ()
                                  ^

parse
CREATE PUBLICATION p FOR TABLE a WHERE x
----
42601: syntax error at or near "x"
CREATE PUBLICATION p FOR TABLE a WHERE x
                                       ^

parse
CREATE PUBLICATION p FOR TABLES IN SCHEMA s, a.b
----
42601: syntax error at or near "."
CREATE PUBLICATION p FOR TABLES IN SCHEMA s, a.b
                                              ^

parse
CREATE PUBLICATION p FOR TABLES IN SCHEMA s WHERE (x)
----
42601: syntax error at or near "WHERE"
CREATE PUBLICATION p FOR TABLES IN SCHEMA s WHERE (x)
                                            ^

parse
CREATE PUBLICATION p WITH (a b)
----
42601: syntax error at or near "b"
CREATE PUBLICATION p WITH (a b)
                             ^

parse
ALTER PUBLICATION p ADD a
----
42601: syntax error at or near "a"
ALTER PUBLICATION p ADD a
                        ^

parse
ALTER PUBLICATION p OWNER a
----
42601: syntax error at or near "OWNER"
ALTER PUBLICATION p OWNER a
                    ^

parse
ALTER PUBLICATION p
----
42601: syntax error at end of input
ALTER PUBLICATION p
                   ^

parse
COMMENT ON PUBLICATION s.p IS 'x'
----
42601: syntax error at or near "."
COMMENT ON PUBLICATION s.p IS 'x'
                        ^

parse
CREATE OR REPLACE PUBLICATION p
----
unsupported feature='CREATE PUBLICATION'

parse
ALTER SUBSCRIPTION s ENABLE;
ALTER SUBSCRIPTION s DISABLE;
ALTER SUBSCRIPTION s CONNECTION 'x';
ALTER SUBSCRIPTION s RENAME TO t;
ALTER SUBSCRIPTION s OWNER TO a
----
subscription op=enable name='s'
subscription op=disable name='s'
subscription op=connection name='s' connection='x'
subscription op=rename name='s' to='t'
subscription op=owner name='s' to='a'

parse
ALTER SUBSCRIPTION s SET PUBLICATION a, all;
ALTER SUBSCRIPTION s DROP PUBLICATION a;
ALTER SUBSCRIPTION s SET (binary);
ALTER SUBSCRIPTION s REFRESH PUBLICATION WITH (copy_data = off)
----
subscription op=set-publications name='s' publications=a."all"
subscription op=drop-publications name='s' publications=a
subscription op=set-options name='s'
  option name='binary'
subscription op=refresh name='s'
  option name='copy_data' value=string text='off'

parse
CREATE SUBSCRIPTION s CONNECTION $$x$$ PUBLICATION p; DROP SUBSCRIPTION s RESTRICT
----
subscription op=create name='s' connection='x' publications=p
subscription op=drop name='s'

parse
CREATE SUBSCRIPTION s CONNECTION x PUBLICATION p
----
42601: syntax error at or near "x"
CREATE SUBSCRIPTION s CONNECTION x PUBLICATION p
                                 ^

parse
CREATE SUBSCRIPTION s CONNECTION 'x'
----
42601: syntax error at end of input
CREATE SUBSCRIPTION s CONNECTION 'x'
                                    ^

parse
ALTER SUBSCRIPTION s ADD p
----
42601: syntax error at or near "ADD"
ALTER SUBSCRIPTION s ADD p
                     ^

parse
ALTER SUBSCRIPTION s SET p
----
42601: syntax error at or near "p"
ALTER SUBSCRIPTION s SET p
                         ^

parse
ALTER SUBSCRIPTION s SKIP (lsn = 1) WITH (a)
----
42601: syntax error at or near "WITH"
ALTER SUBSCRIPTION s SKIP (lsn = 1) WITH (a)
                                    ^

parse
DROP SUBSCRIPTION a, b
----
42601: syntax error at or near ","
DROP SUBSCRIPTION a, b
                   ^

parse
COMMENT ON SUBSCRIPTION s IS 'x'
----
unsupported feature='COMMENT ON SUBSCRIPTION'
