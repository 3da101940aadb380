import type { Cell } from './cell.ts';

/** What a map's keys hold. */
export type MapKind = 'map' | 'or-map' | 'counters';

export const MAP_KINDS: { readonly [K in Cell['kind']]: MapKind } = {
  value: 'map',
  fields: 'map',
  or: 'or-map',
  counter: 'counters',
};
