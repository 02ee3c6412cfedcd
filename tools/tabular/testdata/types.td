# Digits that would lose something stay text: codes, telephone numbers.
import
zip,phone,n
01067,+49 351 123,1
10115,+49 30 456,3
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  zip text,
  phone text,
  n bigint
);
01067	+49 351 123	1
10115	+49 30 456	3

# Words for missing values; yes and no; moments with and without a zone.
import
id,active,seen,at,day
5,yes,2024-01-31T10:00:00Z,09:30,n/a
4,no,2024-02-01 11:30:00+02:00,10:45,2024-01-31
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  id bigint,
  active boolean,
  seen timestamp with time zone,
  at time without time zone,
  day date
);
5	yes	2024-01-31 10:00:00+00	09:30:00	\N
4	no	2024-02-01 11:30:00+02:00	10:45:00	2024-01-31

# Units go into a comment.
import
item,weight,price
a,12 kg,$12.50
b,3 kg,$7
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  item text,
  weight bigint,
  price numeric
);
COMMENT ON COLUMN t.weight IS 'in kg';
COMMENT ON COLUMN t.price IS 'in $';
a	12	12.50
b	3	7

# If a value has another unit or none, the column is text, and a remark says why.
import remarks
item,weight,price
a,12 kg,$ -
b,3 lb,$ 7.00
c,5 kg,$ 12.50
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  item text,
  weight text,
  price text
);
a	12 kg	$ -
b	3 lb	$ 7.00
c	5 kg	$ 12.50
line 3, column "weight": "3 lb" is not a number in "kg" like most values, so the column is text
line 2, column "price": "$ -" is not a number in "$" like most values, so the column is text

# A column of words among which there are numbers is text; a word among numbers is a bad row.
import skip_errors
a,b
1,1
x,2
2,3
y,4
3,5
z,six
4,7
w,8
5,9
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  a text,
  b bigint
);
line 7: column "b": "six" is no bigint
1	1
x	2
2	3
y	4
3	5
4	7
w	8
5	9

# Rows of another width are refused, and say nothing of the columns.
import
id,name
1,a
2,b,c
3
4,d
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  id bigint,
  name text,
  PRIMARY KEY (id)
);
line 3: it has 3 instead of 2 fields
line 4: it has 1 instead of 2 fields
1	a
4	d

# Empty texts are kept apart from missing ones.
import
a,b
"",1
,2
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  a text,
  b bigint
);
	1
\N	2

# The user knows better.
import text=(id) key=(name)
id,name
1,a
2,b
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  id text,
  name text,
  PRIMARY KEY (name)
);
1	a
2	b

import key=(nobody)
id,name
1,a
----
UTF-8, ',', names in line 1
error: --key=nobody: there is no such column; there are id, name

# A column gets a type that fits all its values, however few are different.
import remarks
district,since,opens
1,2024-01-31,09:30
2,2024-02-01,09:45
At-Large,unknown,closed
4,2024-02-03,10:00
5,2024-02-04,10:15
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  district text,
  since text,
  opens text
);
1	2024-01-31	09:30
2	2024-02-01	09:45
At-Large	unknown	closed
4	2024-02-03	10:00
5	2024-02-04	10:15
line 4, column "district": "At-Large" is not a number like most values, so the column is text; --skip-errors=FILE sets such rows aside instead
line 4, column "since": "unknown" is not a date like most values, so the column is text; --skip-errors=FILE sets such rows aside instead
line 4, column "opens": "closed" is not a time like most values, so the column is text; --skip-errors=FILE sets such rows aside instead

# No question is asked about a column that is text anyway.
import
name,due
a,03/04/2024
b,04/04/2024
c,never
d,05/04/2024
e,06/04/2024
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  name text,
  due text
);
a	03/04/2024
b	04/04/2024
c	never
d	05/04/2024
e	06/04/2024
