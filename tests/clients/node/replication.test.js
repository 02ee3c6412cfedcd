// pg-logical-replication: run by test_replication.py with the server's address in STENO_URL.
'use strict';

const assert = require('node:assert');
const { test } = require('node:test');
const { Client } = require('pg');
const { LogicalReplicationService, PgoutputPlugin, Wal2JsonPlugin } = require('pg-logical-replication');

const connectionString = process.env.STENO_URL;

// Creates a table with a publication and a slot, changes it, and returns the first `count` messages.
async function stream(name, plugin, count) {
  const db = new Client({ connectionString });
  await db.connect();
  await db.query(`CREATE TABLE ${name} (id int PRIMARY KEY, doc jsonb); CREATE PUBLICATION ${name} FOR TABLE ${name}`);
  await db.query('SELECT pg_create_logical_replication_slot($1, $2)', [name, plugin.name]);
  await db.query(`INSERT INTO ${name} VALUES (1, '{"a": 1}')`);
  await db.end();
  const service = new LogicalReplicationService({ connectionString });
  const messages = [];
  await new Promise((resolve, reject) => {
    service.on('data', (_, message) => { if (messages.push(message) === count) resolve(); });
    service.on('error', reject);
    service.subscribe(plugin, name).catch(reject);
  }).finally(() => service.stop());
  return messages;
}

test('pgoutput', async () => {
  const messages = await stream('one', new PgoutputPlugin({ protoVersion: 1, publicationNames: ['one'] }), 4);
  assert.deepStrictEqual(messages.map((message) => message.tag), ['begin', 'relation', 'insert', 'commit']);
  assert.deepStrictEqual({ ...messages[2].new }, { id: 1, doc: { a: 1 } });
});

test('wal2json', async () => {
  const [message] = await stream('two', new Wal2JsonPlugin({ includeXids: true }), 1);
  assert.deepStrictEqual(message.change[0].columnvalues, [1, '{"a": 1}']);
});
