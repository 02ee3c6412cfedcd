"""A schema with operators, casts, range types and text search objects, for the tests that copy schemas."""

CREATE = """
SET client_min_messages = warning;
CREATE EXTENSION IF NOT EXISTS unaccent;
CREATE SCHEMA own;
CREATE TYPE own.level AS ENUM ('low', 'high');
CREATE FUNCTION own.near(a int, b int) RETURNS bool IMMUTABLE RETURN abs(a - b) < 2;
CREATE FUNCTION own.far(a int, b int) RETURNS bool IMMUTABLE RETURN abs(a - b) >= 2;
CREATE FUNCTION own.score(l own.level) RETURNS int IMMUTABLE RETURN length(l::text);
CREATE OPERATOR own.=~= (LEFTARG = int, RIGHTARG = int, FUNCTION = own.near, RESTRICT = eqsel,
    COMMUTATOR = OPERATOR(own.=~=), NEGATOR = OPERATOR(own.!~=));
CREATE OPERATOR own.!~= (LEFTARG = int, RIGHTARG = int, FUNCTION = own.far, NEGATOR = OPERATOR(own.=~=));
CREATE OPERATOR own.# (RIGHTARG = own.level, FUNCTION = own.score);
CREATE CAST (own.level AS int) WITH FUNCTION own.score AS ASSIGNMENT;
CREATE CAST (varchar AS own.level) WITH INOUT AS IMPLICIT;
CREATE TEXT SEARCH DICTIONARY own.stems (TEMPLATE = snowball, LANGUAGE = english);
CREATE TEXT SEARCH CONFIGURATION own.plain (COPY = english);
ALTER TEXT SEARCH CONFIGURATION own.plain ALTER MAPPING FOR word, hword, hword_part WITH unaccent, own.stems;
COMMENT ON OPERATOR own.=~= (int, int) IS 'nearly';
COMMENT ON CAST (own.level AS int) IS 'its score';
COMMENT ON TEXT SEARCH CONFIGURATION own.plain IS 'no accents';
COMMENT ON TEXT SEARCH DICTIONARY own.stems IS 'no stop words';
CREATE TABLE own.note (id int PRIMARY KEY CHECK (id OPERATOR(own.!~=) 10), level own.level, body text,
    words tsvector GENERATED ALWAYS AS (to_tsvector('own.plain', body)) STORED);
CREATE INDEX ON own.note USING gin (to_tsvector('own.plain', body));
CREATE INDEX ON own.note ((level::int));
CREATE POLICY nearby ON own.note USING (id OPERATOR(own.=~=) 1);
CREATE FUNCTION own.skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
CREATE TRIGGER skip BEFORE INSERT ON own.note FOR EACH ROW WHEN (new.id OPERATOR(own.=~=) 20)
    EXECUTE FUNCTION own.skip();
CREATE FUNCTION own.is_small(n int) RETURNS bool RETURN n OPERATOR(own.=~=) 0;
CREATE VIEW own.found AS SELECT id, level::int AS score, OPERATOR(own.#) level AS again FROM own.note
    WHERE to_tsvector('own.plain', body) @@ to_tsquery('own.plain', 'hotel');
INSERT INTO own.note VALUES (1, 'low', 'Les Hôtels'), (2, 'high'::varchar, 'cafés');
CREATE FUNCTION own.gap(a int, b int) RETURNS float8 IMMUTABLE RETURN a - b;
CREATE TYPE own.steps AS RANGE (subtype = int, subtype_diff = own.gap);
CREATE TYPE own.span AS RANGE (subtype = float8, subtype_diff = float8mi);
CREATE TYPE own.words AS RANGE (subtype = varchar, collation = "C", multirange_type_name = own.pages);
CREATE DOMAIN own.book AS own.pages;
CREATE TABLE own.slot (a int, s own.span[], b own.book, EXCLUDE USING gist (own.steps(a, a + 2) WITH &&));
CREATE VIEW own.slots AS SELECT own.steps(a, 9), s, upper(s[1]), b FROM own.slot;
INSERT INTO own.slot VALUES (1, ARRAY[own.span(1, 2.5)], '{[a,c)}');
"""

DROP = "SET client_min_messages = warning; DROP SCHEMA own CASCADE; DROP EXTENSION unaccent;"

QUESTIONS = r"""
INSERT INTO own.note VALUES (21, 'low'::varchar, 'skipped');
SELECT *, own.is_small(id) FROM own.note ORDER BY id;
SELECT * FROM own.found;
SELECT * FROM own.slots;
SELECT rngtypid::regtype::text, rngcollation, rngsubdiff FROM pg_range WHERE rngtypid > 16383 ORDER BY 1;
SELECT oprname, oprcom::regoperator, oprnegate::regoperator, oprrest FROM pg_operator
WHERE oprnamespace = 'own'::regnamespace ORDER BY 1;
\do+ own.*
\dC+ own.level
SET search_path = pg_catalog;  -- Steno always prints the schema of the dictionary unaccent
\dF+ own.*
\dFd+ own.*
"""
