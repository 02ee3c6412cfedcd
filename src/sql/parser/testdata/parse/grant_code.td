# GRANT and REVOKE on routines and languages.

parse
GRANT ALL PRIVILEGES ON PROCEDURE p, s.q(int) TO GROUP a, user, CURRENT_USER GRANTED BY GROUP b
----
routine op=grant object=procedure roles=a."user"."CURRENT_USER"
  routine name=p any
  routine name=s.q argument=integer

parse
REVOKE GRANT OPTION FOR EXECUTE ON ROUTINE r FROM a GRANTED BY b CASCADE
----
routine op=revoke object=routine roles=a with-option behavior=cascade
  routine name=r any

parse
GRANT USAGE, ALL PRIVILEGES ON LANGUAGE plpgsql, sql TO a, GROUP table WITH GRANT OPTION GRANTED
  BY b
----
grant object=language names=plpgsql names=sql roles=a."table" with-option
  privilege name='usage'
  privilege name='all'

parse
REVOKE GRANT OPTION FOR USAGE ON LANGUAGE sql FROM PUBLIC RESTRICT
----
grant revoke option-only object=language names=sql roles=public behavior=restrict
  privilege name='usage'

parse
GRANT EXECUTE ON ALL PROCEDURES IN SCHEMA a, user TO b;
REVOKE ALL ON ALL ROUTINES IN SCHEMA a FROM b
----
grant object=function routines='procedures' all-in-schema names=a names="user" roles=b
  privilege name='execute'
grant revoke object=function routines='routines' all-in-schema names=a roles=b
  privilege name='all'

sql
ALTER DEFAULT PRIVILEGES GRANT EXECUTE ON ROUTINES TO a
----
ALTER DEFAULT PRIVILEGES GRANT execute ON FUNCTIONS TO a

# A table or its schema may be named language.
sql
GRANT SELECT ON language TO a;
REVOKE SELECT ON language FROM a;
GRANT SELECT ON language.t, aggregate TO a
----
GRANT select ON TABLE language TO a
REVOKE select ON TABLE language FROM a
GRANT select ON TABLE language.t, aggregate TO a

parse
GRANT USAGE ON FUNCTION f TO a
----
0LP01: invalid privilege type usage for function

parse
REVOKE SELECT (a) ON FUNCTION f FROM a
----
0LP01: invalid privilege type select for function

parse
GRANT EXECUTE, EXECUTE ON FUNCTION f TO a
----
42601: syntax error at or near ","
GRANT EXECUTE, EXECUTE ON FUNCTION f TO a
             ^

parse
GRANT ALL (a) ON FUNCTION f TO a
----
42601: syntax error at or near "("
GRANT ALL (a) ON FUNCTION f TO a
          ^

parse
GRANT USAGE (a) ON LANGUAGE sql TO a
----
42601: syntax error at or near "("
GRANT USAGE (a) ON LANGUAGE sql TO a
            ^

parse
REVOKE ADMIN OPTION FOR USAGE ON LANGUAGE sql FROM a
----
42601: syntax error at or near "OPTION"
REVOKE ADMIN OPTION FOR USAGE ON LANGUAGE sql FROM a
             ^

parse
GRANT EXECUTE ON AGGREGATE f TO a
----
42601: syntax error at or near "f"
GRANT EXECUTE ON AGGREGATE f TO a
                           ^

parse
GRANT EXECUTE ON FUNCTION f FROM a
----
42601: syntax error at or near "FROM"
GRANT EXECUTE ON FUNCTION f FROM a
                            ^

parse
GRANT EXECUTE ON FUNCTION f TO GROUP
----
42601: syntax error at end of input
GRANT EXECUTE ON FUNCTION f TO GROUP
                                    ^

parse
GRANT EXECUTE ON FUNCTION f TO a WITH ADMIN OPTION
----
42601: syntax error at or near "WITH"
GRANT EXECUTE ON FUNCTION f TO a WITH ADMIN OPTION
                                 ^

parse
GRANT EXECUTE ON FUNCTION f TO a GRANTED b
----
42601: syntax error at or near "GRANTED"
GRANT EXECUTE ON FUNCTION f TO a GRANTED b
                                 ^

parse
GRANT EXECUTE ON FUNCTION f TO a CASCADE
----
42601: syntax error at or near "CASCADE"
GRANT EXECUTE ON FUNCTION f TO a CASCADE
                                 ^

parse
GRANT EXECUTE ON ALL ROUTINES IN a TO b
----
42601: syntax error at or near "a"
GRANT EXECUTE ON ALL ROUTINES IN a TO b
                                 ^

parse
GRANT USAGE ON LANGUAGE a.b TO c
----
42601: syntax error at or near "."
GRANT USAGE ON LANGUAGE a.b TO c
                         ^

# A table may be named function.
sql
GRANT SELECT ON function TO a
----
GRANT select ON TABLE function TO a
