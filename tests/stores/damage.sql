-- Release 0.2 wrote damaged.tar.xz from this. Each statement that changes a row twice left its
-- indexes wrong, and the SET DEFAULT left an orphan.
CREATE TABLE sound (id int PRIMARY KEY, v int UNIQUE);
INSERT INTO sound SELECT g, g FROM generate_series(1, 20) g;

CREATE TABLE stale (id int PRIMARY KEY, v int, s text, n int);
CREATE INDEX ON stale (v);
CREATE INDEX ON stale (lower(s)) WHERE v > 0;
INSERT INTO stale SELECT g, g, 'S' || g, 0 FROM generate_series(1, 1200) g;
WITH x AS (UPDATE stale SET n = 1 WHERE id % 100 = 0) UPDATE stale SET v = v + 5000 WHERE id % 100 = 0;
WITH x AS (UPDATE stale SET n = 2 WHERE id = 1) UPDATE stale SET v = 9000, s = 'Other' WHERE id = 1;
WITH x AS (UPDATE stale SET v = 8000 WHERE id = 2) UPDATE stale SET v = 8001 WHERE id = 2;

CREATE TABLE twice (id int PRIMARY KEY, v int UNIQUE, n int);
INSERT INTO twice VALUES (1, 10, 0);
WITH x AS (UPDATE twice SET n = 1) UPDATE twice SET v = 11;
INSERT INTO twice VALUES (2, 10, 0);

CREATE DATABASE shop;
\connect shop
CREATE TABLE parent (id int PRIMARY KEY);
CREATE TABLE child (id int PRIMARY KEY, p int DEFAULT 0 REFERENCES parent ON DELETE SET DEFAULT);
INSERT INTO parent VALUES (0), (1);
INSERT INTO child VALUES (1, 0), (2, 1), (3, NULL);
DELETE FROM parent WHERE id = 0;
