// PostgreSQL, from beside this Node, with rows, and Zero's server on it: server.mjs COUNT READY. Makes the file READY when clients may come.
// For a namespace of its own for the network, as that listens everywhere, and for processes, which end with this one.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { dirname, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { mustGetMutator, mustGetQuery } from '@rocicorp/zero';
import { handleMutateRequest, handleQueryRequest } from '@rocicorp/zero/server';
import { zeroPostgresJS } from '@rocicorp/zero/server/adapters/postgresjs';
import postgres from 'postgres';
import { rows } from '../clients/rows.mjs';
import { DATABASE, mutators, queries, schema } from './rows.mjs';

const ROWS_AT_ONCE = 10_000;
const WRITERS = 64;
const [count, ready] = process.argv.slice(2);

const directory = mkdtempSync(resolve('zero-')); // on the disk that all others have
const children = [];
process.on('exit', () => {
  for (const child of children) process.kill(-child.pid, 'SIGKILL'); // with its children
  rmSync(directory, { recursive: true, force: true, maxRetries: 20 });
});
for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => process.exit(1));

await startPostgres();
await fill(Number(count));
await answer(4850);
await startZero(4848, 'http://127.0.0.1:4850');
writeFileSync(ready, '');

function start(command, args, env = {}) {
  const child = spawn(command, args, {
    stdio: 'inherit',
    env: { ...process.env, ...env },
    detached: true,
  });
  child.on('exit', (code) => {
    console.error(`${command} ended with ${code}`);
    children.splice(children.indexOf(child), 1);
    process.exit(1);
  });
  children.push(child);
}

async function startPostgres() {
  // It refuses to run as root, so it sees itself as nobody, who still owns root's files.
  const program = (name) => ['--user', '--map-user=65534', join(dirname(process.execPath), name)];
  const data = join(directory, 'postgres');
  const init = [...program('initdb'), '-U', 'postgres', '-A', 'trust', '-D', data];
  if (spawnSync('unshare', init, { stdio: 'inherit' }).status !== 0) throw new Error('initdb');
  const settings = ['wal_level=logical', 'listen_addresses=127.0.0.1', 'max_connections=200'];
  const flags = settings.flatMap((setting) => ['-c', setting]);
  start('unshare', [...program('postgres'), '-D', data, '-k', '', ...flags]);
}

async function fill(count) {
  const sql = postgres(DATABASE, { onnotice: () => {} });
  await until(() => sql`SELECT 1`);
  await sql`CREATE TABLE rows (id text PRIMARY KEY, name text NOT NULL, count int NOT NULL, text text NOT NULL)`;
  const all = [...rows(count)];
  for (let i = 0; i < count; i += ROWS_AT_ONCE) {
    const json = JSON.stringify(all.slice(i, i + ROWS_AT_ONCE));
    await sql`INSERT INTO rows SELECT * FROM json_populate_recordset(null::rows, ${json}::text::json)`;
  }
  await sql.end();
}

/** The backend that an application of Zero has: it knows queries and mutators by their names. */
async function answer(port) {
  const dbProvider = zeroPostgresJS(schema, postgres(DATABASE, { max: WRITERS }));
  const query = (name, args) => mustGetQuery(queries, name).fn({ args });
  const mutate = (transact) =>
    transact((tx, name, args) => mustGetMutator(mutators, name).fn({ tx, args }));
  const server = createServer(async (incoming, response) => {
    const url = `http://127.0.0.1:${port}${incoming.url}`;
    const request = new Request(url, { method: 'POST', body: await new Response(incoming).text() });
    const asked = { request, userID: null, logLevel: 'error' };
    const result = await (incoming.url.startsWith('/mutate')
      ? handleMutateRequest({ ...asked, handler: mutate, dbProvider })
      : handleQueryRequest({ ...asked, handler: query, schema }));
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify(result));
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
}

async function startZero(port, backend) {
  const cli = fileURLToPath(import.meta.resolve('@rocicorp/zero')).replace(/zero\.js$/, 'cli.js');
  start(process.execPath, [cli], {
    ZERO_UPSTREAM_DB: DATABASE,
    ZERO_QUERY_URL: `${backend}/query`,
    ZERO_MUTATE_URL: `${backend}/mutate`,
    ZERO_REPLICA_FILE: join(directory, 'replica'),
    ZERO_PORT: `${port}`,
    ZERO_ADMIN_PASSWORD: 'bench',
    ZERO_NUM_SYNC_WORKERS: '1',
    ZERO_ENABLE_TELEMETRY: 'false',
    ZERO_LOG_LEVEL: 'error',
  });
  await until(() => fetch(`http://127.0.0.1:${port}/`));
}

/** A server takes a while to listen. */
async function until(answers) {
  for (let tries = 300; ; tries--) {
    try {
      return await answers();
    } catch (error) {
      if (tries === 0) throw error;
      await sleep(200);
    }
  }
}
