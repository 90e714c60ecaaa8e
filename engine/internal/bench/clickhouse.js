// Runs the jobs of clickhouse.go in chdb. Each line of the input is a job as JSON, and each line of
// the output its sample. Times are in nanoseconds. The argument is the directory of the database.
const { Session } = require('chdb');
const { createInterface } = require('node:readline');
const { setTimeout: sleep } = require('node:timers/promises');

function usedCPU() {
  const { user, system } = process.cpuUsage();
  return 1000 * (user + system);
}

async function run(session, job) {
  const before = usedCPU();
  const start = process.hrtime.bigint();
  let result;
  for (const sql of job.SQL) {
    result = session.query(sql, job.Answer ? 'JSONCompactStrings' : 'Null');
  }
  const took = Number(process.hrtime.bigint() - start);
  for (let busy = job.Idle > 0; busy; ) {
    await sleep(job.Idle / 1e6);
    busy = Number(session.query('SELECT count() FROM system.merges')) > 0;
  }
  const { meta, data } = job.Answer ? JSON.parse(result) : {};
  return { took, cpu: usedCPU() - before, meta, data };
}

async function serve() {
  const session = new Session(process.argv[1]);
  for await (const line of createInterface({ input: process.stdin })) {
    const sample = await run(session, JSON.parse(line)).catch(e => ({ error: String(e) }));
    console.log(JSON.stringify(sample));
  }
  session.close();
}

serve();
