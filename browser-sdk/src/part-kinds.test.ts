import { describe, expect, it } from 'vitest';
import { type Card, MILK, set, stampAt } from '../test/support/cards.ts';
import { connect, live, peer } from '../test/support/clients.ts';
import { until } from '../test/support/until.ts';
import type { LiveMap } from './api.ts';
import { type Cell, viewOf } from './cell.ts';
import { fieldsCell } from './fields-cell.ts';
import { FOREVER } from './life.ts';
import { valueCell } from './value-cell.ts';

const DOING = { ...MILK, list: 'doing' };

/** The card leaves `todo` as an object, and is a value in `doing` later. */
async function board(): Promise<{ todo: LiveMap<Card & { note?: string }>; doing: LiveMap<Card> }> {
  const client = await live(connect());
  const todo = client.getMap<Card & { note?: string }>('cards', { where: { list: 'todo' } });
  const doing = client.getMap<Card>('cards', { where: { list: 'doing' } });
  await Promise.all([todo.synced, doing.synced]);
  peer.change(1, { map: todo.name, key: 'a', cell: set(1, MILK) });
  await until('the card is there', () => todo.has('a'));
  const base = { stamp: stampAt(1), present: true, life: FOREVER };
  const farewell = fieldsCell(base, ['list'], [undefined], [stampAt(2)]);
  peer.change(2, { map: todo.name, key: 'a', cell: farewell });
  peer.change(3, { map: doing.name, key: 'a', cell: valueCell(stampAt(3), DOING, FOREVER) });
  await until('it has moved', () => doing.has('a') && !todo.has('a'));
  return { todo, doing };
}

function lastSent(): unknown {
  return viewOf(peer.operations.at(-1)?.cell as Cell, 0);
}

describe('a key that has left a selection as an object and is a value now', () => {
  it('is shown where it is moved back to', async () => {
    const { todo, doing } = await board();
    doing.update('a', { list: 'todo' });
    expect([todo.get('a'), doing.get('a')]).toEqual([MILK, undefined]);
  });

  it('keeps an acknowledged update under the next', async () => {
    const { todo, doing } = await board();
    expect((await doing.update('a', { text: 'oat' }).server).ok).toBe(true);
    await todo.update('a', { note: 'cold' }).server;
    expect(lastSent()).toEqual({ list: 'doing', text: 'oat', note: 'cold' });
  });

  it('is not brought back by an update behind its delete', async () => {
    const { todo, doing } = await board();
    await doing.delete('a').server;
    await todo.update('a', { note: 'cold' }).server;
    expect(lastSent()).toBeUndefined();
  });
});
