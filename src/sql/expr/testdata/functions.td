# The overload that fits best is chosen, as PostgreSQL does.
resolve
abs(int4)
abs(int2)
abs(unknown)
round(int4)
round(numeric, int4)
lower(varchar)
+(int4, int8)
+(int4, numeric)
+(date, int4)
=(int4, text)
||(text, int4)
-(int4)
nosuch(int4)
to_char(int4, text)
to_ascii(text)
----
(integer) -> integer
(smallint) -> smallint
(double precision) -> double precision
(double precision) -> double precision
(numeric, integer) -> numeric
(text) -> text
(integer, bigint) -> bigint
(numeric, numeric) -> numeric
(date, integer) -> date
42883 operator does not exist: integer = text
(text, integer) -> text
(integer) -> integer
42883 function nosuch(integer) does not exist
(integer, text) -> text
0A000 function to_ascii is not supported

call
lower(text=ÄBC)
substr(text=abcdef, int4=2, int4=3)
substr(text=abcdef, int4=2, int4=-1)
lpad(text=7, int4=3, text=0)
lpad(text=7, int4=NULL, text=0)
/(int4=7, int4=2)
/(int4=7, int4=0)
+(int4=2147483647, int4=1)
%(numeric=7.5, numeric=2)
round(numeric=2.345, int4=2)
concat_ws(text=-, text=a, text=NULL, text=b)
-(timestamp=2024-03-01, timestamp=2024-02-01)
----
äbc
bcd
22011 negative substring length not allowed
007
NULL
3
22012 division by zero
22003 integer out of range
1.5
2.35
a-b
29 days

# Angles in degrees are exact where people know the answer.
call
sind(float8=30)
sind(float8=-150)
cosd(float8=60)
cosd(float8=480)
tand(float8=45)
tand(float8=-180)
cotd(float8=135)
asind(float8=0.5)
acosd(float8=-0.5)
atand(float8=-1)
atan2d(float8=1, float8=-1)
acosd(float8=1.5)
acosh(float8=0.5)
cosd(float8=Infinity)
atanh(float8=1)
----
0.5
-0.5
0.5
-0.5
1
0
-1
30
120
-45
135
22003 input is out of range
22003 input is out of range
22003 input is out of range
Infinity

call
parse_ident(text=a."B ""c".D1)
parse_ident(text=a.b x)
parse_ident(text=a.b x, bool=f)
parse_ident(text=a.)
parse_ident(text=.a)
parse_ident(text="a)
parse_ident(text="")
pg_size_bytes(text=1.5 gb)
pg_size_bytes(text= -3 )
pg_size_bytes(text=1e3kB)
pg_size_bytes(text=5 XB)
pg_size_bytes(text=GB)
pg_size_bytes(text=9000 PB)
----
{a,"B \"c",d1}
22023 string is not a valid identifier: "a.b x"
{a,b}
22023 string is not a valid identifier: "a."
22023 string is not a valid identifier: ".a"
22023 string is not a valid identifier: ""a"
22023 string is not a valid identifier: """"
1610612736
-3
1024000
22023 invalid size: "5 XB"
22023 invalid size: "GB"
22003 bigint out of range

call
array_position(int4[]={1,2,1}, int4=1, int4=2)
array_position(int4[]={1,2,1}, int4=1, int4=NULL)
btrim(bytea=\x00410042, bytea=\x0042)
position(bytea=\x4142, bytea=\x42)
overlay(bytea=\x414243, bytea=\x00, int4=2)
overlay(bytea=\x414243, bytea=\x00, int4=2, int4=9)
convert(bytea=\xe4, name=LATIN1, name=UTF8)
length(bytea=\xc3a4, name=UTF8)
length(bytea=\xc3a4, name=LATIN1)
sha224(bytea=a)
timezone(interval=02:00, timestamp=2024-01-01 00:00)
timezone(interval=-03:30, timestamptz=2024-01-01 00:00+00)
timezone(interval=1 day, timetz=10:00+02)
timezone(interval=-11:00, timetz=10:00+02)
----
3
22004 initial position must not be null
\x41
2
\x410043
\x4100
\xc3a4
1
2
\xabd37534c7d9a2efb9465de931cd7055ffdb8879563ae98078d6d6d5
2023-12-31 22:00:00+00
2023-12-31 20:30:00
22023 interval time zone "1 day" must not include months or days
21:00:00-11
