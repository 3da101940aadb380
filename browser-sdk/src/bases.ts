import { isTouch } from './delta.ts';
import type { FieldsCell } from './fields-cell.ts';
import type { PendingOp } from './outbox.ts';

/**
 * Whole objects that are on their way. An update may overtake its object, behind a back-off or a reload or from another tab; who has
 * rights to single entries only is refused it then, as nothing tells whose entry it is. So may a touch, which is refused to everybody.
 */
export class Bases {
  readonly #last: Map<string, PendingOp> = new Map();

  #searches = 0;

  /** While stored writes are looked for any object may be among them. */
  async search(pass: () => Promise<void>): Promise<void> {
    this.#searches++;
    await pass().finally(() => this.#searches--);
  }

  add(op: PendingOp): void {
    if (op.cell.kind === 'fields' && !needsObject(op.cell)) this.#last.set(entryOf(op), op);
  }

  remove(op: PendingOp): void {
    if (this.#last.size > 0 && this.#last.get(entryOf(op)) === op) this.#last.delete(entryOf(op));
  }

  /** Whether an operation updates or touches an object that the server is not known to have. */
  precede(op: PendingOp): boolean {
    if (op.cell.kind !== 'fields' || !needsObject(op.cell)) return false;
    const base = this.#last.get(entryOf(op));
    return this.#searches > 0 || (!!base && base.state !== 'accepted');
  }
}

function needsObject(delta: FieldsCell): boolean {
  return !delta.base || isTouch(delta);
}

export function entryOf({ map, key }: PendingOp): string {
  return `${map} ${key}`;
}
