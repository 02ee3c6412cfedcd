# FactorOr and DeriveFromOr: what all branches of an OR have in common.
ddl
CREATE TABLE t (a int PRIMARY KEY, b int);
CREATE TABLE u (a int PRIMARY KEY, b int);
----

opt expect=FactorOr
SELECT 1 FROM t, u WHERE (t.a = u.a AND t.b = 1 AND u.b = 2) OR (t.a = u.a AND t.b = 3 AND u.b = 4)
----
project ?column? := 1
  inner join on ((t.a = u.a) AND (((t.b = 1) AND (u.b = 2)) OR ((t.b = 3) AND (u.b = 4))))
    scan t (t.a, t.b) filter=((t.b = 1) OR (t.b = 3))
    scan u (u.a, u.b) filter=((u.b = 2) OR (u.b = 4))

opt expect=FactorOr
SELECT 1 FROM t WHERE a = 1 OR (a = 1 AND b = 2)
----
project ?column? := 1
  scan t (a) filter=(a = 1)

opt
SELECT 1 FROM t WHERE (random() < 0.5 AND b = 1) OR (random() < 0.5 AND b = 2)
----
project ?column? := 1
  filter (((random() < '0.5'::double precision) AND (b = 1)) OR ((random() < '0.5'::double precision) AND (b = 2)))
    scan t (b)

opt expect=DeriveFromOr
SELECT 1 FROM t JOIN u USING (a) WHERE t.b = 1 OR (t.b = 2 AND u.b = 3)
----
project ?column? := 1
  inner join on ((t.a = u.a) AND ((t.b = 1) OR ((t.b = 2) AND (u.b = 3))))
    scan t (t.a, t.b) filter=((t.b = 1) OR (t.b = 2))
    scan u (u.a, u.b)

opt
SELECT 1 FROM t LEFT JOIN u USING (a) WHERE (t.b = 1 AND u.b IS NULL) OR (t.b = 2 AND u.b = 3)
----
project ?column? := 1
  filter (((t.b = 1) AND (u.b IS NULL)) OR ((t.b = 2) AND (u.b = 3)))
    left join on (t.a = u.a)
      scan t (t.a, t.b)
      scan u (u.a, u.b)
