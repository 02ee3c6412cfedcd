-- Release 0.4 wrote spellings7.tar.xz from this, on one node. It stored each bpchar as "character",
-- and the name of the setting in this case.
CREATE TABLE codes (
  t text CHECK (t::bpchar <> 'a'),
  listed char(3)[] DEFAULT '{abc}',
  initial text DEFAULT 'xyz'::text::char(1),
  copied text GENERATED ALWAYS AS (t::bpchar) STORED);
CREATE INDEX by_cast ON codes ((t::bpchar));
INSERT INTO codes (t) VALUES ('old');
CREATE SCHEMA "Inner";
CREATE FUNCTION inner_schema() RETURNS text LANGUAGE sql SET "Search_Path" = "Inner", public AS 'SELECT current_schema::text';
CREATE FUNCTION outer_schema() RETURNS text LANGUAGE sql SET search_path = public AS 'SELECT inner_schema()';
