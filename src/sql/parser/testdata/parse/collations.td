# Collations.

parse
CREATE COLLATION IF NOT EXISTS s.c (provider = icu, locale = 'und', deterministic = false);
CREATE COLLATION default FROM pg_catalog."C"
----
create-collation if-not-exists name=s.c
  option name='provider' value=string text='icu'
  option name='locale' value=string text='und'
  option name='deterministic' value=string text='false'
create-collation name="default" from=pg_catalog."C"

parse
ALTER COLLATION c OWNER TO CURRENT_USER;
ALTER COLLATION s.c RENAME TO d;
ALTER COLLATION c SET SCHEMA s
----
alter-owner object=collation name=c owner='CURRENT_USER'
rename object=collation relation=collation name=s.c to='d'
set-schema object=collation name=c schema='s'

parse
DROP COLLATION IF EXISTS a, s.b CASCADE; COMMENT ON COLLATION s.c IS NULL
----
drop object=collation if-exists names=a names=s.b behavior=cascade
comment object=collation name=s.c

parse
CREATE COLLATION c
----
42601: syntax error at end of input
CREATE COLLATION c
                  ^

parse
CREATE COLLATION c ()
----
42601: syntax error at or near ")"
CREATE COLLATION c ()
                    ^

parse
CREATE COLLATION c FROM 'C'
----
42601: syntax error at or near "'C'"
CREATE COLLATION c FROM 'C'
                        ^

parse
ALTER COLLATION c REFRESH VERSION; ALTER DATABASE d REFRESH COLLATION VERSION
----
reindex object=collation name=c refreshes_version
reindex object=database name=d refreshes_version

parse
ALTER COLLATION c SET s
----
42601: syntax error at or near "SET"
ALTER COLLATION c SET s
                  ^

parse
ALTER COLLATION c RENAME d
----
42601: syntax error at or near "RENAME"
ALTER COLLATION c RENAME d
                  ^

parse
ALTER COLLATION c
----
42601: syntax error at end of input
ALTER COLLATION c
                 ^

parse
DROP COLLATION a b
----
42601: syntax error at or near "b"
DROP COLLATION a b
                 ^
