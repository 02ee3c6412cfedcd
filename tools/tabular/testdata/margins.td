# Rows that are no data. Units below the names, as instruments and statistics have them.
import units=on
time,mass,price
,(kg),EUR
2024-01-31,12,1.50
2024-02-01,30,2.25
2024-02-02,7,3
----
UTF-8, ',', names in line 1
units in line 2
CREATE TABLE t (
  "time" date,
  mass bigint,
  price numeric
);
COMMENT ON COLUMN t.mass IS 'in kg';
COMMENT ON COLUMN t.price IS 'in EUR';
2024-01-31	12	1.50
2024-02-01	30	2.25
2024-02-02	7	3

# A word among numbers is a bad row where the row has data, too.
import skip_errors
name,price
Ada,free
Bob,12
Eve,13
Joe,14
Kim,15
Lee,16
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  name text,
  price bigint
);
line 2: column "price": "free" is no bigint
Bob	12
Eve	13
Joe	14
Kim	15
Lee	16

# A sum below the rows.
import
region,units
North,10
South,20
Total,30
----
UTF-8, ',', names in line 1
? line 4: "30" can be read in 2 ways: the sum of the rows above, which is left out (--total=on) or a value like the others (--total=off)

import total=on
region,units
North,10
South,20
Total,30
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  region text,
  units bigint
);
North	10
South	20

import total=off
region,units
North,10
South,20
Total,30
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  region text,
  units bigint
);
North	10
South	20
Total	30

# Known by what it lacks, in any language.
import
nr;Kunde;Betrag
1;Müller;1.234,50
2;Groß;7,25
;;1.241,75
----
UTF-8, ';', names in line 1
? line 4: "1.241,75" can be read in 2 ways: the sum of the rows above, which is left out (--total=on) or a value like the others (--total=off)

# By chance: the last row is as whole as the others.
import
id,units
1,10
2,20
3,30
----
UTF-8, ',', names in line 1
CREATE TABLE t (
  id bigint,
  units bigint,
  PRIMARY KEY (id)
);
1	10
2	20
3	30

# Both.
import total=on units=on
city,rain
,mm
Oslo,1.5
Rome,2.5
Sum:,4.0
----
UTF-8, ',', names in line 1
units in line 2
CREATE TABLE t (
  city text,
  rain numeric
);
COMMENT ON COLUMN t.rain IS 'in mm';
Oslo	1.5
Rome	2.5

# Dashes where a column has no unit, or all have none.
import units=on
city,rain,days
-,mm,-
Oslo,1.5,3
Rome,2.5,4
----
UTF-8, ',', names in line 1
units in line 2
CREATE TABLE t (
  city text,
  rain numeric,
  days bigint
);
COMMENT ON COLUMN t.rain IS 'in mm';
Oslo	1.5	3
Rome	2.5	4

import
city,rain
-,-
Oslo,1.5
Rome,2.5
----
UTF-8, ',', names in line 1
units in line 2
CREATE TABLE t (
  city text,
  rain numeric
);
Oslo	1.5
Rome	2.5

# A word above numbers may be a value.
import
size
XL
38
40
----
UTF-8, ',', names in line 1
? line 2: "XL" can be read in 2 ways: the units of the columns (--units=on) or a row of data (--units=off)
