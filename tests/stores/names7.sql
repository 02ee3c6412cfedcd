-- Release 0.5 wrote names7.tar.xz: it ran this on the store of format5.tar.xz, took a backup, and was
-- killed before it had looked for empty GIN indexes. The archive has the store and the backup.
DROP TABLE account, kinds, nokey, pair, big;
CREATE TABLE tagged (id int PRIMARY KEY, tags int[]);
CREATE INDEX tagged_tags ON tagged USING gin (tags);
INSERT INTO tagged SELECT g, ARRAY[g % 100, 100 + g % 7] FROM generate_series(1, 500) g;

ALTER SYSTEM SET steno.format = 6;
CREATE TYPE only_named AS ENUM ('a');
CREATE SEQUENCE only_called;
CREATE TABLE checked (x text CHECK ('a'::only_named::text <> x), n int CHECK (n < nextval('only_called')));

-- These names are older than the built-in objects of format 7.
CREATE DATABASE old;
\connect old
CREATE ROLE maker;
CREATE ROLE other;
GRANT CREATE ON SCHEMA public TO maker, other;
SET ROLE maker;
CREATE FUNCTION to_bin(date) RETURNS text LANGUAGE sql AS $$SELECT 'own'$$;
CREATE FUNCTION to_oct(date) RETURNS text LANGUAGE sql AS $$SELECT 'own'$$;
CREATE FUNCTION renamed(bigint) RETURNS text LANGUAGE sql AS $$SELECT 'own'$$;
CREATE DOMAIN circle AS text;
CREATE DOMAIN moved AS text;
SET ROLE other;
CREATE FUNCTION to_bin(int) RETURNS text LANGUAGE sql AS $$SELECT 'own'$$;
RESET ROLE;

-- These are not.
ALTER SYSTEM SET steno.format = 7;
SET ROLE other;
CREATE FUNCTION to_oct(int) RETURNS text LANGUAGE sql AS $$SELECT 'own'$$;
SET ROLE maker;
CREATE DOMAIN money AS text;
