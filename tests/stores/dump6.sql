-- Reads and uses what content6.sql made.
SET TIME ZONE 'UTC';
\echo indexes
SELECT customer_id FROM shop.customer WHERE lower(name) = 'name 150';
SELECT count(*) FROM shop.customer WHERE region = 'us' AND active;
SELECT count(*), md5(string_agg(i::text, ',' ORDER BY id)) FROM shop.item i;
SELECT id FROM shop.item WHERE tags @> '{a12,sale}';
SELECT count(*) FROM shop.item WHERE doc @> '{"size": 3}' AND id > 50;
SELECT id FROM shop.item WHERE to_tsvector('english', title) @@ to_tsquery('english', 'table & sold');
SELECT count(*) FROM shop.item WHERE title LIKE '%lamps 12%';
SELECT count(*) FROM shop.item WHERE added >= '2026-01-13 00:00+00';
SELECT id FROM shop.sale WHERE shop.gross(amount, 0.1) = 110;
SELECT indexdef FROM pg_indexes WHERE schemaname = 'shop' AND tablename IN ('customer', 'item') ORDER BY indexname;
INSERT INTO shop.customer VALUES (1000, 'NAME 7');
\echo partitions
SELECT c.relname, count(*), sum(amount) FROM shop.sale s JOIN pg_class c ON c.oid = s.tableoid GROUP BY 1 ORDER BY 1;
SELECT count(*) FROM shop.sale WHERE day >= '2026-06-01' AND kind = 'store';
INSERT INTO shop.sale VALUES (1000, '2024-01-01', 'web', 1, 1);
INSERT INTO shop.sale VALUES (1000, '2026-01-01', 'web', 999, 1);
\echo functions
-- Release 0.3 stored these bodies as text, so their names depend on the path.
SET search_path = shop, public;
SELECT shop.gross(10), shop.gross(10, 0.5), shop.spent(7), shop.customers();
SELECT * FROM shop.first_names('asia', 2);
SELECT shop.note_visit(3);
TABLE shop.visit;
RESET search_path;
\echo views
SELECT * FROM shop.purchase WHERE id = 400;
SELECT * FROM shop.by_region ORDER BY area;
TABLE shop.best_region;
INSERT INTO shop.european VALUES (1000, 'New', 'us');
INSERT INTO shop.european VALUES (1000, 'New', 'eu') RETURNING *;
INSERT INTO shop.sale VALUES (1000, '2027-01-01', 'phone', 1000, 100);
SELECT total FROM shop.totals WHERE area = 'eu';
REFRESH MATERIALIZED VIEW shop.totals;
SELECT total FROM shop.totals WHERE area = 'eu';
DROP VIEW shop.purchase;
\echo privileges and policies
SET ROLE clerk;
SELECT count(customer_id), min(region), max(region) FROM shop.customer;
SELECT name FROM shop.customer;
SELECT sum(sales) FROM shop.by_region;
TABLE shop.purchase;
INSERT INTO shop.customer VALUES (1001, 'Other', 'us');
RESET ROLE;
\echo publications
SELECT pubname, pubinsert, pubdelete, pubviaroot FROM pg_publication ORDER BY 1;
SELECT pubname, tablename, attnames, rowfilter FROM pg_publication_tables ORDER BY 1, 2;
\echo renames
ALTER TABLE shop.customer RENAME COLUMN region TO zone;
ALTER VIEW shop.purchase RENAME TO purchases;
SELECT area FROM shop.best_region;
SELECT count(*) FROM shop.european;
