# The order of joins does not depend on how they are written.
ddl
CREATE TABLE users (id int PRIMARY KEY, email text);
CREATE UNIQUE INDEX users_email ON users (email);
CREATE TABLE orders (id int PRIMARY KEY, user_id int, created int);
CREATE INDEX orders_user ON orders (user_id);
CREATE INDEX orders_created ON orders (created);
CREATE TABLE items (order_id int, line int, product_id int, PRIMARY KEY (order_id, line));
CREATE TABLE products (id int PRIMARY KEY, name text);
----

plan
SELECT * FROM items i JOIN products p ON p.id = i.product_id JOIN orders o ON o.id = i.order_id JOIN users u ON u.id = o.user_id WHERE u.email = 'x'
----
Nested Loop
  ->  Nested Loop
        ->  Nested Loop
              ->  Index Scan using users_email on users u
                    Index Cond: (u.email = 'x'::text)
              ->  Index Scan using orders_user on orders o
                    Index Cond: (u.id = o.user_id)
        ->  Index Scan using items_pkey on items i
              Index Cond: (o.id = i.order_id)
  ->  Index Scan using products_pkey on products p
        Index Cond: (p.id = i.product_id)

plan
SELECT * FROM users u JOIN orders o ON u.id = o.user_id JOIN items i ON o.id = i.order_id JOIN products p ON p.id = i.product_id WHERE u.email = 'x'
----
Nested Loop
  ->  Nested Loop
        ->  Nested Loop
              ->  Index Scan using users_email on users u
                    Index Cond: (u.email = 'x'::text)
              ->  Index Scan using orders_user on orders o
                    Index Cond: (u.id = o.user_id)
        ->  Index Scan using items_pkey on items i
              Index Cond: (o.id = i.order_id)
  ->  Index Scan using products_pkey on products p
        Index Cond: (p.id = i.product_id)

# The first rows alone: each is completed by lookups.
plan
SELECT * FROM items i JOIN orders o ON o.id = i.order_id ORDER BY o.created DESC LIMIT 10
----
Limit
  ->  Nested Loop
        ->  Index Scan Backward using orders_created on orders o
        ->  Index Scan using items_pkey on items i
              Index Cond: (o.id = i.order_id)

plan
SELECT * FROM items i JOIN orders o ON o.id = i.order_id ORDER BY o.created DESC
----
Sort
  Sort Key: o.created DESC
  ->  Merge Join
        Merge Cond: (i.order_id = o.id)
        ->  Seq Scan on items i
        ->  Seq Scan on orders o

stats users rows=20

----

stats orders rows=1000000 distinct=(user_id:20 created:1000000)

----

# Few users with many orders each.
plan costs
SELECT count(*) FROM orders o JOIN users u ON u.id = o.user_id
----
Aggregate  (cost=7501525.00..7501525.50 rows=1 width=8)
  ->  Nested Loop  (cost=0.00..1501525.00 rows=1000000 width=8)
        ->  Seq Scan on users u  (cost=0.00..1025.00 rows=20 width=4)
        ->  Index Scan using orders_user on orders o  (cost=0.00..75025.00 rows=50000 width=4)
              Index Cond: (u.id = o.user_id)

# Nothing connects them.
plan
SELECT * FROM users, products, orders WHERE orders.id = 5
----
Nested Loop
  ->  Seq Scan on products
  ->  Nested Loop
        ->  Seq Scan on users
        ->  Index Scan using orders_pkey on orders
              Index Cond: (orders.id = 5)

# Conditions that say the same look as if they left one row. There may be many.
ddl
CREATE TABLE facts (id int PRIMARY KEY, a int, b int, c int, d int, e int, x int, y int);
----

plan
SELECT count(*) FROM facts f JOIN facts g ON f.x = g.y WHERE f.a = 1 AND f.b = 1 AND f.c = 1 AND f.d = 1 AND f.e = 1 AND g.a = 2 AND g.b = 2 AND g.c = 2 AND g.d = 2 AND g.e = 2
----
Aggregate
  ->  Hash Join
        Hash Cond: (f.x = g.y)
        ->  Seq Scan on facts f
              Filter: ((f.a = 1) AND (f.b = 1) AND (f.c = 1) AND (f.d = 1) AND (f.e = 1))
        ->  Hash
              ->  Seq Scan on facts g
                    Filter: ((g.a = 2) AND (g.b = 2) AND (g.c = 2) AND (g.d = 2) AND (g.e = 2))

# One row at most, by its key: no table of hashes for that.
plan
SELECT count(*) FROM facts f JOIN facts g ON f.x = g.y WHERE f.id = 1
----
Aggregate
  ->  Nested Loop
        Join Filter: (f.x = g.y)
        ->  Seq Scan on facts g
        ->  Index Scan using facts_pkey on facts f
              Index Cond: (f.id = 1)

# A table that was empty when it was looked at has told nothing.
stats facts rows=0

----

plan costs
SELECT * FROM facts f JOIN users u ON u.id = f.x WHERE f.a = 1
----
Hash Join  (cost=1145.00..196170.00 rows=10000 width=68)
  Hash Cond: (f.x = u.id)
  ->  Seq Scan on facts f  (cost=0.00..130025.00 rows=10000 width=32)
        Filter: (f.a = 1)
  ->  Hash  (cost=1025.00..1025.00 rows=20 width=36)
        ->  Seq Scan on users u  (cost=0.00..1025.00 rows=20 width=36)
