import type { Cell } from './cell.ts';
import { type Base, type FieldsCell, objectOf } from './fields-cell.ts';
import type { Stamp } from './stamp.ts';
import type { Value } from './value.ts';

/** Reads what was left in the bytes of one block, by where it is there. */
export interface Unread {
  cell(at: number): FieldsCell;
  /** What an application sees of that cell. */
  object(at: number): Value;
}

/**
 * A fields cell that is present for good and was found to be well-formed; it stays the bytes it came in until
 * somebody asks for more than that. Most rows of a map that comes in are not looked at soon.
 */
export class UnreadFields implements FieldsCell {
  view: Value | undefined = undefined;
  #cell: FieldsCell | Unread;
  readonly #at: number;

  constructor(unread: Unread, at: number) {
    this.#cell = unread;
    this.#at = at;
  }

  get kind(): 'fields' {
    return 'fields';
  }

  get base(): Base | null {
    return this.read().base;
  }

  get names(): readonly string[] {
    return this.read().names;
  }

  get values(): readonly (Value | undefined)[] {
    return this.read().values;
  }

  get stamps(): readonly Stamp[] | null {
    return this.read().stamps;
  }

  /** What an application sees, and nothing else is kept of it: most rows are only ever shown. */
  object(): Value {
    this.view ??= 'kind' in this.#cell ? objectOf(this.#cell) : this.#cell.object(this.#at);
    return this.view;
  }

  read(): FieldsCell {
    this.#cell = this.peek();
    return this.#cell;
  }

  peek(): FieldsCell {
    return 'kind' in this.#cell ? this.#cell : this.#cell.cell(this.#at);
  }
}

/** The same cell, for a look at all of it that does not make it stay. */
export function peek(cell: Cell): Cell {
  return cell instanceof UnreadFields ? cell.peek() : cell;
}
