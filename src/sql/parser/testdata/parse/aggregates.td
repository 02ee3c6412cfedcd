# CREATE AGGREGATE.

parse
CREATE OR REPLACE AGGREGATE s.a(x int, VARIADIC text[]) (SFUNC = s.f, STYPE = numeric(3)[],
  INITCOND = '{}', FINALFUNC_EXTRA, PARALLEL = safe, SSPACE = -1)
----
create-routine or-replace name=s.a aggregate
  parameter name='x' type=integer
  parameter mode=variadic type=text[]
  result type=numeric(3)[]
  option name='sfunc' value=list list=s.f
  option name='initcond' value=string text='{}'
  option name='finalfunc_extra'
  option name='parallel' value=string text='safe'
  option name='sspace' value=string text='-1'

parse
CREATE AGGREGATE a(*) (sfunc = user, "stype" = double precision, initcond = true, finalfunc = left)
----
create-routine name=a aggregate
  result type=double precision
  option name='sfunc' value=list list="user"
  option name='initcond' value=string text='true'
  option name='finalfunc' value=list list="left"

parse
CREATE AGGREGATE a(int) (mstype = numeric(3, 1), sortop = OPERATOR(pg_catalog.<), "sortop" = >,
  mstype)
----
create-routine name=a aggregate
  parameter type=integer
  option name='mstype' value=word text='numeric(3, 1)'
  option name='sortop' value=word text='OPERATOR(pg_catalog.<)'
  option name='sortop' value=word text='>'
  option name='mstype'

# The old syntax has the argument among the options.
parse
CREATE AGGREGATE a (basetype = int, sfunc1 = f, stype1 = t.a%TYPE, initcond1 = 0)
----
create-routine name=a aggregate
  parameter type=integer
  result type=t.a of-column
  option name='sfunc' value=list list=f
  option name='initcond' value=string text='0'

parse
CREATE AGGREGATE a (basetype = ANY, stype = int);
CREATE AGGREGATE a (basetype = 'Any', stype = int);
CREATE AGGREGATE a (basetype = "any", stype = int)
----
create-routine name=a aggregate
  result type=integer
create-routine name=a aggregate
  result type=integer
create-routine name=a aggregate
  result type=integer

parse
CREATE AGGREGATE a(int)
----
42601: syntax error at end of input
CREATE AGGREGATE a(int)
                       ^

parse
CREATE AGGREGATE a(*, int) (stype = int)
----
42601: syntax error at or near ","
CREATE AGGREGATE a(*, int) (stype = int)
                    ^

parse
CREATE AGGREGATE a(int) ()
----
42601: syntax error at or near ")"
CREATE AGGREGATE a(int) ()
                         ^

parse
CREATE AGGREGATE a(int) (sfunc = f stype = int)
----
42601: syntax error at or near "stype"
CREATE AGGREGATE a(int) (sfunc = f stype = int)
                                   ^

parse
CREATE AGGREGATE a(int) (sfunc = f(int))
----
42601: syntax error at or near "("
CREATE AGGREGATE a(int) (sfunc = f(int))
                                  ^

parse
CREATE AGGREGATE a(int) (sfunc = 'f')
----
42601: syntax error at or near "'f'"
CREATE AGGREGATE a(int) (sfunc = 'f')
                                 ^

parse
CREATE AGGREGATE a(int) (stype = 'int')
----
42601: syntax error at or near "'int'"
CREATE AGGREGATE a(int) (stype = 'int')
                                 ^

parse
CREATE AGGREGATE a(int) (stype = select)
----
42601: syntax error at or near "select"
CREATE AGGREGATE a(int) (stype = select)
                                 ^

parse
CREATE AGGREGATE a(int) (initcond = a.b)
----
42601: syntax error at or near "."
CREATE AGGREGATE a(int) (initcond = a.b)
                                     ^

parse
CREATE AGGREGATE a(int) (initcond = <)
----
42601: syntax error at or near "<"
CREATE AGGREGATE a(int) (initcond = <)
                                    ^

parse
CREATE AGGREGATE a (basetype = any.b)
----
42601: syntax error at or near "."
CREATE AGGREGATE a (basetype = any.b)
                                  ^

parse
CREATE AGGREGATE a(float8 ORDER BY anyelement) (stype = internal)
----
0A000: user-defined ordered-set aggregates are not supported

parse
DROP AGGREGATE a(ORDER BY VARIADIC "any")
----
0A000: user-defined ordered-set aggregates are not supported

sql
CREATE AGGREGATE a (basetype = int)
----
CREATE AGGREGATE a(integer) (basetype = any)
