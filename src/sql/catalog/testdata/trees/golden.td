# The stored bytes of each kind of node. They are format: add cases, and never rewrite one.

encode
SELECT 1, 'a', NULL, true, 1.5, b'1', $1, a.b, -a, a + b, a AND NOT b OR c, a IS NULL, a IS NOT TRUE, a IS DISTINCT FROM b
----

encode
SELECT a BETWEEN SYMMETRIC 1 AND 2, a IN (1, 2), a = ANY (b), a NOT ILIKE b ESCAPE '!', a::numeric(3, 1)[], a COLLATE "C"
----

encode
SELECT CASE a WHEN 1 THEN 2 ELSE 3 END, coalesce(a, b), nullif(a, b), greatest(a, b), ARRAY[1], ROW(1, 2), (a).b, a[1:2], current_date
----

encode
SELECT DISTINCT ON (a) s.f(x => 1), count(*) FILTER (WHERE a), array_agg(DISTINCT a ORDER BY b DESC NULLS FIRST),
  sum(a) OVER (w ROWS BETWEEN 1 PRECEDING AND CURRENT ROW EXCLUDE TIES), grouping(a)
FROM t GROUP BY ROLLUP (a, b) HAVING true WINDOW w AS (PARTITION BY a ORDER BY b)
----

encode
SELECT EXISTS (SELECT 1), (SELECT 1), ARRAY(SELECT 1), a IN (SELECT 1)
FROM ONLY s.t AS x (a) LEFT JOIN u USING (a) AS j NATURAL JOIN v, LATERAL (VALUES (1)) q,
  ROWS FROM (f(1) AS (a int), g()) WITH ORDINALITY
ORDER BY 1 LIMIT 1 OFFSET 2 FOR UPDATE OF x SKIP LOCKED
----

encode
WITH RECURSIVE w (n) AS MATERIALIZED (SELECT 1 UNION ALL SELECT n FROM w)
  SEARCH DEPTH FIRST BY n SET o CYCLE n SET c TO 1 DEFAULT 0 USING p
SELECT * FROM w
----

encode
SELECT json_object('a': 1 ABSENT ON NULL RETURNING jsonb), json_value(a, '$' DEFAULT 1 ON ERROR), a IS JSON OBJECT
----

encode
INSERT INTO t AS x (a, b[1]) VALUES (1, DEFAULT) ON CONFLICT (a) WHERE b DO UPDATE SET a = 1 WHERE true RETURNING *
----

encode
UPDATE t SET (a, b) = (1, 2), c.d = 3 FROM u WHERE true RETURNING a AS b
----

encode
DELETE FROM t USING u WHERE true
----

encode
MERGE INTO t USING u ON true WHEN MATCHED AND a THEN UPDATE SET a = 1 WHEN MATCHED THEN DELETE
  WHEN NOT MATCHED THEN INSERT (a) VALUES (1)
----

encode
DROP TABLE t
----
