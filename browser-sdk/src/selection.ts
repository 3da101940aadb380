import type { Cell } from './cell.ts';
import { invalidValue } from './error.ts';
import { compareText, utf8Length } from './text.ts';
import { isPlainObject } from './value.ts';

/** The fields that a selection compares, in text order, with what they have to hold. */
export type Wanted = readonly (readonly [field: string, value: string | number | boolean])[];

const FIELDS_MAX = 8;

/** The name under which the entries of a map are read that hold certain values. Throws a `TopGunError` for other values. */
export function selectionName(map: string, where: unknown): string {
  const fields = isPlainObject(where) ? Object.entries(where) : [];
  if (fields.length < 1 || fields.length > FIELDS_MAX || !fields.every(isComparable)) {
    throw invalidValue(`where takes 1 to ${FIELDS_MAX} fields, each a text, boolean or integer`);
  }
  // Not as one object: that would put names first that are numbers.
  const texts = fields
    .sort(([a], [b]) => compareText(a, b))
    .map((field) => field.map((part) => JSON.stringify(part)).join(':'));
  return `${map}?{${texts.join()}}`;
}

function isComparable([name, value]: readonly [string, unknown]): boolean {
  const isValue =
    typeof value === 'string'
      ? utf8Length(value) >= 0
      : typeof value === 'boolean' || Number.isSafeInteger(value);
  return isValue && utf8Length(name) > 0;
}

/** The map that is read under a name. */
export function mapOf(name: string): string {
  return name.split('?', 1)[0] as string;
}

/** What is wanted under a name; `undefined` if it is that of a whole map, or of nothing. */
export function wantedOf(name: string): Wanted | undefined {
  try {
    const map = mapOf(name);
    const where = JSON.parse(name.slice(map.length + 1));
    if (selectionName(map, where) !== name) return undefined;
    return Object.entries(where) as unknown as Wanted;
  } catch {
    return undefined;
  }
}

/** Whether an entry is one of them, however long it lives. */
export function isSelected(cell: Cell, wanted: Wanted): boolean {
  if (cell.kind === 'fields') {
    const { base, names, values } = cell;
    return (
      !!base?.present && wanted.every(([field, value]) => values[names.indexOf(field)] === value)
    );
  }
  const object = cell.kind === 'value' ? cell.value : undefined;
  return isPlainObject(object) && wanted.every(([field, value]) => object[field] === value);
}
