# Names that look like dates, above numbers.
import
Province/State,Country/Region,Lat,Long,1/22/20,1/23/20
,Thailand,15,101,0,0
,Japan,36,138,0,0
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  province_state text,
  country_region text,
  lat bigint,
  long bigint,
  _1_22_20 bigint,
  _1_23_20 bigint
);
\N	Thailand	15	101	0	0
\N	Japan	36	138	0	0

# Names that look like numbers with units.
import
state,2010 pop,2020 pop
Ohio,11536504,11799448
Utah,2763885,3271616
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  state text,
  _2010_pop bigint,
  _2020_pop bigint
);
Ohio	11536504	11799448
Utah	2763885	3271616

import
coin,24h
abc,0.25
xyz,0.5
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  coin text,
  _24h numeric
);
abc	0.25
xyz	0.5

import
city,state,2014_murders
Chicago,Illinois,411
Houston,Texas,242
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  city text,
  state text,
  _2014_murders bigint
);
Chicago	Illinois	411
Houston	Texas	242

import
race,1st,2nd
Monza,Ann,Bob
Spa,Eve,Joe
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  race text,
  _1st text,
  _2nd text
);
Monza	Ann	Bob
Spa	Eve	Joe

# The columns of a data frame, with its index and without.
import
,0,1,2
0,5,7,1
1,6,3,9
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  column_1 bigint,
  _0 bigint,
  _1 bigint,
  _2 bigint,
  PRIMARY KEY (column_1)
);
0	5	7	1
1	6	3	9

import
0,1,2
0.5,0.7,0.1
0.6,0.3,0.9
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  _0 numeric,
  _1 numeric,
  _2 numeric
);
0.5	0.7	0.1
0.6	0.3	0.9

# Numbered columns beside a name.
import
id,1,2,3
7,4,4,5
8,2,1,5
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  id bigint,
  _1 bigint,
  _2 bigint,
  _3 bigint,
  PRIMARY KEY (id)
);
7	4	4	5
8	2	1	5

# Most names are missing.
import
name,,,city,
Ann,a,b,Ulm,x
Bob,c,d,Bonn,y
Cy,e,f,Kiel,z
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  name text,
  column_2 text,
  column_3 text,
  city text,
  column_5 text
);
Ann	a	b	Ulm	x
Bob	c	d	Bonn	y
Cy	e	f	Kiel	z

import
name,,,age,
Ann,a,b,31,x
Bob,c,d,45,y
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  name text,
  column_2 text,
  column_3 text,
  age bigint,
  column_5 text
);
Ann	a	b	31	x
Bob	c	d	45	y

# Nothing tells these from the names of groups of columns, so it is a question.
import remarks
Name,,,City,
Ann,a,b,Ulm,x
Bob,c,d,Bonn,y
----
? line 1: "Name,,,City," can be read in 2 ways: the names of the columns (--header-line=1) or a title above the names (--header-line=2)

import header_line=1
Name,,,City,
Ann,a,b,Ulm,x
Bob,c,d,Bonn,y
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  name text,
  column_2 text,
  column_3 text,
  city text,
  column_5 text
);
Ann	a	b	Ulm	x
Bob	c	d	Bonn	y

import header_line=9
a,b
1,2
----
error: --header-line: none of the first rows begins in line 9

# One field is unlike its column, and the other is like its own.
import
age,50
31,70
45,82
52,64
60,91
----
? line 1: "age,50" can be read in 2 ways: the names of the columns (--header=on) or a row of data (--header=off)

import header=on
age,50
31,70
45,82
52,64
60,91
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  age bigint,
  _50 bigint,
  PRIMARY KEY (age)
);
31	70
45	82
52	64
60	91

# Also with --skip-errors.
import skip_errors
age,50
31,70
45,82
52,64
60,91
----
? line 1: "age,50" can be read in 2 ways: the names of the columns (--header=on) or a row of data (--header=off)

# Files without a header stay so: numbers that count up, a house number, years among years.
import remarks
1,2,3
4,5,6
----
UTF-8, ','
CREATE TABLE t (
  column_1 bigint,
  column_2 bigint,
  column_3 bigint,
  PRIMARY KEY (column_1)
);
1	2	3
4	5	6

import remarks
12A,Main
14,High
----
? line 1: "12A,Main" can be read in 2 ways: the names of the columns (--header=on) or a row of data (--header=off)

import remarks
Ann,1990,1991
Bob,1985,2001
----
UTF-8, ','
CREATE TABLE t (
  column_1 text,
  column_2 bigint,
  column_3 bigint
);
Ann	1990	1991
Bob	1985	2001

# A title with a date is no header.
import
Exported,2024-03-01,,,
Name,City,Country,Team,Role
Ann,Ulm,Germany,Red,Lead
Bob,Bonn,Germany,Blue,Coach
----
UTF-8, ',', names in line 2
CREATE TABLE t (
  name text,
  city text,
  country text,
  team text,
  role text
);
Ann	Ulm	Germany	Red	Lead
Bob	Bonn	Germany	Blue	Coach

# Only the first amount has the currency sign.
import remarks
Rent,$1200.00
Food,310.50
Gas,82.25
----
? line 1: "Rent,$1200.00" can be read in 2 ways: the names of the columns (--header=on) or a row of data (--header=off)

# The first postcode begins with a zero.
import
Ann,Lee,02134,,
Bob,Ray,10001,x,y
Cy,Fox,94105,z,w
----
? line 1: "Ann,Lee,02134,," can be read in 2 ways: the names of the columns (--header=on) or a row of data (--header=off)

# Names with a number, above values with another unit.
import
item,2023 price,2024 price
Tea,$3.50,$3.80
Milk,$1.20,$1.30
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  item text,
  _2023_price numeric,
  _2024_price numeric
);
COMMENT ON COLUMN t._2023_price IS 'in $';
COMMENT ON COLUMN t._2024_price IS 'in $';
Tea	3.50	3.80
Milk	1.20	1.30

import
coin,24h,7d
abc,3.5%,1.5%
xyz,0.5%,2.5%
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  coin text,
  _24h numeric,
  _7d numeric
);
COMMENT ON COLUMN t._24h IS 'in %';
COMMENT ON COLUMN t._7d IS 'in %';
abc	3.5	1.5
xyz	0.5	2.5

import
item,2023 weight
Tea,3 kg
Milk,4 kg
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  item text,
  _2023_weight bigint
);
COMMENT ON COLUMN t._2023_weight IS 'in kg';
Tea	3
Milk	4

# Different units do not make a header.
import
Tea,5 kg
Milk,300 g
Rice,200 g
----
UTF-8, ','
CREATE TABLE t (
  column_1 text,
  column_2 text
);
Tea	5 kg
Milk	300 g
Rice	200 g

# One value that could be a year, below years that are not consecutive.
import
town,2010,2020
Aach,1950,2300
Berg,5400,6100
Celle,70000,69000
Dorf,800,760
Elm,640,700
Furt,3100,3300
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  town text,
  _2010 bigint,
  _2020 bigint
);
Aach	1950	2300
Berg	5400	6100
Celle	70000	69000
Dorf	800	760
Elm	640	700
Furt	3100	3300

# Rows below a given header may omit their last fields, or end with a separator.
import header_line=1
state,2010 pop,note
Ohio,11536504
Utah,2763885
Iowa,3046355,est
Maine,1328361
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  state text,
  _2010_pop bigint,
  note text
);
Ohio	11536504	\N
Utah	2763885	\N
Iowa	3046355	est
Maine	1328361	\N

import header_line=1
state,2010 pop
Ohio,11536504,
Utah,2763885,
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  state text,
  _2010_pop bigint
);
Ohio	11536504
Utah	2763885

# Version numbers are text in any case, but a word above them may be a name.
import
latest,120
1.2.10,45
1.2.11,30
1.3.10,22
1.3.12,9
----
? line 1: "latest,120" can be read in 2 ways: the names of the columns (--header=on) or a row of data (--header=off)

# A number with a currency sign or a leading zero leaves the decision to the other columns.
import remarks
item,price,$100
Tea,3,5
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  item text,
  price bigint,
  _100 bigint
);
Tea	3	5

import remarks
region,01,03,2024 sum
North,5,7,12
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  region text,
  _01 bigint,
  _03 bigint,
  _2024_sum bigint
);
North	5	7	12

import remarks
region,01,03
North,5,7
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  region text,
  _01 bigint,
  _03 bigint
);
North	5	7

import remarks
Rent,$1200,12
Food,310,4
----
UTF-8, ','
CREATE TABLE t (
  column_1 text,
  column_2 text,
  column_3 bigint
);
Rent	$1200	12
Food	310	4

# If they do not decide, it is a question.
import remarks
item,$100
Tea,5
----
? line 1: "item,$100" can be read in 2 ways: the names of the columns (--header=on) or a row of data (--header=off)

import remarks
Rent,1200€
Food,310
----
? line 1: "Rent,1200€" can be read in 2 ways: the names of the columns (--header=on) or a row of data (--header=off)

import remarks
region,01,03,,
North,5,7,a,b
----
? line 1: "region,01,03,," can be read in 2 ways: the names of the columns (--header=on) or a row of data (--header=off)

import remarks
Prices,,,
item,$100,$200,$500
Tea,5,6,7
----
? line 2: "item,$100,$200,$500" can be read in 2 ways: the names of the columns (--header-line=2) or a row of data (--header=off)

# Above such a row, a line with missing names may be the header.
import remarks
name,,zip,,
Ann,Lee,02134,Ulm,x
Bob,Ray,10001,Bonn,y
Cy,Fox,94105,Kiel,z
----
? line 1: "name,,zip,," can be read in 2 ways: the names of the columns (--header-line=1) or a title above the names (--header-line=2)

# A row of text is data if it has an identifier like those below it.
import remarks
Ann,01994
Bob,10001
Cy,02139
----
UTF-8, ','
CREATE TABLE t (
  column_1 text,
  column_2 text
);
Ann	01994
Bob	10001
Cy	02139

import remarks
ann@example.com
bob@example.com
----
UTF-8, ','
CREATE TABLE t (
  column_1 text
);
ann@example.com
bob@example.com

import remarks
Ann,TRUE
Bob,false
----
UTF-8, ','
CREATE TABLE t (
  column_1 text,
  column_2 boolean
);
Ann	TRUE
Bob	false
line 1, column "column_2": "TRUE" is stored as "true"; --text=column_2 keeps it

import remarks header=on
Ann,ann@example.com
Bob,bob@example.com
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  ann text,
  ann_example_com text
);
Bob	bob@example.com

# A name above another column of identifiers decides.
import remarks
sender,ann@example.com
cy@example.com,bob@example.com
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  sender text,
  ann_example_com text
);
cy@example.com	bob@example.com

# If the field could also be a name, it is a question.
import remarks
Ann,02134
Bob,10001
----
? line 1: "Ann,02134" can be read in 2 ways: the names of the columns (--header=on) or a row of data (--header=off)

import remarks
stop,0600,0700
Park,0612,0712
----
? line 1: "stop,0600,0700" can be read in 2 ways: the names of the columns (--header=on) or a row of data (--header=off)

import remarks
Ann,(617) 555-0100
Bob,(212) 555-0199
----
? line 1: "Ann,(617) 555-0100" can be read in 2 ways: the names of the columns (--header=on) or a row of data (--header=off)

import remarks
Ann,https://example.com/ann
Bob,https://example.com/bob
----
? line 1: "Ann,https://example.com/ann" can be read in 2 ways: the names of the columns (--header=on) or a row of data (--header=off)

# Numbered columns above fractions are a question too.
import remarks
team,0,1,2
red,0.5,0.25,0.75
----
? line 1: "team,0,1,2" can be read in 2 ways: the names of the columns (--header=on) or a row of data (--header=off)

# Words that recur in their columns are values.
import remarks
north,red
south,red
north,blue
----
UTF-8, ','
CREATE TABLE t (
  column_1 text,
  column_2 text
);
north	red
south	red
north	blue

# One code like those below it could also be a name.
import remarks
Ash,A100
Birch,B101
Cedar,C102
Elm,E103
Fir,F104
Oak,O105
----
? line 1: "Ash,A100" can be read in 2 ways: the names of the columns (--header=on) or a row of data (--header=off)
