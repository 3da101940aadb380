import type { Cell } from '../../src/cell.ts';
import { fieldsCell, stampOfField } from '../../src/fields-cell.ts';
import { FOREVER } from '../../src/life.ts';
import { isSelected, type Wanted } from '../../src/selection.ts';
import { valueCell } from '../../src/value-cell.ts';

/* A server's side of selections by the field `list`: docs/PROTOCOL.md, "Selections". */

/** What a selection is told of a write, if anything. */
export function changeFor(
  wanted: Wanted,
  before: Cell | undefined,
  delta: Cell,
  after: Cell,
): Cell | undefined {
  const was = before !== undefined && isSelected(before, wanted);
  if (isSelected(after, wanted)) return was ? delta : after;
  return was ? farewell(after) : undefined;
}

/** What shows that an entry is no longer selected, and nothing else of it. */
function farewell(cell: Cell): Cell {
  if (cell.kind === 'value') return valueCell(cell, undefined, FOREVER);
  if (cell.kind !== 'fields') return cell;
  const stamp = cell.stamps?.[cell.names.indexOf('list')];
  return stamp
    ? fieldsCell(cell.base, ['list'], [undefined], [stamp])
    : fieldsCell(cell.base, [], [], null);
}

/** Whether an entry lacks something of a write that was merged into it. */
export function isOverruled(write: Cell, entry: Cell): boolean {
  if (write.kind !== 'fields' || entry.kind !== 'fields') return write !== entry;
  const isRemovedByAnother =
    !entry.base?.present && entry.base?.stamp.writer !== write.stamps?.[0]?.writer;
  if (write.base ? write.base !== entry.base : isRemovedByAnother) return true;
  return write.names.some(
    (name, i) =>
      !entry.names.includes(name) ||
      stampOfField(entry, entry.names.indexOf(name)) !== stampOfField(write, i),
  );
}
