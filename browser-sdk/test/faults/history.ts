import { isDeepStrictEqual } from 'node:util';
import type { Sight } from './fixture.ts';
import { type Card, type Entries, LASTING, nameOf, type Op, type View } from './workload.ts';

/** What is counted by a tab that does not wait until it is kept. Below it a sum is exact. */
export const DOUBTFUL = 1_000_000;

/** All maps, as a client has them that had nothing. */
export type Grid = Readonly<Record<View['map'], Entries>>;

/** Some writes, as far as they tell what must come out without any merge. */
class Written {
  size = 0;
  /** By key and field, of lasting cards. */
  readonly fields: Map<string, number> = new Map();
  /** By key and member. */
  readonly added: Set<string> = new Set();
  readonly removed: Set<string> = new Set();
  readonly sums: Map<string, number> = new Map();

  note(op: Op): void {
    this.size++;
    if (op.type === 'count') this.sums.set(op.key, (this.sums.get(op.key) ?? 0) + op.by);
    if (op.type === 'add') this.added.add(`${op.key} ${op.member}`);
    if (op.type === 'remove') this.removed.add(`${op.key} ${op.member}`);
    if (op.type !== 'update' || !LASTING.includes(op.key)) return;
    for (const [field, value] of Object.entries(op.card)) {
      if (typeof value === 'number') this.fields.set(`${op.key} ${field}`, value);
    }
  }
}

/** What was written, and of that what the browsers have said that they keep. */
export class History {
  /** Each write, before a tab is asked to make it. */
  readonly asked: Written = new Written();
  /** Each whose `local` was told. */
  readonly kept: Written = new Written();

  /** What the grid lacks of the writes that were kept, and what it has beyond those that were asked for. */
  judge({ cards, tags, counts }: Grid): string[] {
    return [...this.#judgeCards(cards), ...this.#judgeTags(tags), ...this.#judgeCounts(counts)];
  }

  *#judgeCards(cards: Entries): Iterable<string> {
    for (const [name, most] of this.asked.fields) {
      const [key = '', field = ''] = name.split(' ');
      const found = Number((cards[key] as Card | undefined)?.[field] ?? 0);
      const least = this.kept.fields.get(name) ?? 0;
      if (found < least) yield `lost: ${name} is ${found}, not ${least}`;
      if (found > most) yield `invented: ${name} is ${found}, not ${most}`;
    }
  }

  /** Those of some members that are not in their sets, though nobody was asked to remove them. */
  lacking(members: Iterable<string>, tags: Entries): string[] {
    const found = membersOf(tags);
    return [...members].filter((name) => !found.has(name) && !this.asked.removed.has(name));
  }

  *#judgeTags(tags: Entries): Iterable<string> {
    for (const name of this.lacking(this.kept.added, tags)) yield `lost: ${name}`;
    for (const name of membersOf(tags)) {
      if (this.kept.removed.has(name)) yield `lost: the removal of ${name}`;
      if (!this.asked.added.has(name)) yield `invented: ${name}`;
    }
  }

  *#judgeCounts(counts: Entries): Iterable<string> {
    for (const [key, most] of this.asked.sums) {
      const found = Number(counts[key] ?? 0);
      const kept = this.kept.sums.get(key) ?? 0;
      if (found % DOUBTFUL !== kept || found > most) {
        yield `total: ${key} is ${found}, with ${kept} kept of ${most}`;
      }
    }
  }
}

/** By key and member. */
function membersOf(tags: Entries): Set<string> {
  return new Set(
    Object.entries(tags).flatMap(([key, all]) => (all as string[]).map((it) => `${key} ${it}`)),
  );
}

/** In what a tab differs from the grid, by what it can read or by what it was told. */
export function* differences({ isAtRest, views }: Sight, grid: Grid): Iterable<string> {
  if (!isAtRest) yield 'stuck: not synced, or writes wait';
  for (const { view, entries, told, size } of views) {
    const wanted = Object.entries(grid[view.map]).filter(
      ([, card]) => view.list === undefined || (card as Card).list === view.list,
    );
    const expected: Entries = Object.fromEntries(wanted);
    if (size !== wanted.length) yield `size: ${nameOf(view)} has ${size}, not ${wanted.length}`;
    for (const [how, shown] of Object.entries({ reads: entries, 'was told': told })) {
      for (const key of Object.keys({ ...expected, ...shown })) {
        if (isDeepStrictEqual(shown[key], expected[key])) continue;
        const [is, should] = [shown[key], expected[key]].map((it) => JSON.stringify(it));
        yield `unequal: ${nameOf(view)} ${how} ${key} as ${is}, not ${should}`;
      }
    }
  }
}
