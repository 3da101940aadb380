// Clients of Zero that write what they are told, in lines of JSON: writers.mjs URL
// [WRITER, [[KEY, VALUE]...]] is one mutation, answered by WRITER once the server has it. null is answered by all that PostgreSQL has, by key.
import { createInterface } from 'node:readline';
import { Zero } from '@rocicorp/zero';
import postgres from 'postgres';
import { DATABASE, mutators, schema } from './rows.mjs';

const [cacheURL] = process.argv.slice(2);
const writers = [];

for await (const line of createInterface({ input: process.stdin })) {
  const order = JSON.parse(line);
  (order === null ? stored() : write(...order)).then((it) => console.log(JSON.stringify(it)));
}
process.exit(0);

async function write(writer, puts) {
  writers[writer] ??= new Zero({
    cacheURL,
    schema,
    mutators,
    userID: null,
    storageKey: `${writer}`,
    kvStore: 'mem',
    logLevel: 'error',
  });
  const result = await writers[writer].mutate(mutators.put(puts)).server;
  if (result.type !== 'success') throw new Error(JSON.stringify(result));
  return writer;
}

async function stored() {
  return Object.fromEntries(await postgres(DATABASE)`SELECT id, text FROM rows`.values());
}
