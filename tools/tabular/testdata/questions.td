# Nothing tells whether the day or the month comes first.
import
id,due
1,03/04/2024
2,05/06/2024
----
UTF-8, ',', names in line 1
? line 2, column "due": "03/04/2024" can be read in 2 ways: 2024-04-03 (--dates=day-first) or 2024-03-04 (--dates=month-first)

import dates=month-first
id,due
1,03/04/2024
2,05/06/2024
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  id bigint,
  due date,
  PRIMARY KEY (id)
);
1	2024-03-04
2	2024-05-06

# One date that can be read in one way decides for all columns.
import
due,paid
03/04/2024,25/12/2024
05/06/2024,
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  due date,
  paid date
);
2024-04-03	2024-12-25
2024-06-05	\N

# Two ways to read a number.
import
item,price
a,1.234
b,5.678
----
UTF-8, ',', names in line 1
? line 2, column "price": "1.234" can be read in 2 ways: 1.234 (--decimal=point) or 1234 (--decimal=comma)

import decimal=comma
item,price
a,1.234
b,5.678
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  item text,
  price bigint
);
a	1234
b	5678

# An old code page must be named.
import as=windows-1250
id,city
1,Plzeň
----
error: line 2 is not UTF-8 text: byte 0xf2; name the encoding, such as --encoding=windows-1252, windows-1250 or UTF-16LE

import as=windows-1251 encoding=windows-1251
имя,город
Иван,Москва
Ольга,Киев
----
windows-1251, ',', names in line 1
CREATE TABLE t (
  "имя" text,
  "город" text
);
Иван	Москва
Ольга	Киев

import encoding=klingon
a,b
1,2
----
error: the encoding "klingon" is not known

# Numbers of JSON do not tell how to read its strings.
import
[{"kg": "1,250"}, {"kg": 3}]
----
UTF-8, JSON
? line 1, column "kg": "1,250" can be read in 2 ways: 1250 (--decimal=point) or 1.250 (--decimal=comma)

# Lists among integers are not numbers, and prove nothing about other columns.
import
country,code,area
A,2,40765
B,"2,2","91,267"
C,7,12
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  country text,
  code text,
  area text
);
A	2	40765
B	2,2	91,267
C	7	12
