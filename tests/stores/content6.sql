-- Release 0.3 wrote format6.tar.xz on one node: content.sql, then this, the splits at the end, and kill -9.
-- dump6.sql must print expected6.txt, which is also PostgreSQL 15's output.
CREATE EXTENSION pg_trgm;
CREATE SCHEMA shop;
SET search_path = shop, public;
SET TIME ZONE 'UTC';

CREATE TABLE customer (customer_id int PRIMARY KEY, name text NOT NULL, region text, active bool);
CREATE UNIQUE INDEX customer_lower_name ON customer (lower(name));
CREATE INDEX customer_active ON customer (region) WHERE active;
INSERT INTO customer SELECT g, 'Name ' || g, (ARRAY['eu', 'us', 'asia'])[1 + g % 3], g % 4 = 0
  FROM generate_series(1, 200) g;

CREATE TABLE item (id int PRIMARY KEY, title text, tags text[], doc jsonb, added timestamptz);
CREATE INDEX item_tags ON item USING gin (tags);
CREATE INDEX item_doc ON item USING gin (doc jsonb_path_ops) WHERE id > 50;
CREATE INDEX item_words ON item USING gin (to_tsvector('english', title));
CREATE INDEX item_trigrams ON item USING gin (title gin_trgm_ops);
CREATE INDEX item_recent ON item (added) WHERE added >= '2026-01-10 00:00+00';
INSERT INTO item SELECT g, (ARRAY['red chairs ', 'old tables ', 'green lamps '])[1 + g % 3] || g,
    ARRAY['a' || g % 13, 'b' || g % 5], jsonb_build_object('size', g % 17),
    timestamptz '2026-01-01 00:00+00' + g * interval '1 hour'
  FROM generate_series(1, 300) g;
UPDATE item SET tags = tags || '{sale}', doc = '{"size": 3}' WHERE id % 25 = 0;
DELETE FROM item WHERE id % 30 = 1;

CREATE TABLE sale (id int, day date, kind text, customer_id int REFERENCES customer, amount numeric(8,2),
                   PRIMARY KEY (id, day, kind)) PARTITION BY RANGE (day);
CREATE TABLE sale_2025 PARTITION OF sale FOR VALUES FROM ('2025-01-01') TO ('2026-01-01') PARTITION BY HASH (id);
CREATE TABLE sale_2025_0 PARTITION OF sale_2025 FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE sale_2025_1 PARTITION OF sale_2025 FOR VALUES WITH (MODULUS 2, REMAINDER 1);
CREATE TABLE sale_2026 PARTITION OF sale FOR VALUES FROM ('2026-01-01') TO (MAXVALUE) PARTITION BY LIST (kind);
CREATE TABLE sale_2026_web PARTITION OF sale_2026 FOR VALUES IN ('web');
CREATE TABLE sale_2026_other PARTITION OF sale_2026 DEFAULT;
CREATE INDEX sale_customer ON sale (customer_id);
INSERT INTO sale SELECT g, date '2025-01-01' + g, (ARRAY['web', 'store'])[1 + g % 2], 1 + g % 200, g * 0.25
  FROM generate_series(1, 600) g;
UPDATE sale SET kind = 'web' WHERE id % 7 = 0;

CREATE FUNCTION gross(amount numeric, rate numeric DEFAULT 0.2) RETURNS numeric IMMUTABLE LANGUAGE sql
  RETURN round(amount * (1 + rate), 2);
CREATE FUNCTION spent(who int) RETURNS numeric STABLE LANGUAGE sql
  RETURN (SELECT sum(gross(amount)) FROM sale WHERE customer_id = who);
CREATE FUNCTION first_names(wanted text, n int) RETURNS TABLE (id int, name text) STABLE LANGUAGE sql
BEGIN ATOMIC
  SELECT customer_id, customer.name FROM customer WHERE region = wanted ORDER BY 1 LIMIT n;
END;
CREATE TABLE visit (customer_id int, note text);
CREATE FUNCTION note_visit(who int) RETURNS bigint LANGUAGE sql
BEGIN ATOMIC
  INSERT INTO visit VALUES (who, 'seen');
  SELECT count(*) FROM visit;
END;
CREATE FUNCTION customers() RETURNS bigint STABLE LANGUAGE sql AS 'SELECT count(*) FROM shop.customer';
CREATE INDEX sale_gross ON sale (gross(amount, 0.1));

CREATE VIEW purchase AS SELECT * FROM customer NATURAL JOIN sale;
CREATE VIEW by_region (area, sales, total) AS
  SELECT region AS r, count(*), sum(gross(amount)) FROM purchase GROUP BY r;
CREATE VIEW best_region AS SELECT area, to_jsonb(b) AS doc FROM by_region b ORDER BY total DESC LIMIT 1;
CREATE VIEW european AS SELECT customer_id, name, region FROM customer WHERE region = 'eu' WITH CHECK OPTION;
CREATE MATERIALIZED VIEW totals AS SELECT area, total FROM by_region;

CREATE ROLE clerk;
GRANT USAGE ON SCHEMA shop TO clerk;
GRANT SELECT (customer_id, region), INSERT ON customer TO clerk;
GRANT SELECT ON by_region TO clerk;
ALTER TABLE customer ENABLE ROW LEVEL SECURITY;
CREATE POLICY own_region ON customer TO clerk USING (region = 'eu');
CREATE POLICY only_active ON customer AS RESTRICTIVE FOR SELECT TO clerk USING (active);

CREATE PUBLICATION some_items FOR TABLE item (id, title) WHERE (id > 100) WITH (publish = 'insert, update');
CREATE PUBLICATION sales FOR TABLE sale WITH (publish_via_partition_root = true);
ANALYZE;

ALTER TABLE customer SPLIT AT VALUES (100);
ALTER TABLE item SPLIT AT VALUES (100), (200);
ALTER TABLE sale_2026_web SPLIT AT VALUES (500);
UPDATE item SET title = title || ' sold' WHERE id IN (5, 150, 250);
