# The settings enable_* and join_collapse_limit. `off` names those that discourage their method.
ddl
CREATE TABLE t (a int PRIMARY KEY, b int, c text);
CREATE TABLE u (a int PRIMARY KEY, e int, f int);
CREATE INDEX u_e ON u (e);
CREATE TABLE v (a int PRIMARY KEY, g int);
----

stats u rows=100000 distinct=(e:2)
----

# An index that costs more than the table.
plan
SELECT * FROM u WHERE e = 1
----
Seq Scan on u
  Filter: (e = 1)

plan off=(enable_seqscan)
SELECT * FROM u WHERE e = 1
----
Index Scan using u_e on u
  Index Cond: (e = 1)

# A discouraged method remains if there is no other.
plan off=(enable_seqscan enable_nestloop enable_sort)
SELECT * FROM t JOIN v ON t.b < v.g ORDER BY c
----
Sort
  Sort Key: t.c
  ->  Nested Loop
        Join Filter: (t.b < v.g)
        ->  Seq Scan on t
        ->  Seq Scan on v

# Even a read by key. If both scans are discouraged, the cost decides.
plan off=(enable_indexscan)
SELECT * FROM t WHERE a = 1
----
Seq Scan on t
  Filter: (a = 1)

plan off=(enable_indexscan enable_seqscan)
SELECT * FROM t WHERE a = 1
----
Index Scan using t_pkey on t
  Index Cond: (a = 1)

# A table is not read backwards.
plan off=(enable_indexscan)
SELECT * FROM t ORDER BY a DESC LIMIT 1
----
Limit
  ->  Sort
        Sort Key: a DESC
        ->  Seq Scan on t

# An OR is split over indexes.
plan off=(enable_seqscan)
SELECT * FROM u WHERE e = 1 OR a = 5
----
Append
  ->  Index Scan using u_e on u
        Index Cond: (e = 1)
  ->  Index Scan using u_pkey on u
        Index Cond: (a = 5)
        Filter: ((e = 1) IS NOT TRUE)

# Lookup joins count as nested loops.
plan off=(enable_nestloop)
SELECT * FROM t JOIN u ON t.b = u.a WHERE t.a = 1
----
Merge Join
  Merge Cond: (t.b = u.a)
  ->  Index Scan using t_pkey on t
        Index Cond: (t.a = 1)
  ->  Seq Scan on u

# Lookups replace a hash join or a scan.
plan
SELECT * FROM t JOIN u ON t.b = u.a
----
Hash Join
  Hash Cond: (t.b = u.a)
  ->  Seq Scan on t
  ->  Hash
        ->  Seq Scan on u

plan off=(enable_hashjoin)
SELECT * FROM t JOIN u ON t.b = u.a
----
Nested Loop
  ->  Seq Scan on t
  ->  Index Scan using u_pkey on u
        Index Cond: (t.b = u.a)

plan off=(enable_seqscan)
SELECT * FROM t JOIN u ON t.b = u.a
----
Nested Loop
  ->  Seq Scan on t
  ->  Index Scan using u_pkey on u
        Index Cond: (t.b = u.a)

# Without an index, a loop replaces a hash join.
plan off=(enable_hashjoin)
SELECT * FROM t FULL JOIN v ON t.b = v.g
----
Nested Loop Full Join
  Join Filter: (t.b = v.g)
  ->  Seq Scan on t
  ->  Seq Scan on v

# Merge joins.
plan
SELECT * FROM t JOIN v ON t.a = v.a
----
Merge Join
  Merge Cond: (t.a = v.a)
  ->  Seq Scan on t
  ->  Seq Scan on v

plan off=(enable_mergejoin)
SELECT * FROM t JOIN v ON t.a = v.a
----
Hash Join
  Hash Cond: (t.a = v.a)
  ->  Seq Scan on t
  ->  Hash
        ->  Seq Scan on v

# Small tables are merged only if the other methods are discouraged.
plan off=(enable_hashjoin enable_nestloop)
SELECT * FROM t JOIN v ON t.a = v.a WHERE t.a BETWEEN 1 AND 5
----
Merge Join
  Merge Cond: (t.a = v.a)
  ->  Index Scan using t_pkey on t
        Index Cond: ((t.a >= 1) AND (t.a <= 5))
  ->  Seq Scan on v

# Groups are sorted, unless that is discouraged too.
plan off=(enable_hashagg)
SELECT b, count(*) FROM t GROUP BY b ORDER BY b DESC
----
GroupAggregate
  Group Key: b
  ->  Sort
        Sort Key: b DESC
        ->  Seq Scan on t

plan off=(enable_hashagg enable_sort)
SELECT b, count(*) FROM t GROUP BY b ORDER BY b DESC
----
Sort
  Sort Key: b DESC
  ->  HashAggregate
        Group Key: b
        ->  Seq Scan on t

# So are DISTINCT and UNION.
plan off=(enable_hashagg)
SELECT DISTINCT b FROM t UNION SELECT g FROM v
----
Unique
  ->  Sort
        Sort Key: t.b
        ->  Append
              ->  Unique
                    ->  Sort
                          Sort Key: t.b
                          ->  Seq Scan on t
              ->  Seq Scan on v

# An index replaces a sort.
plan
SELECT * FROM u WHERE a > 5 ORDER BY e
----
Sort
  Sort Key: e
  ->  Index Scan using u_pkey on u
        Index Cond: (a > 5)

plan off=(enable_sort)
SELECT * FROM u WHERE a > 5 ORDER BY e
----
Index Scan using u_e on u
  Filter: (a > 5)

# Explicit joins keep their order.
plan
SELECT * FROM t JOIN u ON t.b = u.a JOIN v ON v.g = u.a WHERE v.a = 1
----
Nested Loop
  ->  Nested Loop
        Join Filter: (t.b = v.g)
        ->  Seq Scan on t
        ->  Index Scan using v_pkey on v
              Index Cond: (v.a = 1)
  ->  Index Scan using u_pkey on u
        Index Cond: (t.b = u.a)

plan off=(join_collapse_limit)
SELECT * FROM t JOIN u ON t.b = u.a JOIN v ON v.g = u.a WHERE v.a = 1
----
Nested Loop
  Join Filter: (v.g = u.a)
  ->  Hash Join
        Hash Cond: (t.b = u.a)
        ->  Seq Scan on t
        ->  Hash
              ->  Seq Scan on u
  ->  Index Scan using v_pkey on v
        Index Cond: (v.a = 1)

# The items of a FROM list are still reordered.
plan off=(join_collapse_limit)
SELECT * FROM t, v, u WHERE t.b = u.a AND v.g = u.f AND v.a = 1
----
Hash Join
  Hash Cond: (t.b = u.a)
  ->  Seq Scan on t
  ->  Hash
        ->  Nested Loop
              Join Filter: (v.g = u.f)
              ->  Seq Scan on u
              ->  Index Scan using v_pkey on v
                    Index Cond: (v.a = 1)
