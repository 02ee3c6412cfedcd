# The clauses of queries.
ddl
CREATE TABLE vt (id int PRIMARY KEY, s text, v varchar(10), n numeric(8,2), f float8, b bool, d date,
  ts timestamptz, j jsonb, a int[], big bigint, c char(3));
CREATE TABLE vu (id int PRIMARY KEY, t int, s text, k varchar);
CREATE TABLE "Odd" (id int PRIMARY KEY, "select" int, "User" text)
----

# Lists, conditions, order.
views
select id, s from vt where s = 'x'
select vt.id from vt where v = 'x' and n > 3
select id as "Id", s as "select", 'x' as y, id + 1 as z, null as n, true as t from vt
select o."User", "Odd"."select" + 1 as "User x" from "Odd" o, "Odd"
select 1 as a
select id from vt order by s, id desc, v nulls first, n desc nulls last limit 5 offset 2
select lower(s) as l, id from vt order by l, upper(s), 2 desc nulls last, 1
select s::varchar from vt order by s::varchar, ts::date, (id+1)::text, n::int, -id, id between 1 and 3, b is true
select distinct s, id from vt
select distinct on (lower(s), id) lower(s), id from vt order by lower(s), id
select id from vt for update
select x.id from vt x, vu where x.id in (select y.t from vu y where y.s = x.s) for share of x skip locked
----
-- select id, s from vt where s = 'x'
 SELECT vt.id,
    vt.s
   FROM vt
  WHERE (vt.s = 'x'::text)
pretty:
 SELECT vt.id,
    vt.s
   FROM vt
  WHERE vt.s = 'x'::text
-- select vt.id from vt where v = 'x' and n > 3
 SELECT vt.id
   FROM vt
  WHERE (((vt.v)::text = 'x'::text) AND (vt.n > (3)::numeric))
pretty:
 SELECT vt.id
   FROM vt
  WHERE vt.v::text = 'x'::text AND vt.n > 3::numeric
-- select id as "Id", s as "select", 'x' as y, id + 1 as z, null as n, true as t from vt
 SELECT vt.id AS "Id",
    vt.s AS "select",
    'x'::text AS y,
    (vt.id + 1) AS z,
    NULL::text AS n,
    true AS t
   FROM vt
pretty:
 SELECT vt.id AS "Id",
    vt.s AS "select",
    'x'::text AS y,
    vt.id + 1 AS z,
    NULL::text AS n,
    true AS t
   FROM vt
-- select o."User", "Odd"."select" + 1 as "User x" from "Odd" o, "Odd"
 SELECT o."User",
    ("Odd"."select" + 1) AS "User x"
   FROM "Odd" o,
    "Odd"
pretty:
 SELECT o."User",
    "Odd"."select" + 1 AS "User x"
   FROM "Odd" o,
    "Odd"
-- select 1 as a
 SELECT 1 AS a
-- select id from vt order by s, id desc, v nulls first, n desc nulls last limit 5 offset 2
 SELECT vt.id
   FROM vt
  ORDER BY vt.s, vt.id DESC, vt.v NULLS FIRST, vt.n DESC NULLS LAST
 OFFSET 2
 LIMIT 5
-- select lower(s) as l, id from vt order by l, upper(s), 2 desc nulls last, 1
 SELECT lower(vt.s) AS l,
    vt.id
   FROM vt
  ORDER BY (lower(vt.s)), (upper(vt.s)), vt.id DESC NULLS LAST
-- select s::varchar from vt order by s::varchar, ts::date, (id+1)::text, n::int, -id, id between 1 and 3, b is true
 SELECT (vt.s)::character varying AS s
   FROM vt
  ORDER BY (vt.s)::character varying, ((vt.ts)::date), ((vt.id + 1))::text, ((vt.n)::integer), (- vt.id), ((vt.id >= 1) AND (vt.id <= 3)), (vt.b IS TRUE)
pretty:
 SELECT vt.s::character varying AS s
   FROM vt
  ORDER BY (vt.s::character varying), (vt.ts::date), ((vt.id + 1)::text), (vt.n::integer), (- vt.id), (vt.id >= 1 AND vt.id <= 3), (vt.b IS TRUE)
-- select distinct s, id from vt
 SELECT DISTINCT vt.s,
    vt.id
   FROM vt
-- select distinct on (lower(s), id) lower(s), id from vt order by lower(s), id
 SELECT DISTINCT ON ((lower(vt.s)), vt.id) lower(vt.s) AS lower,
    vt.id
   FROM vt
  ORDER BY (lower(vt.s)), vt.id
-- select id from vt for update
 SELECT vt.id
   FROM vt
 FOR UPDATE OF vt
-- select x.id from vt x, vu where x.id in (select y.t from vu y where y.s = x.s) for share of x skip locked
 SELECT x.id
   FROM vt x,
    vu
  WHERE (x.id IN ( SELECT y.t
           FROM vu y
          WHERE (y.s = x.s)))
 FOR SHARE OF x SKIP LOCKED
pretty:
 SELECT x.id
   FROM vt x,
    vu
  WHERE (x.id IN ( SELECT y.t
           FROM vu y
          WHERE y.s = x.s))
 FOR SHARE OF x SKIP LOCKED

# Groups.
views
select s, count(*) as c, sum(n), avg(f)::int as a from vt group by s having count(*) > 2 order by c desc nulls last
select lower(s) as l, count(distinct id) filter (where b) from vt group by lower(s) order by 1
select s from vt group by 1 having max(id) > 3 and min(n) > 1
select date_trunc('month', ts) as m, count(*) from vt group by 1 order by 1
select a.id from (vt a join vu b on a.id = b.id) join vu c on c.id = a.id where a.id = 1 group by a.id, (lower(a.s)), (a.b, a.d)
select s, b, count(*), grouping(s) from vt group by grouping sets ((s, b), (s), ()), d
select s, b from vt group by rollup (s, lower(s)), cube (b, (s, b))
select string_agg(v, ',' order by id desc), percentile_cont(0.5) within group (order by id) filter (where b) from vt
select array_agg(distinct s order by s desc) a, count(distinct id) b, json_object_agg(s, id) c from vt
----
-- select s, count(*) as c, sum(n), avg(f)::int as a from vt group by s having count(*) > 2 order by c desc nulls last
 SELECT vt.s,
    count(*) AS c,
    sum(vt.n) AS sum,
    (avg(vt.f))::integer AS a
   FROM vt
  GROUP BY vt.s
 HAVING (count(*) > 2)
  ORDER BY (count(*)) DESC NULLS LAST
pretty:
 SELECT vt.s,
    count(*) AS c,
    sum(vt.n) AS sum,
    avg(vt.f)::integer AS a
   FROM vt
  GROUP BY vt.s
 HAVING count(*) > 2
  ORDER BY (count(*)) DESC NULLS LAST
-- select lower(s) as l, count(distinct id) filter (where b) from vt group by lower(s) order by 1
 SELECT lower(vt.s) AS l,
    count(DISTINCT vt.id) FILTER (WHERE vt.b) AS count
   FROM vt
  GROUP BY (lower(vt.s))
  ORDER BY (lower(vt.s))
-- select s from vt group by 1 having max(id) > 3 and min(n) > 1
 SELECT vt.s
   FROM vt
  GROUP BY vt.s
 HAVING ((max(vt.id) > 3) AND (min(vt.n) > (1)::numeric))
pretty:
 SELECT vt.s
   FROM vt
  GROUP BY vt.s
 HAVING max(vt.id) > 3 AND min(vt.n) > 1::numeric
-- select date_trunc('month', ts) as m, count(*) from vt group by 1 order by 1
 SELECT date_trunc('month'::text, vt.ts) AS m,
    count(*) AS count
   FROM vt
  GROUP BY (date_trunc('month'::text, vt.ts))
  ORDER BY (date_trunc('month'::text, vt.ts))
-- select a.id from (vt a join vu b on a.id = b.id) join vu c on c.id = a.id where a.id = 1 group by a.id, (lower(a.s)), (a.b, a.d)
 SELECT a.id
   FROM ((vt a
     JOIN vu b ON ((a.id = b.id)))
     JOIN vu c ON ((c.id = a.id)))
  WHERE (a.id = 1)
  GROUP BY a.id, (lower(a.s)), a.b, a.d
pretty:
 SELECT a.id
   FROM vt a
     JOIN vu b ON a.id = b.id
     JOIN vu c ON c.id = a.id
  WHERE a.id = 1
  GROUP BY a.id, (lower(a.s)), a.b, a.d
-- select s, b, count(*), grouping(s) from vt group by grouping sets ((s, b), (s), ()), d
 SELECT vt.s,
    vt.b,
    count(*) AS count,
    GROUPING(vt.s) AS "grouping"
   FROM vt
  GROUP BY GROUPING SETS ((vt.s, vt.b), (vt.s), ()), vt.d
-- select s, b from vt group by rollup (s, lower(s)), cube (b, (s, b))
 SELECT vt.s,
    vt.b
   FROM vt
  GROUP BY ROLLUP(vt.s, (lower(vt.s))), CUBE(vt.b, (vt.s, vt.b))
-- select string_agg(v, ',' order by id desc), percentile_cont(0.5) within group (order by id) filter (where b) from vt
 SELECT string_agg((vt.v)::text, ','::text ORDER BY vt.id DESC) AS string_agg,
    percentile_cont((0.5)::double precision) WITHIN GROUP (ORDER BY ((vt.id)::double precision)) FILTER (WHERE vt.b) AS percentile_cont
   FROM vt
pretty:
 SELECT string_agg(vt.v::text, ','::text ORDER BY vt.id DESC) AS string_agg,
    percentile_cont(0.5::double precision) WITHIN GROUP (ORDER BY (vt.id::double precision)) FILTER (WHERE vt.b) AS percentile_cont
   FROM vt
-- select array_agg(distinct s order by s desc) a, count(distinct id) b, json_object_agg(s, id) c from vt
 SELECT array_agg(DISTINCT vt.s ORDER BY vt.s DESC) AS a,
    count(DISTINCT vt.id) AS b,
    json_object_agg(vt.s, vt.id) AS c
   FROM vt

# A type's name with a value of that type is the value.
views
select date(max(d)) a, int8(count(*)) b from vt
----
-- select date(max(d)) a, int8(count(*)) b from vt
 SELECT max(vt.d) AS a,
    count(*) AS b
   FROM vt

# Functions in FROM.
views
select g from generate_series(1, 10) g
select generate_series.generate_series, z.id from generate_series(1,3), lateral (select id from vt where id = generate_series) z
select x, y, ordinality from unnest(array[1,2], array['a','b']) with ordinality u(x, y)
select r.a, r.b from rows from (generate_series(1,2), generate_series(1,3)) r(a, b)
select r.a, r.b from json_to_record('{"a":1}') as r(a int, b varchar(3))
select e.key, e.value from vt cross join lateral jsonb_each_text(j) e
select u.u from vt left join unnest(a) u on true
select generate_series(1, id) g, unnest(a) u from vt
----
-- select g from generate_series(1, 10) g
 SELECT g.g
   FROM generate_series(1, 10) g(g)
-- select generate_series.generate_series, z.id from generate_series(1,3), lateral (select id from vt where id = generate_series) z
 SELECT generate_series.generate_series,
    z.id
   FROM generate_series(1, 3) generate_series(generate_series),
    LATERAL ( SELECT vt.id
           FROM vt
          WHERE (vt.id = generate_series.generate_series)) z
pretty:
 SELECT generate_series.generate_series,
    z.id
   FROM generate_series(1, 3) generate_series(generate_series),
    LATERAL ( SELECT vt.id
           FROM vt
          WHERE vt.id = generate_series.generate_series) z
-- select x, y, ordinality from unnest(array[1,2], array['a','b']) with ordinality u(x, y)
 SELECT u.x,
    u.y,
    u.ordinality
   FROM UNNEST(ARRAY[1, 2], ARRAY['a'::text, 'b'::text]) WITH ORDINALITY u(x, y, ordinality)
-- select r.a, r.b from rows from (generate_series(1,2), generate_series(1,3)) r(a, b)
 SELECT r.a,
    r.b
   FROM ROWS FROM(generate_series(1, 2), generate_series(1, 3)) r(a, b)
-- select r.a, r.b from json_to_record('{"a":1}') as r(a int, b varchar(3))
 SELECT r.a,
    r.b
   FROM json_to_record('{"a":1}'::json) r(a integer, b character varying(3))
-- select e.key, e.value from vt cross join lateral jsonb_each_text(j) e
 SELECT e.key,
    e.value
   FROM (vt
     CROSS JOIN LATERAL jsonb_each_text(vt.j) e(key, value))
pretty:
 SELECT e.key,
    e.value
   FROM vt
     CROSS JOIN LATERAL jsonb_each_text(vt.j) e(key, value)
-- select u.u from vt left join unnest(a) u on true
 SELECT u.u
   FROM (vt
     LEFT JOIN LATERAL unnest(vt.a) u(u) ON (true))
pretty:
 SELECT u.u
   FROM vt
     LEFT JOIN LATERAL unnest(vt.a) u(u) ON true
-- select generate_series(1, id) g, unnest(a) u from vt
 SELECT generate_series(1, vt.id) AS g,
    unnest(vt.a) AS u
   FROM vt

# WITH, and tables of inner queries that have the name of an outer one.
views
with q as (select id, s from vt where id > 1) select q.id from q where q.s = 'x'
with q as (select id from vt) select q.id from q, vt
with q(a, b) as (select id, s from vt) select a, b from q r where r.a in (select a from q)
with x as (select id from vt), y as (select x.id from x) select y.id from y join x on x.id = y.id where exists (select 1 from x where x.id = 3)
with a as materialized (select 1 x), b as not materialized (select 2 y) select x, y from a, b
with recursive t(n) as (values (1) union all select n + 1 from t where n < 5) select n from t
with recursive t(n) as (select 1 union all select n + 1 from t where n < 5) search depth first by n set o cycle n set c using p select n from t
select id from vt where exists (select 1 from vt where vt.id = 5) and id > (select max(id) from vt)
----
-- with q as (select id, s from vt where id > 1) select q.id from q where q.s = 'x'
 WITH q AS (
         SELECT vt.id,
            vt.s
           FROM vt
          WHERE (vt.id > 1)
        )
 SELECT q.id
   FROM q
  WHERE (q.s = 'x'::text)
pretty:
 WITH q AS (
         SELECT vt.id,
            vt.s
           FROM vt
          WHERE vt.id > 1
        )
 SELECT q.id
   FROM q
  WHERE q.s = 'x'::text
-- with q as (select id from vt) select q.id from q, vt
 WITH q AS (
         SELECT vt_1.id
           FROM vt vt_1
        )
 SELECT q.id
   FROM q,
    vt
-- with q(a, b) as (select id, s from vt) select a, b from q r where r.a in (select a from q)
 WITH q(a, b) AS (
         SELECT vt.id,
            vt.s
           FROM vt
        )
 SELECT r.a,
    r.b
   FROM q r
  WHERE (r.a IN ( SELECT q.a
           FROM q))
-- with x as (select id from vt), y as (select x.id from x) select y.id from y join x on x.id = y.id where exists (select 1 from x where x.id = 3)
 WITH x AS (
         SELECT vt.id
           FROM vt
        ), y AS (
         SELECT x_1.id
           FROM x x_1
        )
 SELECT y.id
   FROM (y
     JOIN x ON ((x.id = y.id)))
  WHERE (EXISTS ( SELECT 1
           FROM x x_1
          WHERE (x_1.id = 3)))
pretty:
 WITH x AS (
         SELECT vt.id
           FROM vt
        ), y AS (
         SELECT x_1.id
           FROM x x_1
        )
 SELECT y.id
   FROM y
     JOIN x ON x.id = y.id
  WHERE (EXISTS ( SELECT 1
           FROM x x_1
          WHERE x_1.id = 3))
-- with a as materialized (select 1 x), b as not materialized (select 2 y) select x, y from a, b
 WITH a AS MATERIALIZED (
         SELECT 1 AS x
        ), b AS NOT MATERIALIZED (
         SELECT 2 AS y
        )
 SELECT a.x,
    b.y
   FROM a,
    b
-- with recursive t(n) as (values (1) union all select n + 1 from t where n < 5) select n from t
 WITH RECURSIVE t(n) AS (
         VALUES (1)
        UNION ALL
         SELECT (t_1.n + 1)
           FROM t t_1
          WHERE (t_1.n < 5)
        )
 SELECT t.n
   FROM t
pretty:
 WITH RECURSIVE t(n) AS (
         VALUES (1)
        UNION ALL
         SELECT t_1.n + 1
           FROM t t_1
          WHERE t_1.n < 5
        )
 SELECT t.n
   FROM t
-- with recursive t(n) as (select 1 union all select n + 1 from t where n < 5) search depth first by n set o cycle n set c using p select n from t
 WITH RECURSIVE t(n) AS (
         SELECT 1 AS "?column?"
        UNION ALL
         SELECT (t_1.n + 1)
           FROM t t_1
          WHERE (t_1.n < 5)
        ) SEARCH DEPTH FIRST BY n SET o CYCLE n SET c USING p
 SELECT t.n
   FROM t
pretty:
 WITH RECURSIVE t(n) AS (
         SELECT 1 AS "?column?"
        UNION ALL
         SELECT t_1.n + 1
           FROM t t_1
          WHERE t_1.n < 5
        ) SEARCH DEPTH FIRST BY n SET o CYCLE n SET c USING p
 SELECT t.n
   FROM t
-- select id from vt where exists (select 1 from vt where vt.id = 5) and id > (select max(id) from vt)
 SELECT vt.id
   FROM vt
  WHERE ((EXISTS ( SELECT 1
           FROM vt vt_1
          WHERE (vt_1.id = 5))) AND (vt.id > ( SELECT max(vt_1.id) AS max
           FROM vt vt_1)))
pretty:
 SELECT vt.id
   FROM vt
  WHERE (EXISTS ( SELECT 1
           FROM vt vt_1
          WHERE vt_1.id = 5)) AND vt.id > (( SELECT max(vt_1.id) AS max
           FROM vt vt_1))

# Tables, their aliases, and joins.
views
select vt.id, u.s from vt join vu u on vt.id = u.t left join vu w on w.id = u.id and w.s = 'q'
select vt.id, u.s from vt, vu u where vt.id = u.t
select vt.s, id, vu.s s2 from vt full join vu using (id)
select vt.id, vu.k from vt natural left join vu
select a.id from vt as a natural join vu b where b.k = 'x' and a.v = b.k
select j.id, vt.s from vt join vu using (id) as j
select vt.id from vt left join (vu left join vu w on vu.id = w.id) on vt.id = vu.t and (vt.b or w.s is null)
select a.id from vt a, vt b join vu c on true, vu d where a.id = b.id
select vt.id, w.k from vt right join vu using (id) cross join vu w
select id, s from vt join vu using (id, s)
select x.a1, x.b1, x.v from vt x (a1, b1) where x.a1 = 1
select id from only vt
select x.id from (select id from vt) x, vt
select a.id, b.k from vt a left join lateral (select k from vu where vu.t = a.id order by id desc limit 1) b on true
select c.id from (select v.id, row_number() over () rn from vt v) c where c.rn = 1
select x.y from (values (1), (2)) x(y) where x.y > 1
select x.column1, x.column2 from (values (1, 'a'), (2, null)) x
select "Odd".id from (select 1 as id) as "Odd"
----
-- select vt.id, u.s from vt join vu u on vt.id = u.t left join vu w on w.id = u.id and w.s = 'q'
 SELECT vt.id,
    u.s
   FROM ((vt
     JOIN vu u ON ((vt.id = u.t)))
     LEFT JOIN vu w ON (((w.id = u.id) AND (w.s = 'q'::text))))
pretty:
 SELECT vt.id,
    u.s
   FROM vt
     JOIN vu u ON vt.id = u.t
     LEFT JOIN vu w ON w.id = u.id AND w.s = 'q'::text
-- select vt.id, u.s from vt, vu u where vt.id = u.t
 SELECT vt.id,
    u.s
   FROM vt,
    vu u
  WHERE (vt.id = u.t)
pretty:
 SELECT vt.id,
    u.s
   FROM vt,
    vu u
  WHERE vt.id = u.t
-- select vt.s, id, vu.s s2 from vt full join vu using (id)
 SELECT vt.s,
    id,
    vu.s AS s2
   FROM (vt
     FULL JOIN vu USING (id))
pretty:
 SELECT vt.s,
    id,
    vu.s AS s2
   FROM vt
     FULL JOIN vu USING (id)
-- select vt.id, vu.k from vt natural left join vu
 SELECT vt.id,
    vu.k
   FROM (vt
     LEFT JOIN vu USING (id, s))
pretty:
 SELECT vt.id,
    vu.k
   FROM vt
     LEFT JOIN vu USING (id, s)
-- select a.id from vt as a natural join vu b where b.k = 'x' and a.v = b.k
 SELECT a.id
   FROM (vt a
     JOIN vu b USING (id, s))
  WHERE (((b.k)::text = 'x'::text) AND ((a.v)::text = (b.k)::text))
pretty:
 SELECT a.id
   FROM vt a
     JOIN vu b USING (id, s)
  WHERE b.k::text = 'x'::text AND a.v::text = b.k::text
-- select j.id, vt.s from vt join vu using (id) as j
 SELECT vt.id,
    vt.s
   FROM (vt
     JOIN vu USING (id) AS j)
pretty:
 SELECT vt.id,
    vt.s
   FROM vt
     JOIN vu USING (id) AS j
-- select vt.id from vt left join (vu left join vu w on vu.id = w.id) on vt.id = vu.t and (vt.b or w.s is null)
 SELECT vt.id
   FROM (vt
     LEFT JOIN (vu
     LEFT JOIN vu w ON ((vu.id = w.id))) ON (((vt.id = vu.t) AND (vt.b OR (w.s IS NULL)))))
pretty:
 SELECT vt.id
   FROM vt
     LEFT JOIN (vu
     LEFT JOIN vu w ON vu.id = w.id) ON vt.id = vu.t AND (vt.b OR w.s IS NULL)
-- select a.id from vt a, vt b join vu c on true, vu d where a.id = b.id
 SELECT a.id
   FROM vt a,
    (vt b
     JOIN vu c ON (true)),
    vu d
  WHERE (a.id = b.id)
pretty:
 SELECT a.id
   FROM vt a,
    vt b
     JOIN vu c ON true,
    vu d
  WHERE a.id = b.id
-- select vt.id, w.k from vt right join vu using (id) cross join vu w
 SELECT vt.id,
    w.k
   FROM ((vt
     RIGHT JOIN vu USING (id))
     CROSS JOIN vu w)
pretty:
 SELECT vt.id,
    w.k
   FROM vt
     RIGHT JOIN vu USING (id)
     CROSS JOIN vu w
-- select id, s from vt join vu using (id, s)
 SELECT vt.id,
    vt.s
   FROM (vt
     JOIN vu USING (id, s))
pretty:
 SELECT vt.id,
    vt.s
   FROM vt
     JOIN vu USING (id, s)
-- select x.a1, x.b1, x.v from vt x (a1, b1) where x.a1 = 1
 SELECT x.a1,
    x.b1,
    x.v
   FROM vt x(a1, b1, v, n, f, b, d, ts, j, a, big, c)
  WHERE (x.a1 = 1)
pretty:
 SELECT x.a1,
    x.b1,
    x.v
   FROM vt x(a1, b1, v, n, f, b, d, ts, j, a, big, c)
  WHERE x.a1 = 1
-- select id from only vt
 SELECT vt.id
   FROM ONLY vt
-- select x.id from (select id from vt) x, vt
 SELECT x.id
   FROM ( SELECT vt_1.id
           FROM vt vt_1) x,
    vt
-- select a.id, b.k from vt a left join lateral (select k from vu where vu.t = a.id order by id desc limit 1) b on true
 SELECT a.id,
    b.k
   FROM (vt a
     LEFT JOIN LATERAL ( SELECT vu.k
           FROM vu
          WHERE (vu.t = a.id)
          ORDER BY vu.id DESC
         LIMIT 1) b ON (true))
pretty:
 SELECT a.id,
    b.k
   FROM vt a
     LEFT JOIN LATERAL ( SELECT vu.k
           FROM vu
          WHERE vu.t = a.id
          ORDER BY vu.id DESC
         LIMIT 1) b ON true
-- select c.id from (select v.id, row_number() over () rn from vt v) c where c.rn = 1
 SELECT c.id
   FROM ( SELECT v.id,
            row_number() OVER () AS rn
           FROM vt v) c
  WHERE (c.rn = 1)
pretty:
 SELECT c.id
   FROM ( SELECT v.id,
            row_number() OVER () AS rn
           FROM vt v) c
  WHERE c.rn = 1
-- select x.y from (values (1), (2)) x(y) where x.y > 1
 SELECT x.y
   FROM ( VALUES (1), (2)) x(y)
  WHERE (x.y > 1)
pretty:
 SELECT x.y
   FROM ( VALUES (1), (2)) x(y)
  WHERE x.y > 1
-- select x.column1, x.column2 from (values (1, 'a'), (2, null)) x
 SELECT x.column1,
    x.column2
   FROM ( VALUES (1,'a'::text), (2,NULL::text)) x
-- select "Odd".id from (select 1 as id) as "Odd"
 SELECT "Odd".id
   FROM ( SELECT 1 AS id) "Odd"

# Set operations and VALUES.
views
select id from vt union all select t from vu where s = 'x' order by 1
select s from vt union select 'x'
select 'a' union select null
select 1 union select '2'
select 1 union all (select 2 union select 3) order by 1 limit 3
(select 1 union select 2) intersect select 3
(select id from vt order by 1 limit 1) union all select 2
select id, s from vt where s = 'a' union all select t, k from vu union select 1, 'x' order by id desc, 2
select id from vt union select t from vu except select 5 intersect select 6
(select id from vt) union all (select t from vu order by t limit 1) limit 3
select sum(x.n) t from (select id n from vt union all select t from vu) x
values (1, 'a'), (2, 'b')
values (1), (2) order by 1 limit 1
----
-- select id from vt union all select t from vu where s = 'x' order by 1
 SELECT vt.id
   FROM vt
UNION ALL
 SELECT vu.t AS id
   FROM vu
  WHERE (vu.s = 'x'::text)
  ORDER BY 1
pretty:
 SELECT vt.id
   FROM vt
UNION ALL
 SELECT vu.t AS id
   FROM vu
  WHERE vu.s = 'x'::text
  ORDER BY 1
-- select s from vt union select 'x'
 SELECT vt.s
   FROM vt
UNION
 SELECT 'x'::text AS s
-- select 'a' union select null
 SELECT 'a'::text AS "?column?"
UNION
 SELECT NULL::text
-- select 1 union select '2'
 SELECT 1 AS "?column?"
UNION
 SELECT 2
-- select 1 union all (select 2 union select 3) order by 1 limit 3
 SELECT 1 AS "?column?"
UNION ALL (
         SELECT 2
        UNION
         SELECT 3
)
  ORDER BY 1
 LIMIT 3
-- (select 1 union select 2) intersect select 3
(
         SELECT 1 AS "?column?"
        UNION
         SELECT 2
) INTERSECT
 SELECT 3
-- (select id from vt order by 1 limit 1) union all select 2
( SELECT vt.id
   FROM vt
  ORDER BY vt.id
 LIMIT 1)
UNION ALL
 SELECT 2 AS id
-- select id, s from vt where s = 'a' union all select t, k from vu union select 1, 'x' order by id desc, 2
(
         SELECT vt.id,
            vt.s
           FROM vt
          WHERE (vt.s = 'a'::text)
        UNION ALL
         SELECT vu.t AS id,
            vu.k AS s
           FROM vu
) UNION
 SELECT 1 AS id,
    'x'::text AS s
  ORDER BY 1 DESC, 2
pretty:
(
         SELECT vt.id,
            vt.s
           FROM vt
          WHERE vt.s = 'a'::text
        UNION ALL
         SELECT vu.t AS id,
            vu.k AS s
           FROM vu
) UNION
 SELECT 1 AS id,
    'x'::text AS s
  ORDER BY 1 DESC, 2
-- select id from vt union select t from vu except select 5 intersect select 6
(
         SELECT vt.id
           FROM vt
        UNION
         SELECT vu.t AS id
           FROM vu
) EXCEPT (
         SELECT 5 AS id
        INTERSECT
         SELECT 6 AS id
)
-- (select id from vt) union all (select t from vu order by t limit 1) limit 3
 SELECT vt.id
   FROM vt
UNION ALL
( SELECT vu.t AS id
   FROM vu
  ORDER BY vu.t
 LIMIT 1)
 LIMIT 3
-- select sum(x.n) t from (select id n from vt union all select t from vu) x
 SELECT sum(x.n) AS t
   FROM ( SELECT vt.id AS n
           FROM vt
        UNION ALL
         SELECT vu.t
           FROM vu) x
-- values (1, 'a'), (2, 'b')
 VALUES (1,'a'::text), (2,'b'::text)
-- values (1), (2) order by 1 limit 1
 VALUES (1), (2)
  ORDER BY "*VALUES*".column1
 LIMIT 1

# Windows.
views
select id, row_number() over (partition by s order by id desc) r, lag(id, 1) over w from vt window w as (order by d)
select id, count(*) over w, sum(id) over (w rows between 1 preceding and unbounded following exclude ties), rank() over (partition by lower(s) order by id + 1 desc nulls last) from vt window w as (partition by b order by s)
select rank() over (order by id range between unbounded preceding and current row) a, sum(id) over (order by id range between 1 preceding and 2 following) b, sum(f) over (order by ts range '1 day' preceding) c, ntile(4) over () d from vt
select count(*) filter (where s = 'a') over (partition by b) c from vt
----
-- select id, row_number() over (partition by s order by id desc) r, lag(id, 1) over w from vt window w as (order by d)
 SELECT vt.id,
    row_number() OVER (PARTITION BY vt.s ORDER BY vt.id DESC) AS r,
    lag(vt.id, 1) OVER w AS lag
   FROM vt
  WINDOW w AS (ORDER BY vt.d)
-- select id, count(*) over w, sum(id) over (w rows between 1 preceding and unbounded following exclude ties), rank() over (partition by lower(s) order by id + 1 desc nulls last) from vt window w as (partition by b order by s)
 SELECT vt.id,
    count(*) OVER w AS count,
    sum(vt.id) OVER (w ROWS BETWEEN 1 PRECEDING AND UNBOUNDED FOLLOWING EXCLUDE TIES) AS sum,
    rank() OVER (PARTITION BY (lower(vt.s)) ORDER BY (vt.id + 1) DESC NULLS LAST) AS rank
   FROM vt
  WINDOW w AS (PARTITION BY vt.b ORDER BY vt.s)
-- select rank() over (order by id range between unbounded preceding and current row) a, sum(id) over (order by id range between 1 preceding and 2 following) b, sum(f) over (order by ts range '1 day' preceding) c, ntile(4) over () d from vt
 SELECT rank() OVER (ORDER BY vt.id RANGE BETWEEN UNBOUNDED PRECEDING AND CURRENT ROW) AS a,
    sum(vt.id) OVER (ORDER BY vt.id RANGE BETWEEN 1 PRECEDING AND 2 FOLLOWING) AS b,
    sum(vt.f) OVER (ORDER BY vt.ts RANGE '1 day'::interval PRECEDING) AS c,
    ntile(4) OVER () AS d
   FROM vt
-- select count(*) filter (where s = 'a') over (partition by b) c from vt
 SELECT count(*) FILTER (WHERE (vt.s = 'a'::text)) OVER (PARTITION BY vt.b) AS c
   FROM vt
pretty:
 SELECT count(*) FILTER (WHERE vt.s = 'a'::text) OVER (PARTITION BY vt.b) AS c
   FROM vt

# A constant key keeps its cast, because a plain one cannot be read back.
views
select 1 a order by true::bool, 1.5::numeric, '2'::numeric
select 1 a group by false::bool
----
-- select 1 a order by true::bool, 1.5::numeric, '2'::numeric
 SELECT 1 AS a
  ORDER BY true::boolean, 1.5::numeric, '2'::numeric
-- select 1 a group by false::bool
 SELECT 1 AS a
  GROUP BY false::boolean
