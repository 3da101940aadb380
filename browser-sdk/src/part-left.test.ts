import { beforeEach, describe, expect, it, vi } from 'vitest';
import { DONE, MILK, set, stampAt, update } from '../test/support/cards.ts';
import { haltElapsed } from '../test/support/elapsed.ts';
import type { Cell } from './cell.ts';
import { setDelta, touchDelta } from './delta.ts';
import { TopGunError } from './error.ts';
import { join } from './join.ts';
import { FOREVER } from './life.ts';
import { DEFAULT_LIMITS } from './limits.ts';
import { partitionOf } from './partition.ts';
import { Replica } from './replica.ts';
import { valueCell } from './value-cell.ts';

const newTodo = (): Replica => new Replica('cards?{"list":"todo"}', 'map', () => 50, vi.fn());

const dirtyOf = ({ dirty }: Replica): number[] => dirty.flatMap((is, at) => (is ? [at] : []));

describe('what has left a selection', () => {
  /** Some cells of the entry came before the frontier at 3, and some behind it. */
  function told(before: readonly Cell[], ...behind: Cell[]): Replica {
    const replica = newTodo();
    for (const cell of before) replica.confirm(partitionOf('a'), 'a', cell);
    replica.prune(partitionOf('a'), 3);
    for (const cell of behind) replica.confirm(partitionOf('a'), 'a', cell);
    return replica;
  }
  const [old, leaves, bare] = [set(1, MILK), update(4, { list: 'done' }), { list: 'todo' }];

  it('is forgotten once the frontier has passed it', () => {
    // Of a kind that would win over what is there later.
    expect(told([valueCell(stampAt(2), DONE, FOREVER)], set(4, MILK)).get('a')).toEqual(MILK);
  });

  it('comes back without a field whose removal is forgotten', () => {
    const back = join(set(1, bare), update(5, bare));
    expect(told([old, leaves], back).get('a')).toEqual(bare);
    expect(told([old], leaves, back).get('a')).toEqual(bare);
  });

  it('is brought back by an own write, however old it is, and by no earlier chunk', () => {
    const replica = told([old, leaves], old);
    expect(replica.get('a')).toBeUndefined();
    replica.addPending('a', { cell: update(5, bare) });
    expect(replica.get('a')).toEqual(MILK);
  });
});

it('a selection is saved with its position again once the server has had the time to tell', () => {
  const pass = haltElapsed();
  const replica = newTodo();
  const [own, other] = [partitionOf('own'), partitionOf('other')];
  const position = { storeId: '00000000000000a1', incarnation: 1, seq: 1 };
  for (const slice of replica.slices) slice.position = position;
  replica.setStatus('synced');
  replica.take('own', set(1, MILK));
  replica.take('other', set(1, DONE));
  expect([own, other].map((it) => replica.kept(it).position)).toEqual([null, position]);
  for (const partition of [own, other]) replica.dirty[partition] = false;
  pass(60_000);
  replica.expire();
  expect(dirtyOf(replica)).toEqual([own]);
  expect(replica.kept(own).position).toBe(position);
});

it('a selection that is refused does not keep what is written to its map', () => {
  const pass = haltElapsed();
  const replica = newTodo();
  replica.setStatus('local', new TopGunError('TOO_MANY', ''));
  replica.take('own', set(1, MILK));
  pass(60_000);
  replica.expire();
  expect(replica.get('own')).toBeUndefined();
});

describe('a selection beside another', () => {
  const partition = partitionOf('a');
  let doing: Replica;
  let done: Replica;

  beforeEach(() => {
    const open = (list: string): Replica =>
      new Replica(
        `cards?{"list":"${list}"}`,
        'map',
        () => 50,
        vi.fn(),
        () => [doing, done],
      );
    [doing, done] = [open('doing'), open('done')];
  });

  function take(cell: Cell): void {
    for (const replica of [doing, done]) replica.take('a', cell);
  }

  it('is saved without an own move once that has lost', () => {
    const keptKeys = (): string[] => Array.from(doing.kept(partition).cells, ([key]) => key);
    take(set(1, { ...MILK, list: 'doing' }));
    expect(keptKeys()).toEqual(['a']);
    doing.dirty[partition] = false;
    done.confirm(partition, 'a', set(2, DONE));
    expect([dirtyOf(doing), keptKeys()]).toEqual([[partition], []]);
  });

  it('rewrites a value as the other one has it, not as this client has written it before', () => {
    const mine = valueCell(stampAt(1), DONE, FOREVER);
    const theirs = valueCell(stampAt(2), { ...DONE, text: 'theirs' }, FOREVER);
    take(mine);
    for (const cell of [mine, theirs]) done.confirm(partition, 'a', cell);
    expect(doing.cell('a')).toEqual(theirs);
  });

  it('takes no confirmed touch for the object, which has gone since', () => {
    const life = { expiresMs: 0, idleMs: 1_000, touchedMs: 1 };
    take(touchDelta(setDelta(DONE, stampAt(1), life, DEFAULT_LIMITS), 2) as Cell);
    doing.addPending('a', { cell: update(3, { list: 'doing' }) });
    expect(doing.get('a')).toBeUndefined();
  });
});
