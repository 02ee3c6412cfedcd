-- Bulk changes, index builds and searches for bench/peers/train. An empty line ends a transaction.
CREATE EXTENSION vector;
CREATE EXTENSION pg_trgm;
CREATE TABLE documents (id int PRIMARY KEY, title text, fields jsonb, words tsvector, embedding vector(128));

INSERT INTO documents
  SELECT i, md5(i::text), jsonb_build_object('group', i % 100), to_tsvector('reports of group ' || i % 100),
         ARRAY(SELECT sin(i * d) FROM generate_series(1, 128) d)
  FROM generate_series(1, 5000) i;

CREATE UNIQUE INDEX ON documents (title);

CREATE INDEX ON documents USING gin (fields);

CREATE INDEX ON documents USING gin (words);

CREATE INDEX ON documents USING gin (title gin_trgm_ops);

CREATE INDEX ON documents USING hnsw (embedding vector_cosine_ops);

ANALYZE documents;

DO $$
DECLARE
  d documents;
BEGIN
  FOR d IN SELECT * FROM documents LIMIT 100 LOOP
    PERFORM id FROM documents WHERE fields @> d.fields;
    PERFORM id FROM documents WHERE words @@ to_tsquery((d.id % 100)::text);
    PERFORM id FROM documents WHERE title LIKE '%' || left(d.title, 6) || '%';
    PERFORM id FROM documents ORDER BY embedding <=> d.embedding LIMIT 10;
  END LOOP;
END $$;

SELECT min(a.embedding <-> b.embedding), min(a.embedding <#> b.embedding), min(a.embedding <=> b.embedding)
  FROM documents a, documents b WHERE a.id <= 20;

SELECT max(rank) FROM (SELECT rank() OVER (PARTITION BY bid ORDER BY -aid) FROM pgbench_accounts) ranked;

UPDATE pgbench_accounts SET abalance = 1 WHERE aid % 10 = 0;

DELETE FROM documents WHERE id % 4 = 0;
