"""A schema with operators, casts and text search objects, for the tests that copy schemas."""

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
"""

DROP = "SET client_min_messages = warning; DROP SCHEMA own CASCADE; DROP EXTENSION unaccent;"

QUESTIONS = r"""
INSERT INTO own.note VALUES (21, 'low'::varchar, 'skipped');
SELECT *, own.is_small(id) FROM own.note ORDER BY id;
SELECT * FROM own.found;
SELECT oprname, oprcom::regoperator, oprnegate::regoperator, oprrest FROM pg_operator
WHERE oprnamespace = 'own'::regnamespace ORDER BY 1;
\do+ own.*
\dC+ own.*
SET search_path = pg_catalog;  -- Steno always prints the schema of the dictionary unaccent
\dF+ own.*
\dFd+ own.*
"""
