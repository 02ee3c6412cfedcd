// Each URL gets a pg-boss that sends jobs and works on them. Prints how often each job was done.
import { PgBoss } from 'pg-boss';

const [count, ...urls] = process.argv.slice(2);
const done = [];
const errors = [];
const bosses = urls.map((url) => new PgBoss(url).on('error', (error) => errors.push(error.message)));
for (const boss of bosses) await boss.start();
await bosses[0].createQueue('mail');
for (const boss of bosses) {
  await boss.work('mail', { batchSize: 5, pollingIntervalSeconds: 0.5 }, async (jobs) => {
    for (const job of jobs) done.push(job.data.n);
  });
}
await Promise.all(bosses.map(async (boss, first) => {
  for (let n = first; n < count; n += bosses.length) await boss.send('mail', { n });
}));
// Adds a partition beside the workers.
await bosses[1].createQueue('reports', { partition: true });
while (done.length < count) await new Promise((resolve) => setTimeout(resolve, 100));
for (const boss of bosses) await boss.stop();
console.log(JSON.stringify({ done, errors }));
