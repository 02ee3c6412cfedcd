// Four clients of zero-cache keep a live query open while rows and then the schema change. This
// program is also the application's server, which tells zero-cache what a named query means.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { isDeepStrictEqual } from 'node:util';
import { Zero, createBuilder, createSchema, defineQueries, defineQuery, number, string, table } from '@rocicorp/zero';
import { handleQueryRequest } from '@rocicorp/zero/server';
import pg from 'pg';

const [cacheURL, port, ...urls] = process.argv.slice(2);
const pools = urls.map((connectionString) => new pg.Pool({ connectionString }));
const schemaOf = (columns) =>
  createSchema({ tables: [table('note').columns({ id: number(), ...columns }).primaryKey('id')] });
const allNotes = (schema) => createBuilder(schema).note.orderBy('id', 'asc');

createServer(async (request, response) => {
  const schema = schemaOf({});
  const answer = await handleQueryRequest(() => allNotes(schema), schema, await json(request));
  response.end(JSON.stringify(answer));
}).listen(port, '127.0.0.1');

function watch(userID, columns) {
  const schema = schemaOf(columns);
  const queries = defineQueries({ notes: defineQuery(() => allNotes(schema)) });
  return new Zero({ cacheURL, userID, schema, kvStore: 'mem', logLevel: 'error' }).materialize(queries.notes());
}

async function waitUntilCurrent(views, columns) {
  const { rows } = await pools[0].query({ text: `SELECT ${columns} FROM note ORDER BY id`, rowMode: 'array' });
  const isCurrent = (view) => isDeepStrictEqual(view.data.map((row) => columns.map((name) => row[name])), rows);
  while (!views.every(isCurrent)) await new Promise((resolve) => setTimeout(resolve, 100));
  console.log(`${rows.length} rows of ${columns}`);
}

const views = ['a', 'b', 'c', 'd'].map((user) => watch(user, { body: string() }));
await waitUntilCurrent(views, ['id', 'body']);
await Promise.all(pools.map(async (pool) => {
  for (let n = 0; n < 5; n++) await pool.query('INSERT INTO note (body) VALUES ($1)', [`note ${n}`]);
}));
await pools[1].query('DELETE FROM note WHERE id = 1');
await waitUntilCurrent(views, ['id', 'body']);

await pools[1].query('ALTER TABLE note ADD stars int DEFAULT 3');
await pools[2].query("UPDATE note SET body = 'starred', stars = 5 WHERE id = 2");
await waitUntilCurrent(views, ['id', 'body']);
await waitUntilCurrent([watch('e', { body: string(), stars: number() })], ['id', 'body', 'stars']);
process.exit(0);
