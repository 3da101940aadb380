// The rows as Zero knows them, for its server and its client.
import {
  createBuilder,
  createSchema,
  defineMutator,
  defineMutators,
  defineQueries,
  defineQuery,
  number,
  string,
  table,
} from '@rocicorp/zero';

const rows = table('rows')
  .columns({ id: string(), name: string(), count: number(), text: string() })
  .primaryKey('id');

export const schema = createSchema({ tables: [rows] });
export const queries = defineQueries({ all: defineQuery(() => createBuilder(schema).rows) });
export const mutators = defineMutators({
  put: defineMutator(async ({ tx, args }) => {
    for (const [id, text] of args) await tx.mutate.rows.upsert({ id, name: '', count: 0, text });
  }),
});

export const DATABASE = 'postgres://postgres@127.0.0.1:5432/postgres';
