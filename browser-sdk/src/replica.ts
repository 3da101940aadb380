import type { ChangeBatch, MapStatus } from './api.ts';
import { type Cell, isSame, isSameView, isVisible, lifeOf, prune, viewOf } from './cell.ts';
import type { CellTable } from './cell-table.ts';
import { Deferred } from './deferred.ts';
import type { PendingDelta } from './delta.ts';
import type { TopGunError } from './error.ts';
import { Expiries } from './expiries.ts';
import { join, overlay, touchesNothing } from './join.ts';
import { endMsOf } from './life.ts';
import { Listeners } from './listeners.ts';
import { MAP_KINDS, type MapKind } from './map-kind.ts';
import { Part } from './part.ts';
import { PARTITIONS, partitionOf } from './partition.ts';
import { mapOf, wantedOf } from './selection.ts';
import { Slice } from './slice.ts';
import { UnreadFields } from './unread-fields.ts';
import { Untold } from './untold.ts';
import type { Value } from './value.ts';

/**
 * The local replica of one map: confirmed cells, and over them what is still in the outbox. An application sees `merge(confirmed,
 * pending…)`, so a rejected write rolls back by leaving. A selection has the cells that are selected, and shows what is so when merged.
 */
export class Replica {
  readonly name: string;
  /** To which its writes go: its name, but for a selection. */
  readonly map: string;
  readonly kind: MapKind;
  /** Of the map, if this is a selection. */
  readonly part: Part | undefined;
  readonly slices: readonly Slice[] = Array.from({ length: PARTITIONS }, () => new Slice());
  /** By partition, whether it has cells that are not saved. Each merge sets it, and a `Set` would make that a tenth slower. */
  readonly dirty: boolean[] = [];
  /** What this page has added last to each counter, unless it was refused. A cell may have less of its share. */
  readonly counted: Map<string, PendingDelta> = new Map();
  readonly expiries: Expiries = new Expiries();
  readonly nowMs: () => number;
  readonly loaded: Deferred = new Deferred();
  /** For the application: a tick later, and so behind the writes that have waited. */
  readonly ready: Promise<void> = this.loaded.promise.then();
  readonly listeners: Listeners<ChangeBatch<Value>> = new Listeners();
  synced: Deferred = new Deferred();
  status: MapStatus = 'loading';
  error: TopGunError | undefined;
  size = 0;
  /** Changes wait at the server. */
  lags = false;
  /** Its SUBSCRIBE has gone on this connection, and is not refused. */
  isAsked = false;

  readonly #onTouched: (replica: Replica) => void;
  readonly #pending: Map<string, Set<PendingDelta>> = new Map();
  /** What the server has taken for a selection. */
  readonly #untold: Untold = new Untold();
  /** The merged cells of the keys with pending deltas, or taken ones. */
  readonly #merged: Map<string, Cell> = new Map();
  /** Told at once of what this browser writes, by its key, where that changes what the application sees. */
  readonly written: Listeners<string> = new Listeners();
  readonly #changed: Set<string> = new Set();
  #statusChanged = false;

  constructor(
    name: string,
    kind: MapKind,
    now: () => number,
    onTouched: (replica: Replica) => void,
    siblings: () => Iterable<Replica> = () => [this],
  ) {
    this.name = name;
    this.map = mapOf(name);
    const wanted = wantedOf(name);
    this.part = wanted && new Part(wanted, siblings);
    this.kind = kind;
    this.nowMs = now;
    this.#onTouched = onTouched;
  }

  /** Whether the server has more to tell; of one that it has refused it tells nothing. */
  isBehind(): boolean {
    return this.status !== 'synced' && !this.error;
  }

  /** The cell as this client sees it, pending writes included. Of a selection also one that is not selected, if it is known. */
  cell(key: string): Cell | undefined {
    const cell = this.#cellIn(partitionOf(key), key);
    const known = this.part?.known(partitionOf(key), key); // which may have changed since, unheard of here
    const all = known ? overlay(cell, known) : cell;
    const lost = this.#untold.overruled(key); // shown or not: all before it is older still
    return all && lost && isVisible(all, 0) ? overlay(all, lost) : all;
  }

  get(key: string): Value | undefined {
    return this.#view(this.#cellIn(partitionOf(key), key));
  }

  /** Whether something that this client wrote there is not confirmed. */
  isPending(key: string): boolean {
    for (const delta of this.#pending.get(key) ?? []) if (delta.id && !delta.isQuiet) return true;
    return false;
  }

  *entries(): IterableIterator<[string, Value]> {
    const rest = new Set(this.#merged.keys()); // they may be confirmed while the caller waits
    for (const slice of this.slices) {
      for (const [key, confirmed] of slice.cells) {
        rest.delete(key);
        const value = this.#view(this.#merged.get(key) ?? confirmed);
        if (value !== undefined) yield [key, value];
      }
    }
    for (const key of rest) {
      const value = this.get(key);
      if (value !== undefined) yield [key, value];
    }
  }

  setStatus(status: MapStatus, error?: TopGunError): void {
    if (this.status === status && this.error === error) return;
    this.status = status;
    this.error = error;
    this.#statusChanged = true;
    if (status !== 'loading') this.loaded.resolve();
    if (status === 'synced') this.synced.resolve();
    this.#onTouched(this);
  }

  /** Shows a write that is not confirmed. Gives whether `written` is to be told. */
  addPending(key: string, delta: PendingDelta): boolean {
    const before = this.#cellIn(partitionOf(key), key);
    this.#pending.set(key, (this.#pending.get(key) ?? new Set<PendingDelta>()).add(delta));
    if (delta.by && !delta.isAdopted) this.counted.set(key, delta);
    // Of one that comes into a selection another one knows what others have changed.
    const isAll =
      before?.kind === delta.cell.kind &&
      before !== this.part?.departed(key) &&
      (this.#isOurs(before) ||
        ![before, overlay(this.part?.known(partitionOf(key), key), before)].some((cell) =>
          this.#isOurs(overlay(cell, delta.cell)),
        ));
    const isNews = isAll ? this.#showWith(key, before, delta.cell) : this.refresh(key);
    return isNews && !delta.isQuiet;
  }

  /** Takes a write back, which is shown until its key is refreshed. Gives whether it was there. */
  lift(key: string, delta: PendingDelta): boolean {
    const deltas = this.#pending.get(key);
    const wasThere = !!deltas?.delete(delta);
    if (!deltas?.size) this.#pending.delete(key);
    if (this.counted.get(key) === delta && !delta.isTaken) this.counted.delete(key);
    return wasThere;
  }

  /** A write was confirmed (then its cell is merged for good), rejected, or stamped again. */
  removePending(key: string, delta: PendingDelta, isConfirmed: boolean): void {
    if (!this.lift(key, delta) && !isConfirmed) return;
    const partition = partitionOf(key);
    const slice = this.slices[partition] as Slice;
    const before = this.#cellIn(partition, key);
    const isKept = isConfirmed && !touchesNothing(before, delta.cell);
    slice.hasOwnWrites ||= isKept && !this.part;
    if (isKept && this.part) this.#take(partition, key, delta.cell, delta.isOverruled);
    else if (isKept) this.#mergeConfirmed(partition, key, delta.cell, false);
    // What is merged already holds a confirmed write, on whichever side of it the others are.
    const isMerged = isConfirmed && this.#pending.has(key) && before?.kind === delta.cell.kind;
    if (!isMerged) this.#overlay(partition, key);
    this.#changedFrom(partition, key, before);
    if (!prune(delta.cell, slice.prunedMs)) this.prune(partition, slice.prunedMs); // as the server has, at once
  }

  /** Takes back all that is not confirmed: at once, as one by one each would have its key's others merged anew. */
  rollBack(): void {
    for (const key of this.#pending.keys()) if (this.#pending.delete(key)) this.refresh(key);
  }

  /** Lays what is pending over what another replica of the map has, which is loaded now. */
  rebase(other: Replica): void {
    for (const key of this.#merged.keys())
      if (other.slices[partitionOf(key)]?.cells.get(key)) this.refresh(key);
  }

  /** Recomputes a key whose pending deltas were changed in place. Gives whether listeners will be told of that. */
  refresh(key: string): boolean {
    const partition = partitionOf(key);
    return this.#show(partition, key, this.#cellIn(partition, key));
  }

  /** Merges what the server has taken of this client and not told yet. */
  take(key: string, cell: Cell): void {
    const partition = partitionOf(key);
    this.dirty[partition] = true;
    if (this.part) {
      this.#take(partition, key, cell);
      this.refresh(key);
    } else if (this.confirm(partition, key, cell)) {
      // The server may have lost it since, as by being restored from a backup: a comparison tells.
      (this.slices[partition] as Slice).position = null;
    }
  }

  /** Has an entry saved of which the server has taken a write, unless this is a selection that it does not concern. */
  keepTaken(key: string): void {
    const partition = partitionOf(key);
    this.dirty[partition] ||=
      !this.part || this.#untold.keptIn.has(partition) || this.#concerns(partition, key);
  }

  /** What to keep of a partition. A selection has in it what the server has taken, and no position then: a comparison tells the rest. */
  kept(partition: number): Pick<Slice, 'position'> & { readonly cells: Iterable<[string, Cell]> } {
    const { position, cells } = this.slices[partition] as Slice;
    const taken = this.#untold.in(partition).filter(([key]) => this.#concerns(partition, key));
    if (taken.length === 0) return { position, cells };
    this.#untold.keptIn.add(partition);
    const all = new Map(cells);
    for (const [key, cell] of taken) {
      const now = this.#over(partition, key, cell);
      if (this.#isOurs(now)) all.set(key, now);
      else all.delete(key);
    }
    return { position: null, cells: all };
  }

  /** Merges what the server sent, or what this browser had kept. Gives whether there was anything to add. */
  confirm(partition: number, key: string, cell: Cell): boolean {
    const before = this.#merged.get(key);
    if (!this.#mergeConfirmed(partition, key, cell, !before)) return false;
    // Only among values and objects does it matter what lies under what.
    if (this.kind !== 'map' && before?.kind === cell.kind) this.#showWith(key, before, cell);
    else if (before || this.#untold.overruled(key)) this.refresh(key);
    return true;
  }

  /** Sets or drops a confirmed cell, whatever it was before. */
  put(partition: number, key: string, cell: Cell | undefined): void {
    const before = this.#cellIn(partition, key);
    const { cells } = this.slices[partition] as Slice;
    if (!cell) cells.delete(key);
    else this.#keep(cells, key, cell);
    this.dirty[partition] = true;
    this.#show(partition, key, before);
  }

  /** Takes from the confirmed cells of a partition what the frontier has passed. */
  prune(partition: number, frontierMs: number): void {
    const slice = this.slices[partition] as Slice;
    slice.prunedMs = frontierMs;
    if (!frontierMs) return;
    this.part?.prune(partition, frontierMs);
    for (const [key, cell] of slice.cells) {
      if (cell instanceof UnreadFields) continue; // it is there for good
      const pruned = prune(cell, frontierMs);
      if (pruned !== cell) this.put(partition, key, pruned ?? undefined);
    }
  }

  /** When `expire` may have something to do, but not later than it has. */
  get nextExpiryMs(): number {
    const nowMs = this.nowMs();
    return Math.min(this.expiries.nextMs(nowMs), nowMs + this.#untold.nextInMs);
  }

  /** Counts out the entries whose time is over, and in again those that were taken for over by a clock that was ahead. */
  expire(): void {
    for (const key of this.expiries.take(this.nowMs())) {
      this.size += this.expiries.has(key) ? 1 : -1;
      this.#touch(key);
    }
    for (const key of this.#untold.take(this.isBehind(), this.lags)) {
      if (this.#untold.keptIn.delete(partitionOf(key))) this.dirty[partitionOf(key)] = true;
      this.refresh(key);
    }
  }

  /** Tells the listeners what happened since the last time. */
  notify(): void {
    if (!this.#changed.size && !this.#statusChanged) return;
    const changes = [...this.#changed].map((key) => ({ key, value: this.get(key) }));
    this.#changed.clear();
    this.#statusChanged = false;
    this.listeners.tell({ changes, status: this.status });
  }

  #cellIn(partition: number, key: string): Cell | undefined {
    return this.#merged.get(key) ?? this.slices[partition]?.cells.get(key);
  }

  #view(cell: Cell | undefined): Value | undefined {
    if (!cell || !this.#isOurs(cell)) return undefined;
    return viewOf(cell, endMsOf(lifeOf(cell)) && this.nowMs()); // few need the clocks read
  }

  /** A map does not show the cells of another kind of map that others put under its name. */
  #isOurs(cell: Cell): boolean {
    return this.part ? this.part.has(cell) : MAP_KINDS[cell.kind] === this.kind;
  }

  /** Whether a selection has an entry, or would with what the server has taken. */
  #concerns(partition: number, key: string): boolean {
    const taken = this.#taken(partition, key);
    return !!(
      this.slices[partition]?.cells.get(key) ||
      (taken && this.#isOurs(this.#over(partition, key, taken)))
    );
  }

  #take(partition: number, key: string, cell: Cell, isOverruled?: boolean): void {
    const lost = this.#untold.overruled(key);
    const now = lost && this.#over(partition, key, cell);
    // A write that stands makes up for one before it only if it replaces that, or brings the entry here by itself.
    // Not a value that is not selected: of its removal this selection would hear nothing, and an update would write it back.
    const follows =
      now &&
      (this.#isOurs(now)
        ? join(now, lost) !== now && !!this.slices[partition]?.cells.get(key)
        : now.kind === 'value' || join(now, lost) !== now);
    this.#untold.add(key, cell, isOverruled || follows);
    this.#onTouched(this);
  }

  /** What nothing lies over is on top: then it is counted, too. */
  #mergeConfirmed(partition: number, key: string, cell: Cell, isOnTop: boolean): boolean {
    const { cells, observer, prunedMs } = this.slices[partition] as Slice;
    observer?.(key, cell);
    const sizeBefore = cells.size;
    if (isOnTop && this.kind === 'map' && !this.part && cells.supersede(key, cell)) {
      this.size += cells.size - sizeBefore;
      this.#touch(key);
    } else {
      const before = cells.get(key);
      const known = before ?? this.part?.before(key, cell, prunedMs);
      const after = join(known, cell);
      if (after === known) return false;
      const kept = this.#keep(cells, key, after);
      if (isOnTop) this.#count(key, before, kept);
    }
    this.dirty[partition] = true;
    return true;
  }

  /** Gives what is there then. */
  #keep(cells: CellTable, key: string, cell: Cell): Cell | undefined {
    if (this.part)
      return this.part.set(cells, key, cell, !!(this.#merged.has(key) || this.#untold.get(key)));
    cells.set(key, cell);
    return cell;
  }

  /** What has lost brings no entry to a selection, which would never be told that it has not; but it lies under what does. */
  #taken(partition: number, key: string, deltas?: Iterable<PendingDelta>): Cell | undefined {
    const isHidden =
      this.#untold.overruled(key) &&
      !this.slices[partition]?.cells.get(key) &&
      !(deltas && this.#isOurs(this.#over(partition, key, undefined, deltas)));
    return isHidden ? undefined : this.#untold.get(key);
  }

  #overlay(partition: number, key: string): void {
    const deltas = this.#pending.get(key);
    const taken = this.#taken(partition, key, deltas);
    if (taken || deltas) this.#merged.set(key, this.#over(partition, key, taken, deltas));
    else this.#merged.delete(key);
  }

  /** What the server has taken and what is pending, one or more in all, make of an entry. */
  #over(partition: number, key: string, taken?: Cell, deltas: Iterable<PendingDelta> = []): Cell {
    let cell = this.slices[partition]?.cells.get(key) ?? this.part?.known(partition, key);
    if (taken) cell = overlay(cell, taken);
    for (const delta of deltas) cell = overlay(cell, delta.cell);
    return (this.part?.behind(key, cell as Cell) ?? cell) as Cell;
  }

  /** Gives whether listeners will be told of that, as do the following. */
  #show(partition: number, key: string, before: Cell | undefined): boolean {
    this.#overlay(partition, key);
    return this.#changedFrom(partition, key, before);
  }

  /** The same where one cell has come to all that is merged already. */
  #showWith(key: string, before: Cell, cell: Cell): boolean {
    const after = overlay(before, cell);
    this.#merged.set(key, after);
    return this.#count(key, before, after);
  }

  #changedFrom(partition: number, key: string, before: Cell | undefined): boolean {
    const after = this.#cellIn(partition, key);
    if (after === before) return false;
    if (before && after && isSame(before, after)) {
      // As an own write that is now confirmed: nobody need be told, and its view goes on being shared.
      if (this.#merged.has(key)) this.#merged.set(key, before);
      else this.slices[partition]?.cells.set(key, before);
      return false;
    }
    return this.#count(key, before, after);
  }

  #count(key: string, before: Cell | undefined, after: Cell | undefined): boolean {
    const wasCounted = !!before && this.#isCounted(key, before);
    const endMs = after ? endMsOf(lifeOf(after)) : 0;
    const nowMs = endMs && this.nowMs();
    const isShown = !!after && this.#isOurs(after) && isVisible(after, 0);
    this.expiries.set(key, isShown ? endMs : 0, nowMs);
    const isCounted = isShown && (endMs === 0 || endMs > nowMs);
    if (endMs) this.#onTouched(this);
    this.size += +isCounted - +wasCounted;
    // A set or a counter may be large: it is compared only where that could spare a listener.
    const isCompared = this.kind === 'map' || (this.listeners.size && !this.#changed.has(key));
    const isSame = wasCounted && isCounted && isCompared && isSameView(before, after);
    if (isSame && isVisible(before, this.nowMs())) this.#onTouched(this);
    else if (wasCounted || isCounted) return this.#touch(key);
    return false;
  }

  /** Whether the key was in `size`: an entry with an expiry is, until `expire` has counted it out. */
  #isCounted(key: string, cell: Cell): boolean {
    if (!this.#isOurs(cell)) return false;
    return endMsOf(lifeOf(cell)) ? this.expiries.has(key) : isVisible(cell, 0);
  }

  #touch(key: string): boolean {
    if (!this.listeners.size) return false;
    this.#changed.add(key);
    this.#onTouched(this);
    return true;
  }
}
