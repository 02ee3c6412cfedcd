# REINDEX and CHECK.

parse
REINDEX INDEX CONCURRENTLY s.i;
REINDEX (VERBOSE 1, CONCURRENTLY 'off') SCHEMA user;
REINDEX DATABASE;
REINDEX DATABASE CONCURRENTLY;
REINDEX SYSTEM d
----
reindex object=index name=s.i concurrently
reindex object=schema name="user" verbose
reindex object=database name=
reindex object=database name= concurrently
reindex name=d

parse
CHECK DATABASE; CHECK (VERBOSE) TABLE user
----
check
check tables="user" verbose

parse
REINDEX t
----
42601: syntax error at or near "t"
REINDEX t
        ^

parse
REINDEX TABLE
----
42601: syntax error at end of input
REINDEX TABLE
             ^

parse
REINDEX TABLE CONCURRENTLY;
----
42601: syntax error at or near ";"
REINDEX TABLE CONCURRENTLY;
                          ^

parse
REINDEX SCHEMA
----
42601: syntax error at end of input
REINDEX SCHEMA
              ^

parse
REINDEX SCHEMA a.b
----
42601: syntax error at or near "."
REINDEX SCHEMA a.b
                ^

parse
REINDEX DATABASE a.b
----
42601: syntax error at or near "."
REINDEX DATABASE a.b
                  ^

parse
REINDEX () TABLE t
----
42601: syntax error at or near ")"
REINDEX () TABLE t
         ^

parse
REINDEX (TABLESPACE s) TABLE t
----
0A000: an index cannot be moved apart from its table
REINDEX (TABLESPACE s) TABLE t
         ^

parse
REINDEX (FORCE) TABLE t
----
42601: unrecognized REINDEX option "force"
REINDEX (FORCE) TABLE t
         ^

parse
REINDEX (VERBOSE yes) TABLE t
----
42601: verbose requires a Boolean value
REINDEX (VERBOSE yes) TABLE t
         ^

parse
CHECK (CONCURRENTLY) DATABASE
----
42601: unrecognized CHECK option "concurrently"
CHECK (CONCURRENTLY) DATABASE
       ^

parse
CHECK DATABASE d
----
42601: syntax error at or near "d"
CHECK DATABASE d
               ^

parse
CHECK TABLE
----
42601: syntax error at end of input
CHECK TABLE
           ^

parse
CHECK t
----
42601: syntax error at or near "t"
CHECK t
      ^
