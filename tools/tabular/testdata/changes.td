# Rows omit their empty last field.
import remarks
part,colour,remark
bolt,grey
nut,black
washer,grey
screw,red
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  part text,
  colour text,
  remark text
);
bolt	grey	\N
nut	black	\N
washer	grey	\N
screw	red	\N
fields that are missing at the end of a row are NULL

# An unclosed quote must not swallow rows.
import remarks
id,item
1,"Big" box
2,"plank
3,nail
4,"glue"
5,saw
----
UTF-8, ',', names in line 1
error: line 3: the quote that opens here closes in the middle of a field in line 5; close it, or write a quote inside quotes as ""

# A backslash before N within a field does not turn on escapes.
import remarks
id	path
1	C:\Notes\todo.txt
2	C:\temp\report.txt
3	D:\backup\new
----
UTF-8, tabs, names in line 1
CREATE TABLE t (
  id bigint,
  path text,
  PRIMARY KEY (id)
);
1	C:\\Notes\\todo.txt
2	C:\\temp\\report.txt
3	D:\\backup\\new

# IP addresses stay text.
import remarks
host,address
web,192.168.100.101
db,192.168.100.102
cache,10.100.200.150
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  host text,
  address text
);
web	192.168.100.101
db	192.168.100.102
cache	10.100.200.150

# Versions stay text.
import remarks
package,version
alpha,1.2.10
beta,2.11.14
gamma,13.4.21
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  package text,
  version text
);
alpha	1.2.10
beta	2.11.14
gamma	13.4.21

# Part numbers stay text.
import remarks
id,part
1,12E3
2,15E2
3,20E1
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  id bigint,
  part text,
  PRIMARY KEY (id)
);
1	12E3
2	15E2
3	20E1

# So do numbers with a letter.
import remarks
id,flat
1,12A
2,14A
3,7A
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  id bigint,
  flat text,
  PRIMARY KEY (id)
);
1	12A
2	14A
3	7A

# These may be thousands or lists, so the rewrite is shown.
import remarks
id,list
1,"100,200"
2,"300,400,500"
3,"7"
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  id bigint,
  list bigint,
  PRIMARY KEY (id)
);
1	100200
2	300400500
3	7
line 2, column "list": "100,200" is stored as "100200"; --text=list keeps it

# The century is a guess, and is shown.
import remarks
id,born
1,31/12/45
2,15/06/62
3,20/01/85
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  id bigint,
  born date,
  PRIMARY KEY (id)
);
1	2045-12-31
2	2062-06-15
3	1985-01-20
line 2, column "born": "31/12/45" is stored as "2045-12-31"; --text=born keeps it

# A header may have years.
import remarks
region,2022,2023,2024
north,10,12,15
south,7,9,11
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  region text,
  _2022 bigint,
  _2023 bigint,
  _2024 bigint
);
north	10	12	15
south	7	9	11

# A header may repeat a name.
import remarks
item,amount,currency,amount
bolt,5,EUR,6
nut,7,EUR,9
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  item text,
  amount bigint,
  currency text,
  amount_2 bigint
);
bolt	5	EUR	6
nut	7	EUR	9

# Negative amounts of money.
import remarks
id,price
1,$5.00
2,-$7.50
3,"$1,200.00"
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  id bigint,
  price numeric,
  PRIMARY KEY (id)
);
COMMENT ON COLUMN t.price IS 'in $';
1	5.00
2	-7.50
3	1200.00
line 2, column "price": "$5.00" is stored as "5.00"; --text=price keeps it

# An object with two arrays.
import remarks
{"errors":[{"code":1}],"data":[{"id":1,"v":"a"},{"id":2,"v":"b"}]}
----
UTF-8, JSON
CREATE TABLE t (
  errors jsonb,
  data jsonb
);
[{"code":1}]	[{"id":1,"v":"a"},{"id":2,"v":"b"}]
the object is loaded as one row; --member=NAME loads one of its arrays: errors, data
line 1, column "errors": "[{"code":1}]" is stored as "[{"code": 1}]"; --text=errors keeps it
line 1, column "data": "[{"id":1,"v":"a"},{"id":2,"v":"b"}]" is stored as "[{"v": "a", "id": 1}, {"v": "b", "id": 2}]"; --text=data keeps it

# The flag chooses one.
import remarks member=data
{"errors":[{"code":1}],"data":[{"id":1,"v":"a"},{"id":2,"v":"b"}]}
----
UTF-8, JSON
CREATE TABLE t (
  id bigint,
  v text,
  PRIMARY KEY (id)
);
1	a
2	b
the rows are in "data"; these members are skipped: errors

# A member that does not exist.
import remarks member=rows
{"errors":[{"code":1}],"data":[{"id":1,"v":"a"},{"id":2,"v":"b"}]}
----
UTF-8, JSON
error: --member=rows: the file has no array of objects with that name

# The date order makes versions dates.
import remarks dates=day-first
package,version
alpha,1.2.10
beta,2.11.14
gamma,13.4.21
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  package text,
  version date
);
alpha	2010-02-01
beta	2014-11-02
gamma	2021-04-13
line 2, column "version": "1.2.10" is stored as "2010-02-01"; --text=version keeps it

# Quotes within a field are kept.
import remarks
id,item
1,"Big" box
2,6" nail
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  id bigint,
  item text,
  PRIMARY KEY (id)
);
1	"Big" box
2	6" nail

# A quote escaped with a backslash is an error.
import remarks
id,item
1,"say \"hi\""
----
UTF-8, ',', names in line 1
error: line 2: the quote that opens here closes in the middle of a field in line 2; close it, or write a quote inside quotes as ""

# Two stray quotes make valid CSV, so the import warns.
import remarks
id,item
1,"plank
2,nail
3,6"
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  id bigint,
  item text,
  PRIMARY KEY (id)
);
line 2: a stray quote joins 3 rows into one value; fix the quotes, or pass --verbatim to load it as one

# Paths beside NULLs are not escapes.
import remarks
id	path
1	\N
2	C:\temp\old
----
UTF-8, tabs, names in line 1
CREATE TABLE t (
  id bigint,
  path text,
  PRIMARY KEY (id)
);
1	\N
2	C:\\temp\\old
line 2, column "path": "\N" is stored as NULL; --verbatim keeps it

# If all backslashes could be escapes, the rewrite is shown.
import remarks
id	path
1	\N
2	C:\temp
3	 x
----
UTF-8, tabs, names in line 1
CREATE TABLE t (
  id bigint,
  path text,
  PRIMARY KEY (id)
);
1	\N
2	C:\temp
3	x
line 3, column "path": "C:\temp" is stored as "C:<tab>emp"; --verbatim keeps it
line 2, column "path": "\N" is stored as NULL; --verbatim keeps it

# The flag keeps the text.
import remarks verbatim
id	path
1	\N
2	C:\temp
3	 x
----
UTF-8, tabs, names in line 1
CREATE TABLE t (
  id bigint,
  path text,
  PRIMARY KEY (id)
);
1	\\N
2	C:\\temp
3	 x

# Only the rows end with a separator.
import remarks
part,colour
bolt,grey,
nut,black,
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  part text,
  colour text
);
bolt	grey
nut	black

# Rows that are wider than the header are refused.
import remarks
part,colour
bolt,grey,old
nut,black,new
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  part text,
  colour text
);
line 2: it has 3 instead of 2 fields
line 3: it has 3 instead of 2 fields

# A title with commas is no header, and is named.
import remarks
Parts, March, internal
part,colour
bolt,grey
nut,black
----
UTF-8, ',', names in line 2
CREATE TABLE t (
  part text,
  colour text
);
bolt	grey
nut	black
line 1 is skipped as a title: "Parts, March, internal"

# Without a header, a short first row is refused and not skipped.
import remarks
1,a
2,b,5
3,c,6
----
UTF-8, ','
CREATE TABLE t (
  column_1 bigint,
  column_2 text,
  column_3 bigint,
  PRIMARY KEY (column_1)
);
line 1: it has 2 instead of 3 fields
2	b	5
3	c	6

# Words for NULL and booleans are shown.
import remarks
a,b
yes,n/a
no,1.5e3
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  a boolean,
  b numeric
);
yes	\N
no	1.5e3
line 2, column "a": "yes" is stored as "true"; --text=a keeps it
line 3, column "b": "1.5e3" is stored as "1500"; --text=b keeps it
line 2, column "b": "n/a" is stored as NULL; --text=b keeps it

# Concatenated arrays are all read.
import remarks
[{"a":1}]
[{"a":2}]
----
UTF-8, JSON
CREATE TABLE t (
  a bigint,
  PRIMARY KEY (a)
);
1
2

# Other text after an array is an error.
import remarks
[{"a":1}]
{"a":2}
----
UTF-8, JSON
error: line 2: unexpected text after the end of the array

# An existing column may round.
import remarks into=(a:700)
a
0.123456789
----
UTF-8, ',', names in line 1
0.123456789
line 2, column "a": "0.123456789" is stored as "0.12345679"; the column's type is real

# Empty columns behind the table, as spreadsheets save them.
import remarks
name,city,,
Ann,Rome,,
Bob,Oslo,,
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  name text,
  city text
);
Ann	Rome
Bob	Oslo

import remarks
id,amount,,
1,2.5,,
2,3.5,,
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  id bigint,
  amount numeric,
  PRIMARY KEY (id)
);
1	2.5
2	3.5

# A street is no unit.
import remarks
id,address
1,12 Main St
2,14 Main St
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  id bigint,
  address text,
  PRIMARY KEY (id)
);
1	12 Main St
2	14 Main St

# An address of two lines may have as many commas as a row.
import remarks
id,address
1,"12 Main St
Springfield, IL"
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  id bigint,
  address text,
  PRIMARY KEY (id)
);
1	12 Main St\nSpringfield, IL
line 2: a quoted value spans 2 lines that look like rows; check its quotes: "12 Main St<LF>Springfield, IL"

import remarks
{"id":1,"a":"007","a":"x"}
----
UTF-8, JSON
CREATE TABLE t (
  id bigint,
  a text,
  PRIMARY KEY (id)
);
line 1: member "a" is repeated
