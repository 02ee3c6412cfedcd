# Triggers.

parse
CREATE OR REPLACE CONSTRAINT TRIGGER check AFTER TRUNCATE OR UPDATE OF order ON user
  DEFERRABLE NOT DEFERRABLE INITIALLY IMMEDIATE FOR ROW EXECUTE FUNCTION f(a, "B", -1.5, null,
  B'01')
----
trigger op=create or-replace constraint name='check' table="user" timing=after events=truncate.update columns="order" each-row function=f arguments=a."B"."-1.5"."null"."01"

parse
CREATE TRIGGER t AFTER UPDATE ON a INITIALLY DEFERRED REFERENCING FOR EACH STATEMENT WHEN
  ((SELECT $1)) EXECUTE PROCEDURE f()
----
trigger op=create name='t' table=a timing=after events=update deferrable deferred function=f
  when: subquery type=scalar
    query
      select
        item
          parameter number=1

parse
CREATE TRIGGER t INSERT ON a EXECUTE FUNCTION f()
----
42601: syntax error at or near "INSERT"
CREATE TRIGGER t INSERT ON a EXECUTE FUNCTION f()
                 ^

parse
CREATE TRIGGER t INSTEAD INSERT ON a EXECUTE FUNCTION f()
----
42601: syntax error at or near "INSTEAD"
CREATE TRIGGER t INSTEAD INSERT ON a EXECUTE FUNCTION f()
                 ^

parse
CREATE TRIGGER t AFTER INSERT OF a ON a EXECUTE FUNCTION f()
----
42601: syntax error at or near "OF"
CREATE TRIGGER t AFTER INSERT OF a ON a EXECUTE FUNCTION f()
                              ^

parse
CREATE TRIGGER t AFTER INSERT ON a INITIALLY EXECUTE FUNCTION f()
----
42601: syntax error at or near "INITIALLY"
CREATE TRIGGER t AFTER INSERT ON a INITIALLY EXECUTE FUNCTION f()
                                   ^

parse
CREATE CONSTRAINT TRIGGER t AFTER INSERT ON a FROM s.u FOR EACH ROW EXECUTE FUNCTION f()
----
0A000: FROM in CREATE CONSTRAINT TRIGGER is not supported
HINT: Omit the clause.

parse
CREATE TRIGGER t AFTER INSERT ON a REFERENCING NEW ROW AS r EXECUTE FUNCTION f()
----
0A000: ROW variable naming in the REFERENCING clause is not supported
HINT: Use OLD TABLE or NEW TABLE for naming transition tables.

parse
CREATE TRIGGER t AFTER INSERT ON a REFERENCING NEW AS r EXECUTE FUNCTION f()
----
42601: syntax error at or near "AS"
CREATE TRIGGER t AFTER INSERT ON a REFERENCING NEW AS r EXECUTE FUNCTION f()
                                                   ^

parse
CREATE TRIGGER t AFTER INSERT ON a FOR EACH EXECUTE FUNCTION f()
----
42601: syntax error at or near "EXECUTE"
CREATE TRIGGER t AFTER INSERT ON a FOR EACH EXECUTE FUNCTION f()
                                            ^

parse
CREATE TRIGGER t AFTER INSERT ON a WHEN true EXECUTE FUNCTION f()
----
42601: syntax error at or near "true"
CREATE TRIGGER t AFTER INSERT ON a WHEN true EXECUTE FUNCTION f()
                                        ^

parse
CREATE TRIGGER t AFTER INSERT ON a WHEN () EXECUTE FUNCTION f()
----
42601: syntax error at or near ")"
CREATE TRIGGER t AFTER INSERT ON a WHEN () EXECUTE FUNCTION f()
                                         ^

parse
CREATE TRIGGER t AFTER INSERT ON a WHEN (SELECT 1) EXECUTE FUNCTION f()
----
42601: syntax error at or near "SELECT"
CREATE TRIGGER t AFTER INSERT ON a WHEN (SELECT 1) EXECUTE FUNCTION f()
                                         ^

parse
CREATE TRIGGER t AFTER INSERT ON a EXECUTE f()
----
42601: syntax error at or near "f"
CREATE TRIGGER t AFTER INSERT ON a EXECUTE f()
                                           ^

parse
CREATE TRIGGER t AFTER INSERT ON a EXECUTE FUNCTION f
----
42601: syntax error at end of input
CREATE TRIGGER t AFTER INSERT ON a EXECUTE FUNCTION f
                                                     ^

parse
CREATE TRIGGER t AFTER INSERT ON a EXECUTE FUNCTION f(1 + 1)
----
42601: syntax error at or near "+"
CREATE TRIGGER t AFTER INSERT ON a EXECUTE FUNCTION f(1 + 1)
                                                        ^

parse
CREATE SCHEMA s CREATE TRIGGER t AFTER INSERT ON a EXECUTE FUNCTION f()
----
unsupported feature='CREATE TRIGGER in CREATE SCHEMA'

parse
DROP TRIGGER if ON a RESTRICT;
ALTER TRIGGER all ON s.a RENAME TO end;
COMMENT ON TRIGGER t ON a IS 'x'
----
trigger op=drop name='if' table=a function= behavior=restrict
trigger op=rename name='all' table=s.a function= to='end'
trigger op=comment name='t' table=a function= text='x'

parse
DROP TRIGGER t
----
42601: syntax error at end of input
DROP TRIGGER t
              ^

parse
ALTER TRIGGER t ON a RENAME u
----
42601: syntax error at or near "u"
ALTER TRIGGER t ON a RENAME u
                            ^

parse
COMMENT ON TRIGGER t IS 'x'
----
42601: syntax error at or near "IS"
COMMENT ON TRIGGER t IS 'x'
                     ^

# ENABLE TRIGGER is a statement of its own if it is the only action. Only then may the table's name
# be a reserved word.
parse
ALTER TABLE IF EXISTS ONLY s.t * ENABLE REPLICA TRIGGER USER; ALTER TABLE user DISABLE TRIGGER "all"
----
trigger op=enable if-exists table=s.t function= only-user only state='enable replica'
trigger op=enable name='all' table="user" function= state='disable'

parse
ALTER TABLE t ENABLE TRIGGER a, DISABLE TRIGGER b; ALTER VIEW v ENABLE TRIGGER a
----
alter-table name=t
  action type=other text='ENABLE TRIGGER a'
  action type=other text='DISABLE TRIGGER b'
alter-table object=view name=v
  action type=other text='ENABLE TRIGGER a'

parse
ALTER TABLE user ADD COLUMN a int
----
42601: syntax error at or near "user"
ALTER TABLE user ADD COLUMN a int
            ^

parse
ALTER TABLE IF EXISTS ONLY user ENABLE ROW LEVEL SECURITY
----
42601: syntax error at or near "user"
ALTER TABLE IF EXISTS ONLY user ENABLE ROW LEVEL SECURITY
                           ^

parse
ALTER TABLE t DISABLE ALWAYS TRIGGER a
----
42601: syntax error at or near "ALWAYS"
ALTER TABLE t DISABLE ALWAYS TRIGGER a
                      ^

parse
ALTER TABLE t ENABLE TRIGGER 1
----
42601: syntax error at or near "1"
ALTER TABLE t ENABLE TRIGGER 1
                             ^
