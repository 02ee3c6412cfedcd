# Functions, triggers, blocks.

parse
CREATE FUNCTION add(a int, b integer DEFAULT 1 + 2) RETURNS int LANGUAGE sql IMMUTABLE STRICT AS 'SELECT a + b'
----
create-routine name=add source='SELECT a + b'
  parameter name='a' type=integer
  parameter name='b' type=integer
    default: binary-op op=+
      literal type=integer text='1'
      literal type=integer text='2'
  result type=integer
  option name='language' value=word text='sql'
  option name='volatility' value=word text='immutable'
  option name='strict' value=word text='true'

parse
create or replace function s.f(in x double precision, out y text, inout z t.a%TYPE, variadic r text[])
  as $$ begin; end $$ language 'plpgsql' volatile cost 100 rows 10.5 parallel safe
  security definer set search_path = public, pg_temp set work_mem to '1MB' not leakproof
----
create-routine or-replace name=s.f source=' begin; end '
  parameter name='x' type=double precision
  parameter mode=out name='y' type=text
  parameter mode=in-out name='z' type=t.a of-column
  parameter mode=variadic name='r' type=text[]
  option name='language' value=word text='plpgsql'
  option name='volatility' value=word text='volatile'
  option name='cost' value=word text='100'
  option name='rows' value=word text='10.5'
  option name='parallel' value=word text='safe'
  option name='security_definer' value=word text='true'
  option name='set' value=list list=search_path."public, pg_temp"
  option name='set' value=list list=work_mem."1MB"
  option name='leakproof' value=word text='false'

parse
CREATE FUNCTION f(int, character varying(10)) RETURNS TABLE (id int, name text) AS 'x' LANGUAGE sql
----
create-routine name=f source='x'
  parameter type=integer
  parameter type=character varying(10)
  parameter mode=table name='id' type=integer
  parameter mode=table name='name' type=text
  option name='language' value=word text='sql'

parse
CREATE FUNCTION f() RETURNS SETOF s.t LANGUAGE sql BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; SELECT 2; END; SELECT 3
----
create-routine name=f body='BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; SELECT 2; END'
  result type=s.t set
  option name='language' value=word text='sql'
select
  query
    select
      item
        literal type=integer text='3'

parse
CREATE FUNCTION f(t tool) RETURNS text LANGUAGE sql RETURN t.name || ' #' || t.id
----
create-routine name=f body='RETURN t.name || ' #' || t.id'
  parameter name='t' type=tool
  result type=text
  option name='language' value=word text='sql'

parse
CREATE PROCEDURE p(a int) LANGUAGE plpgsql AS $p$ BEGIN NULL; END $p$
----
create-routine procedure name=p source=' BEGIN NULL; END '
  parameter name='a' type=integer
  option name='language' value=word text='plpgsql'

sql
DROP FUNCTION f; DROP FUNCTION IF EXISTS a, b(int, text), c() CASCADE; DROP PROCEDURE p(int); DROP ROUTINE r;
ALTER FUNCTION f(int) RENAME TO g; ALTER FUNCTION f OWNER TO ann; ALTER FUNCTION f() SET SCHEMA s;
ALTER FUNCTION f(int) STABLE CALLED ON NULL INPUT RESET ALL; ALTER FUNCTION f SET x.y TO DEFAULT RESTRICT;
GRANT EXECUTE ON FUNCTION f(int), g TO ann, bob WITH GRANT OPTION;
REVOKE ALL PRIVILEGES ON FUNCTION f(a int, OUT b text) FROM PUBLIC;
COMMENT ON FUNCTION f(int) IS 'it''s'; COMMENT ON TRIGGER t ON s.a IS NULL
----
DROP FUNCTION f
DROP FUNCTION IF EXISTS a, b(integer, text), c() CASCADE
DROP PROCEDURE p(integer)
DROP ROUTINE r
ALTER FUNCTION f(integer) RENAME TO g
ALTER FUNCTION f OWNER TO ann
ALTER FUNCTION f() SET SCHEMA s
ALTER FUNCTION f(integer) STABLE CALLED ON NULL INPUT RESET ALL
ALTER FUNCTION f SET "x.y" TO DEFAULT
GRANT EXECUTE ON FUNCTION f(integer), g TO ann, bob WITH GRANT OPTION
REVOKE EXECUTE ON FUNCTION f(IN integer, OUT text) FROM public
COMMENT ON FUNCTION f(integer) IS 'it''s'
COMMENT ON TRIGGER t ON s.a IS NULL

parse
CREATE TRIGGER touch BEFORE INSERT OR UPDATE OF a, b ON s.t FOR EACH ROW WHEN (OLD.a IS DISTINCT FROM NEW.a) EXECUTE FUNCTION f('x', 1)
----
trigger op=create name='touch' table=s.t events=insert.update columns=a.b each-row function=f arguments=x."1"
  when: is-distinct
    column-ref name=old.a
    column-ref name=new.a

sql
CREATE TRIGGER bulk AFTER INSERT ON t REFERENCING NEW TABLE AS added OLD TABLE gone FOR STATEMENT EXECUTE PROCEDURE s.f();
CREATE CONSTRAINT TRIGGER c AFTER DELETE ON t DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION f();
CREATE OR REPLACE TRIGGER w INSTEAD OF INSERT OR DELETE ON v FOR EACH ROW EXECUTE FUNCTION f();
DROP TRIGGER IF EXISTS t ON s.a CASCADE; ALTER TRIGGER t ON a RENAME TO u;
ALTER TABLE t DISABLE TRIGGER ALL; ALTER TABLE ONLY t ENABLE ALWAYS TRIGGER "x y"
----
CREATE TRIGGER bulk AFTER INSERT ON t REFERENCING OLD TABLE AS gone NEW TABLE AS added EXECUTE FUNCTION s.f()
CREATE CONSTRAINT TRIGGER c AFTER DELETE ON t DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION f()
CREATE OR REPLACE TRIGGER w INSTEAD OF INSERT OR DELETE ON v FOR EACH ROW EXECUTE FUNCTION f()
DROP TRIGGER IF EXISTS t ON s.a CASCADE
ALTER TRIGGER t ON a RENAME TO u
ALTER TABLE t DISABLE TRIGGER ALL
ALTER TABLE ONLY t ENABLE ALWAYS TRIGGER "x y"

parse
DO $$ BEGIN NULL; END $$; DO LANGUAGE sql 'x'; CALL s.p(1, b => $2)
----
do language='plpgsql' source=' BEGIN NULL; END '
do language='sql' source='x'
call
  function-call name=s.p
    arg
      literal type=integer text='1'
    arg name='b'
      parameter number=2
parameters: 2

parse
CREATE FUNCTION f(a) RETURNS int AS 'x' LANGUAGE sql WINDOWS
----
42601: syntax error at or near "WINDOWS"
CREATE FUNCTION f(a) RETURNS int AS 'x' LANGUAGE sql WINDOWS
                                                     ^

parse
CREATE FUNCTION f(a int RETURNS int
----
42601: syntax error at or near "RETURNS"
CREATE FUNCTION f(a int RETURNS int
                        ^

parse
CREATE FUNCTION f(a int DEFAULT 1 +) RETURNS int AS 'x'
----
42601: syntax error at or near ")"
CREATE FUNCTION f(a int DEFAULT 1 +) RETURNS int AS 'x'
                                   ^

parse
CREATE TRIGGER t BEFORE INSERT OR INSERT ON a EXECUTE FUNCTION f()
----
42601: duplicate trigger events specified
CREATE TRIGGER t BEFORE INSERT OR INSERT ON a EXECUTE FUNCTION f()
                                  ^

parse
CREATE TRIGGER t BEFORE ON a EXECUTE FUNCTION f()
----
42601: syntax error at or near "ON"
CREATE TRIGGER t BEFORE ON a EXECUTE FUNCTION f()
                        ^

parse
DO
----
42601: syntax error at end of input
DO
  ^

parse
DO $$ x
----
42601: unterminated dollar-quoted string at or near "$$ x"
DO $$ x
   ^

parse
CALL 1
----
42601: syntax error at or near "1"
CALL 1
     ^

# Parameters: a mode may stand before or after the name, and any word may be a name.
parse
CREATE FUNCTION f(IN OUT a int, b OUT int, c IN OUT int, VARIADIC int[], OUT text, d IN int = 1)
  AS 'x'
----
create-routine name=f source='x'
  parameter mode=in-out name='a' type=integer
  parameter mode=out name='b' type=integer
  parameter mode=in-out name='c' type=integer
  parameter mode=variadic type=integer[]
  parameter mode=out type=text
  parameter name='d' type=integer
    default: literal type=integer text='1'

parse
CREATE FUNCTION f(out, a out, in in int, out in int, table int, time time, interval day) AS 'x'
----
create-routine name=f source='x'
  parameter type="out"
  parameter name='a' type="out"
  parameter name='in' type=integer
  parameter mode=out name='in' type=integer
  parameter name='table' type=integer
  parameter name='time' type=time without time zone
  parameter type=interval day

parse
CREATE FUNCTION f(double precision, character varying, a timestamp(3) with time zone, a ARRAY)
  AS 'x'
----
create-routine name=f source='x'
  parameter type=double precision
  parameter type=character varying
  parameter name='a' type=timestamp(3) with time zone
  parameter type=a[]

parse
CREATE FUNCTION d.s.select(t.a % type) RETURNS SETOF s.t.a%TYPE AS 'x'
----
create-routine name=d.s."select" source='x'
  parameter type=t.a of-column
  result type=s.t.a of-column set

parse
CREATE FUNCTION f(select int) RETURNS TABLE () AS 'x' AS 'y'
----
create-routine name=f source='y'
  parameter name='select' type=integer

parse
CREATE FUNCTION a.b.c.d() AS 'x'
----
42601: syntax error at or near "."
CREATE FUNCTION a.b.c.d() AS 'x'
                     ^

parse
CREATE FUNCTION f RETURNS int
----
42601: syntax error at or near "RETURNS"
CREATE FUNCTION f RETURNS int
                  ^

parse
CREATE FUNCTION f(1)
----
42601: syntax error at or near "1"
CREATE FUNCTION f(1)
                  ^

parse
CREATE FUNCTION f(a int,)
----
42601: syntax error at or near ")"
CREATE FUNCTION f(a int,)
                        ^

parse
CREATE FUNCTION f(a b c)
----
42601: syntax error at or near "c"
CREATE FUNCTION f(a b c)
                      ^

parse
CREATE FUNCTION f(a int DEFAULT)
----
42601: syntax error at or near ")"
CREATE FUNCTION f(a int DEFAULT)
                               ^

parse
CREATE FUNCTION f(a t%TYPE)
----
42601: syntax error at or near ")"
CREATE FUNCTION f(a t%TYPE)
                          ^

parse
CREATE FUNCTION f(a float(99))
----
22023: precision for type float must be less than 54 bits
CREATE FUNCTION f(a float(99))
                          ^

parse
CREATE FUNCTION f() RETURNS AS 'x'
----
42601: syntax error at or near "AS"
CREATE FUNCTION f() RETURNS AS 'x'
                            ^

parse
CREATE FUNCTION f() RETURNS SETOF AS 'x'
----
42601: syntax error at or near "AS"
CREATE FUNCTION f() RETURNS SETOF AS 'x'
                                  ^

parse
CREATE FUNCTION f() RETURNS TABLE (int) AS 'x'
----
42601: syntax error at or near "AS"
CREATE FUNCTION f() RETURNS TABLE (int) AS 'x'
                                        ^

parse
CREATE FUNCTION f() RETURNS TABLE (OUT a int) AS 'x'
----
42601: syntax error at or near "AS"
CREATE FUNCTION f() RETURNS TABLE (OUT a int) AS 'x'
                                              ^

parse
CREATE FUNCTION f() RETURNS TABLE (a int = 1) AS 'x'
----
42601: syntax error at or near "AS"
CREATE FUNCTION f() RETURNS TABLE (a int = 1) AS 'x'
                                              ^

parse
CREATE PROCEDURE p() RETURNS int AS 'x'
----
42601: syntax error at or near "RETURNS"
CREATE PROCEDURE p() RETURNS int AS 'x'
                     ^

# Options.
parse
CREATE FUNCTION f() RETURNS NULL ON NULL INPUT LEAKPROOF EXTERNAL SECURITY INVOKER STABLE COST
  -1 RESET a
----
create-routine name=f
  option name='strict' value=word text='true'
  option name='leakproof' value=word text='true'
  option name='security_definer' value=word text='false'
  option name='volatility' value=word text='stable'
  option name='cost' value=word text='-1'
  option name='set' value=list list=a

parse
CREATE FUNCTION f() SET TIME ZONE 'UTC' SET a.b = on, -2 SET search_path TO '' SET search_path =
  "A", 'b c'
----
create-routine name=f
  option name='set' value=list list=timezone."UTC"
  option name='set' value=list list="a.b"."on, -2"
  option name='set' value=list list=search_path.""
  option name='set' value=list list=search_path."""A"", ""b c"""

parse
CREATE FUNCTION f() CALLED ON NULL
----
42601: syntax error at or near "CALLED"
CREATE FUNCTION f() CALLED ON NULL
                    ^

parse
CREATE FUNCTION f() RETURNS NULL ON INPUT
----
42601: syntax error at or near "RETURNS"
CREATE FUNCTION f() RETURNS NULL ON INPUT
                    ^

parse
CREATE FUNCTION f() NOT STRICT
----
42601: syntax error at or near "NOT"
CREATE FUNCTION f() NOT STRICT
                    ^

parse
CREATE FUNCTION f() EXTERNAL SECURITY OWNER
----
42601: syntax error at or near "EXTERNAL"
CREATE FUNCTION f() EXTERNAL SECURITY OWNER
                    ^

parse
CREATE FUNCTION f() COST - x
----
42601: syntax error at or near "x"
CREATE FUNCTION f() COST - x
                           ^

parse
CREATE FUNCTION f() SET a 1
----
42601: syntax error at or near "1"
CREATE FUNCTION f() SET a 1
                          ^

parse
CREATE FUNCTION f() SET a ZONE 1
----
42601: syntax error at or near "ZONE"
CREATE FUNCTION f() SET a ZONE 1
                          ^

parse
CREATE FUNCTION f() SET a TO DEFAULT, b
----
42601: syntax error at or near ","
CREATE FUNCTION f() SET a TO DEFAULT, b
                                    ^

parse
CREATE FUNCTION f() SET a FROM b
----
42601: syntax error at or near "FROM"
CREATE FUNCTION f() SET a FROM b
                          ^

parse
CREATE FUNCTION f() RESET a.b
----
42601: syntax error at or near "."
CREATE FUNCTION f() RESET a.b
                           ^

parse
CREATE FUNCTION f() AS x
----
42601: syntax error at or near "x"
CREATE FUNCTION f() AS x
                       ^

parse
CREATE FUNCTION f() AS 'x', y
----
42601: syntax error at or near "y"
CREATE FUNCTION f() AS 'x', y
                            ^

parse
CREATE FUNCTION f() SET a FROM CURRENT AS 'x'
----
create-routine name=f source='x'
  option name='set' value=list text='current' list=a

# Clauses that are not supported.
parse
CREATE FUNCTION f() AS 'library', 'symbol' LANGUAGE sql
----
0A000: functions in C are not supported

parse
CREATE FUNCTION f() WINDOW BEGIN ATOMIC SELECT 1; END;
----
0A000: WINDOW, SUPPORT and TRANSFORM are not supported

parse
CREATE FUNCTION f() RETURNS int SUPPORT s.g AS 'x'
----
0A000: WINDOW, SUPPORT and TRANSFORM are not supported

parse
CREATE FUNCTION f() TRANSFORM FOR TYPE t AS 'x'
----
0A000: WINDOW, SUPPORT and TRANSFORM are not supported

# Bodies. A $1 in a definition is not a parameter of the statement.
parse
CREATE FUNCTION f(int DEFAULT $2) RETURN $1 + 1
----
create-routine name=f body='RETURN $1 + 1'
  parameter type=integer
    default: parameter number=2

parse
CREATE FUNCTION f() RETURN ((SELECT 1) ORDER BY 1)
----
create-routine name=f body='RETURN ((SELECT 1) ORDER BY 1)'

parse
CREATE OR REPLACE PROCEDURE p() BEGIN ATOMIC END; CREATE PROCEDURE q() BEGIN ATOMIC not (
  parsed; END
----
create-routine or-replace procedure name=p body='BEGIN ATOMIC END'
create-routine procedure name=q body='BEGIN ATOMIC not (
  parsed; END'

parse
CREATE FUNCTION f() RETURN
----
42601: syntax error at end of input
CREATE FUNCTION f() RETURN
                          ^

parse
CREATE FUNCTION f() RETURN 1 < 2 < 3
----
42601: syntax error at or near "<"
CREATE FUNCTION f() RETURN 1 < 2 < 3
                                 ^

parse
CREATE FUNCTION f() RETURN 1 LANGUAGE sql
----
42601: syntax error at or near "LANGUAGE"
CREATE FUNCTION f() RETURN 1 LANGUAGE sql
                             ^

parse
CREATE FUNCTION f() BEGIN SELECT 1; END
----
42601: syntax error at or near "SELECT"
CREATE FUNCTION f() BEGIN SELECT 1; END
                          ^

parse
CREATE FUNCTION f() BEGIN ATOMIC SELECT CASE WHEN a THEN 1 END;
----
42601: syntax error at end of input
CREATE FUNCTION f() BEGIN ATOMIC SELECT CASE WHEN a THEN 1 END;
                                                               ^

parse
CREATE FUNCTION f() BEGIN ATOMIC SELECT 'x
----
42601: unterminated quoted string at or near "'x"
CREATE FUNCTION f() BEGIN ATOMIC SELECT 'x
                                        ^

parse
CREATE FUNCTION f() BEGIN ATOMIC END STRICT
----
42601: syntax error at or near "STRICT"
CREATE FUNCTION f() BEGIN ATOMIC END STRICT
                                     ^

# DROP, ALTER and COMMENT.
parse
DROP ROUTINE if, user(table int, OUT b text, VARIADIC c int[]), s.g(*) RESTRICT
----
routine op=drop object=routine behavior=restrict
  routine name=if any
  routine name="user" argument=integer argument=text argument=integer[] mode=out mode=variadic
  routine name=s.g

parse
ALTER PROCEDURE p OWNER TO CURRENT_USER;
ALTER AGGREGATE a(*) RENAME TO all;
ALTER ROUTINE r RESET a ROWS 5
----
routine op=owner object=procedure to='CURRENT_USER'
  routine name=p any
routine op=rename object=aggregate to='all'
  routine name=a
routine op=alter object=routine
  routine name=r any
  option name='set' value=list list=a
  option name='rows' value=word text='5'

parse
COMMENT ON AGGREGATE a(int) IS NULL; COMMENT ON PROCEDURE p IS 'x'; COMMENT ON ROUTINE r() IS 'x'
----
routine op=comment object=aggregate
  routine name=a argument=integer
routine op=comment object=procedure text='x'
  routine name=p any
routine op=comment object=routine text='x'
  routine name=r

parse
DROP FUNCTION IF EXISTS
----
42601: syntax error at end of input
DROP FUNCTION IF EXISTS
                       ^

parse
DROP FUNCTION f(int = 1) CASCADE
----
42601: syntax error at or near "CASCADE"
DROP FUNCTION f(int = 1) CASCADE
                         ^

parse
DROP FUNCTION f(t.a%TYPE), g
----
42601: syntax error at or near ","
DROP FUNCTION f(t.a%TYPE), g
                         ^

parse
ALTER FUNCTION f(int)
----
42601: syntax error at end of input
ALTER FUNCTION f(int)
                     ^

parse
ALTER FUNCTION f RESTRICT
----
42601: syntax error at or near "RESTRICT"
ALTER FUNCTION f RESTRICT
                 ^

parse
ALTER FUNCTION f RENAME g
----
42601: syntax error at or near "RENAME"
ALTER FUNCTION f RENAME g
                 ^

parse
ALTER FUNCTION f OWNER TO 'ann'
----
42601: syntax error at or near "'ann'"
ALTER FUNCTION f OWNER TO 'ann'
                          ^

parse
ALTER FUNCTION f LANGUAGE sql
----
42601: syntax error at or near "LANGUAGE"
ALTER FUNCTION f LANGUAGE sql
                 ^

parse
ALTER FUNCTION f SET a FROM CURRENT
----
routine op=alter
  routine name=f any
  option name='set' value=list text='current' list=a

parse
COMMENT ON FUNCTION f 'x'
----
42601: syntax error at or near "'x'"
COMMENT ON FUNCTION f 'x'
                      ^

parse
COMMENT ON FUNCTION f IS 1
----
42601: syntax error at or near "1"
COMMENT ON FUNCTION f IS 1
                         ^

# DO and CALL.
parse
DO 'x' LANGUAGE "A" LANGUAGE 'b'; CALL (p())
----
do language='b' source='x'
call
  function-call name=p

parse
DO 'x' 'y'
----
42601: syntax error at or near "'y'"
DO 'x' 'y'
       ^

parse
DO LANGUAGE 'x'
----
42601: syntax error at end of input
DO LANGUAGE 'x'
               ^

parse
CALL
----
42601: syntax error at end of input
CALL
    ^

parse
CALL p
----
42601: syntax error at or near "p"
CALL p
     ^

parse
CALL p() + 1
----
42601: syntax error at or near "p"
CALL p() + 1
     ^

# The keywords of these statements are names everywhere else.
sql
SELECT function, old.language, new.trigger AS return, 1 strict, cost(out)::setof FROM routine call
----
SELECT function, old.language, new.trigger AS return, 1 AS strict, cost("out")::"setof" FROM routine AS call

sql
UPDATE procedure input SET statement = 1; SET security.definer TO invoker
----
UPDATE procedure AS input SET statement = 1
SET security.definer TO invoker

sql
CREATE INDEX ON t (a stable); CREATE EXTENSION aggregate VERSION stable
----
CREATE INDEX ON t (a stable)
CREATE EXTENSION aggregate

sql
SELECT return((SELECT 1) ORDER BY 1)
----
SELECT return((SELECT 1) ORDER BY 1)

sql
SELECT EXTRACT(old FROM a); SET TIME ZONE new
----
SELECT pg_catalog."extract"('old', a)
SET timezone TO new
