// Each URL gets a graphile-worker that adds jobs and works on them. Prints how often each job was done.
import { Logger, run, runMigrations } from 'graphile-worker';

const [count, ...urls] = process.argv.slice(2);
const done = [];
const errors = [];
const logger = new Logger(() => (level, message) => level === 'error' && errors.push(message));
await runMigrations({ connectionString: urls[0], logger });
const taskList = { mail: async ({ n }) => { done.push(n); } };
const runners = await Promise.all(
  urls.map((url) => run({ connectionString: url, concurrency: 2, logger, taskList })));
await Promise.all(runners.map(async (runner, first) => {
  for (let n = first; n < count; n += runners.length) await runner.addJob('mail', { n });
}));
while (done.length < count) await new Promise((resolve) => setTimeout(resolve, 100));
for (const runner of runners) await runner.stop();
console.log(JSON.stringify({ done, errors }));
