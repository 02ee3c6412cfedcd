# A plain file: names, numbers, dates. Numbers that ascend are the key.
import
id,name,joined,balance
1,Ada,2024-01-31,900.00
2,Grace,2024-02-01,250.5
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  id bigint,
  name text,
  joined date,
  balance numeric,
  PRIMARY KEY (id)
);
1	Ada	2024-01-31	900.00
2	Grace	2024-02-01	250.5

# What Excel writes in Germany: semicolons, decimal commas, days first, CRLF, Windows-1252.
import as=windows-1252 crlf encoding=windows-1252
Nr;Name;Betrag;Datum
1;Jürgen Müller;1.234,50;31.01.2024
2;Zoë Groß;7,00;01.02.2024
----
windows-1252, ';', names in line 1
CREATE TABLE t (
  nr bigint,
  name text,
  betrag numeric,
  datum date,
  PRIMARY KEY (nr)
);
1	Jürgen Müller	1234.50	2024-01-31
2	Zoë Groß	7.00	2024-02-01

# Unicode as Excel's "Unicode text" has it.
import as=UTF-16LE mark crlf
id	name
1	Jürgen
2	Zoë
----
UTF-16LE, tabs, names in line 1
CREATE TABLE t (
  id bigint,
  name text,
  PRIMARY KEY (id)
);
1	Jürgen
2	Zoë

# A title and a blank line above the names, empty rows, a separator at the end of each line.
import
Sales report
,,,

region,units,price,
North,10,"1,234.50",
,,,
South,20,99.00,
----
UTF-8, ',', names in line 4
CREATE TABLE t (
  region text,
  units bigint,
  price numeric
);
North	10	1234.50
South	20	99.00

# Without names; quotes hold separators, line ends and quotes.
import
7,"a, b","says ""hi"""
9,"two
lines",x
----
UTF-8, ','
CREATE TABLE t (
  column_1 bigint,
  column_2 text,
  column_3 text,
  PRIMARY KEY (column_1)
);
7	a, b	says "hi"
9	two\nlines	x

# The line that tells Excel the separator.
import
sep=|
a|b
1|2
----
UTF-8, '|', names in line 2
CREATE TABLE t (
  a bigint,
  b bigint,
  PRIMARY KEY (a)
);
1	2

# COPY's own text format.
import
id	note
1	\N
2	tab\there
----
UTF-8, tabs, names in line 1
CREATE TABLE t (
  id bigint,
  note text,
  PRIMARY KEY (id)
);
1	\N
2	tab\there

# Names can be told where a file does not show them.
import header=on
a,b
c,d
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  a text,
  b text
);
c	d

import header=off
a,b
c,d
----
UTF-8, ','
CREATE TABLE t (
  column_1 text,
  column_2 text
);
a	b
c	d

# One column has no separator.
import
email
ann@example.com
bob@example.com
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  email text
);
ann@example.com
bob@example.com

import
----
UTF-8, ','
error: there is no table in it

# Two rows of names, the first for groups of columns.
import
Details,,Values,
sku,qty,price,note
A-1,5,2.50,x
B-2,7,3.00,y
----
UTF-8, ',', names in line 2
CREATE TABLE t (
  sku text,
  qty bigint,
  price numeric,
  note text
);
A-1	5	2.50	x
B-2	7	3.00	y

# No names, though the first row is half empty.
import
Ann,,Ulm,
Bob,Smith,Rome,x
Eve,Miller,Oslo,y
----
UTF-8, ','
CREATE TABLE t (
  column_1 text,
  column_2 text,
  column_3 text,
  column_4 text
);
Ann	\N	Ulm	\N
Bob	Smith	Rome	x
Eve	Miller	Oslo	y

import
name  size
bolt  1.50
nut   0.25
----
? line 1: "name  size" can be read in 2 ways: one field (--separator=comma) or split at each blank (--separator=space)

import
1,5
2,25
----
? line 1: "1,5" can be read in 2 ways: several fields (--separator=comma) or one number (--separator=semicolon)

import
a,b;c
d,e;f
g, h; i
----
? line 1: "a,b;c" can be read in 2 ways: split at "," (--separator=comma) or split at ";" (--separator=semicolon)
