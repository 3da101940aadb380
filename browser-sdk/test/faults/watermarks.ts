import { type Card, LASTING, type View } from './workload.ts';

const [SHOWN, REMOVED] = [1, 2];

/** The most that one view has shown of all that only grows: counts, fields of lasting cards, and what became of each member. */
export class Watermarks {
  readonly #view: View;
  readonly #byKey: Map<string, Map<string, number>> = new Map();

  constructor(view: View) {
    this.#view = view;
  }

  /** Gives in words what is less than it was. */
  see(key: string, value: unknown): string[] {
    // An own write shows an entry in a selection as the tab knows it, which may be as it was long ago.
    if (this.#view.list !== undefined) return [];
    const marks = this.#byKey.get(key) ?? new Map<string, number>();
    const now = this.#levelsOf(key, value, marks);
    const less = [...marks].filter(([name, level]) => (now.get(name) ?? 0) < level);
    // One step back is told once.
    this.#byKey.set(key, now);
    return less.map(([name, level]) => `${key} ${name}: ${level}, then ${now.get(name) ?? 0}`);
  }

  #levelsOf(key: string, value: unknown, before: ReadonlyMap<string, number>): Map<string, number> {
    switch (this.#view.map) {
      case 'counts':
        return new Map([['sum', (value as number | undefined) ?? 0]]);
      case 'tags':
        return new Map([
          ...Array.from(before.keys(), (member) => [member, REMOVED] as const),
          ...((value as string[] | undefined) ?? []).map((member) => [member, SHOWN] as const),
        ]);
      case 'cards': {
        if (!LASTING.includes(key)) return new Map();
        const fields = Object.entries((value as Card | undefined) ?? {});
        return new Map(fields.filter((it): it is [string, number] => typeof it[1] === 'number'));
      }
    }
  }
}
