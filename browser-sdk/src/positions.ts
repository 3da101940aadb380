import type { PositionGroup } from './message.ts';
import type { Replica } from './replica.ts';
import type { Position } from './store.ts';

/** Of no store: whoever is asked from there answers by digests. */
const NOWHERE: Position = { storeId: '0000000000000000', incarnation: 0, seq: 0 };

/** Where a replica stands, for a server. Who held cells and asked from none would keep those that were removed and forgotten meanwhile. */
export function positionsOf(replica: Replica): readonly PositionGroup[] | null {
  const groups: Map<string, PositionGroup & { readonly seqs: number[] }> = new Map();
  replica.slices.forEach((slice, partition) => {
    if (!slice.position && slice.cells.size === 0) return;
    const { storeId, incarnation, seq } = slice.position ?? NOWHERE;
    const name = `${storeId} ${incarnation}`;
    const group = groups.get(name) ?? { storeId, incarnation, seqs: [] };
    groups.set(name, group);
    group.seqs.push(partition, seq);
  });
  return groups.size === 0 ? null : [...groups.values()];
}
