# An array of objects; members may be missing, or turn up late.
import
[{"id": 1, "name": "Ada", "tags": ["a", "b"]},
 {"id": 2, "name": null, "active": true}]
----
UTF-8, JSON
CREATE TABLE t (
  id bigint,
  name text,
  tags jsonb,
  active boolean,
  PRIMARY KEY (id)
);
1	Ada	["a", "b"]	\N
2	\N	\N	true

# Lines of JSON.
import
{"id": 1, "at": "2024-01-31T10:00:00Z", "size": 1.5}
{"id": 2, "at": "2024-02-01T10:00:00Z", "size": 2}
----
UTF-8, JSON
CREATE TABLE t (
  id bigint,
  at timestamp with time zone,
  size numeric,
  PRIMARY KEY (id)
);
1	2024-01-31 10:00:00+00	1.5
2	2024-02-01 10:00:00+00	2

# A table inside of an answer.
import
{"page": 1, "rows": [{"a": 1}]}
----
error: --member=rows loads that array, and skips page; to load the object as one row, enclose it in []

import member=rows
{"page": 1, "rows": [{"a": 1}, {"a": 2}]}
----
UTF-8, JSON
CREATE TABLE t (
  a bigint,
  PRIMARY KEY (a)
);
1
2

# Damage names its line.
import
{"id": 1}
{"id": 2,}
----
UTF-8, JSON
error: line 2: Expected string, but found "}".

import
[{"id": 1}, 7]
----
UTF-8, JSON
error: line 1: expected an object, whose members are the columns

import
[{"id": 1}
----
UTF-8, JSON
error: line 2: the array has no end
