# Statistics tell frequent values, and how the others are spread: an index is worth it for few rows.
ddl
CREATE TABLE orders (id int PRIMARY KEY, status text, created int, customer int, total int);
CREATE INDEX by_created ON orders (created);
CREATE INDEX by_status ON orders (status);
CREATE INDEX by_customer ON orders (customer);
----

stats orders rows=100000 distinct=(status:3 customer:9) frequent=(status:done:98 status:new:1 status:paid:1) between=(created:0:100000)
----

plan
SELECT sum(total) FROM orders WHERE status = 'done'
----
Aggregate
  ->  Seq Scan on orders
        Filter: (status = 'done'::text)

plan
SELECT sum(total) FROM orders WHERE status = 'new'
----
Aggregate
  ->  Index Scan using by_status on orders
        Index Cond: (status = 'new'::text)

plan
SELECT sum(total) FROM orders WHERE status IN ('new', 'paid')
----
Aggregate
  ->  Index Scan using by_status on orders
        Index Cond: (status = ANY ('{new,paid}'::text[]))

plan
SELECT sum(total) FROM orders WHERE created > 1000
----
Aggregate
  ->  Seq Scan on orders
        Filter: (created > 1000)

plan
SELECT sum(total) FROM orders WHERE created > 1000 AND created < 1500
----
Aggregate
  ->  Index Scan using by_created on orders
        Index Cond: ((created > 1000) AND (created < 1500))

# Ten rows in the order of an index are dear where few pass the filter.
plan
SELECT id FROM orders WHERE status = 'new' ORDER BY created LIMIT 10
----
Limit
  ->  Sort
        Sort Key: created
        ->  Index Scan using by_status on orders
              Index Cond: (status = 'new'::text)

plan
SELECT id FROM orders WHERE status = 'done' ORDER BY created LIMIT 10
----
Limit
  ->  Index Scan using by_created on orders
        Filter: (status = 'done'::text)

# A parameter may be anything, until it has a value.
plan
SELECT sum(total) FROM orders WHERE created > $1
----
Aggregate
  ->  Index Scan using by_created on orders
        Index Cond: (created > $1)

plan values=(1000)
SELECT sum(total) FROM orders WHERE created > $1
----
Aggregate
  ->  Seq Scan on orders
        Filter: (created > 1000)

plan values=(99500)
SELECT sum(total) FROM orders WHERE created > $1 + 10
----
Aggregate
  ->  Index Scan using by_created on orders
        Index Cond: (created > 99510)

# Who sorts groups by something else needs all of them, whatever the limit.
plan
SELECT customer, sum(total) FROM orders GROUP BY customer ORDER BY 2 LIMIT 10
----
Limit
  ->  Sort
        Sort Key: sum(total)
        ->  HashAggregate
              Group Key: customer
              ->  Seq Scan on orders
