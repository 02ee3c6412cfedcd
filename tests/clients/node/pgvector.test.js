// pgvector's library with node-postgres. Run by test_pgvector.py with the server's address in STENO_URL.
'use strict';

const assert = require('node:assert');
const { test } = require('node:test');
const pg = require('pg');
const { SparseVector } = require('pgvector');
const pgvector = require('pgvector/pg');

test('stores and finds all three types', async (t) => {
  const client = new pg.Client(process.env.STENO_URL);
  await client.connect();
  t.after(() => client.end());
  await client.query('CREATE EXTENSION IF NOT EXISTS vector');
  await pgvector.registerTypes(client);
  await client.query('CREATE TEMPORARY TABLE item (id int, v vector(3), h halfvec(3), s sparsevec(3))');
  await client.query('CREATE INDEX ON item USING hnsw (v vector_cosine_ops)');
  for (const id of [1, 2, 3]) {
    const dense = pgvector.toSql([id, 0, 1]);
    const sparse = pgvector.toSql(new SparseVector([id, 0, 1]));
    await client.query('INSERT INTO item VALUES ($1, $2, $3, $4)', [id, dense, dense, sparse]);
  }
  const { rows } = await client.query('SELECT * FROM item ORDER BY v <=> $1 LIMIT 2', [pgvector.toSql([4, 0, 2])]);
  assert.deepStrictEqual(rows.map((row) => row.id), [2, 3]);
  assert.deepStrictEqual([rows[0].v, rows[0].h, rows[0].s.toArray()], Array(3).fill([2, 0, 1]));
});
