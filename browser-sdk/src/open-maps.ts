import type { Live } from './api.ts';
import type { Checkpoints } from './checkpoints.ts';
import type { HybridClock } from './clock.ts';
import { Deferred } from './deferred.ts';
import { isTouch } from './delta.ts';
import { storageFailed, TopGunError } from './error.ts';
import { isReadName, type Limits } from './limits.ts';
import { loadKept } from './loading.ts';
import type { MapKind } from './map-kind.ts';
import type { OtherTabs } from './other-tabs.ts';
import { Replica } from './replica.ts';
import { mapOf, wantedOf } from './selection.ts';
import type { Sender } from './sender.ts';
import type { Store } from './store.ts';
import type { Subscriptions } from './subscriptions.ts';
import type { Writes } from './writes.ts';

/** What `OpenMaps` works with, and whom it tells. */
export interface OpenMapsSettings {
  readonly clock: HybridClock;
  readonly store: Promise<Store>;
  readonly keepsCells: () => boolean;
  readonly limits: () => Limits;
  readonly sender: Sender;
  readonly writes: Writes;
  readonly otherTabs: OtherTabs;
  readonly subscriptions: Subscriptions;
  readonly checkpoints: Checkpoints;
  /** Resolves when the unsent writes of pages that are gone are taken over. */
  readonly adopted: () => Promise<void>;
  readonly touched: (replica: Replica) => void;
  readonly onError: (error: TopGunError) => void;
}

/** Makes the handle of a map on the replica that it has at the time. */
type Handles<H> = (replica: () => Replica, writes: Writes) => H;

/** The maps that the application has open, each with one replica and one handle. */
export class OpenMaps {
  readonly #settings: OpenMapsSettings;
  readonly #replicas: Map<string, Replica> = new Map();
  readonly #handles: Map<Replica, unknown> = new Map();
  /** To be let go of once nothing of them is unsent; with an id, nothing that was written before that. */
  readonly #leaving: Map<string, number | undefined> = new Map();
  /** What was let go of, until it is saved. */
  readonly #saving: Map<string, Promise<unknown>> = new Map();

  constructor(settings: OpenMapsSettings) {
    this.#settings = settings;
  }

  /** A map and its selections, as far as they are open. */
  of(map: string): Replica[] {
    return [...this.#replicas.values()].filter((replica) => replica.map === map);
  }

  all(): IterableIterator<Replica> {
    return this.#replicas.values();
  }

  /** There is one handle for a replica, of one kind. */
  open<H extends Live<unknown>>(name: string, kind: MapKind, make: Handles<H>): H {
    if (this.#replicas.get(name)?.kind !== kind) this.releaseSent([name]);
    const replica = this.#replica(name, kind);
    this.#leaving.delete(name);
    const known = this.#handles.get(replica) as H | undefined;
    return known ?? this.#handle(replica, make);
  }

  /** Whoever subscribes to it opens its map again if that was let go of: React may keep a handle for a view that it hides and shows. */
  #handle<H extends Live<unknown>>(first: Replica, make: Handles<H>): H {
    let replica = first;
    const handle = make(() => replica, this.#settings.writes);
    const { subscribe } = handle;
    handle.subscribe = (listener) => {
      if (this.#replicas.get(replica.name) !== replica) {
        const { synced } = replica;
        replica = this.#replica(replica.name, replica.kind);
        synced.resolve(replica.synced.promise);
        if (!this.#handles.has(replica)) this.#handles.set(replica, handle);
      }
      return subscribe(listener);
    };
    this.#handles.set(replica, handle);
    return handle;
  }

  release(name: string): boolean {
    const { sender, keepsCells } = this.#settings;
    const replica = this.#replicas.get(name);
    if (!replica) return false;
    // A selection that is not stored has no use for later writes, and a busy map always has some.
    this.#leaving.set(name, replica.part && !keepsCells() ? sender.nextId() : undefined);
    // Not at once: React ends the subscriptions of a view one by one, and begins them again when it checks an application.
    queueMicrotask(() => this.releaseSent([name]));
    return true;
  }

  /** Lets go of what waited for its writes. */
  releaseSent(names: Iterable<string> = this.#leaving.keys()): void {
    const { sender, writes } = this.#settings;
    for (const name of names) {
      if (!this.#leaving.has(name)) continue;
      const replica = this.#replicas.get(name);
      const isUnused = replica && !replica.listeners.size;
      const beforeId = this.#leaving.get(name);
      if (isUnused && (sender.outbox.concerns(replica.map, beforeId) || writes.waitsFor(replica)))
        continue;
      this.#leaving.delete(name);
      if (isUnused) this.#letGo(replica);
    }
  }

  #letGo(replica: Replica): void {
    const { subscriptions, checkpoints } = this.#settings;
    const { name } = replica;
    subscriptions.remove(replica);
    // Its handle may be given an empty one, which who waits would take for all that the server has.
    replica.synced = new Deferred();
    this.#replicas.delete(name);
    this.#handles.delete(replica);
    // What is added by its handle from now on does not come to it.
    replica.counted.clear();
    const saved: Promise<unknown> = checkpoints
      .save(replica)
      .then(() => this.#saving.get(name) === saved && this.#saving.delete(name));
    this.#saving.set(name, saved);
  }

  #replica(name: string, kind: MapKind): Replica {
    const known = this.#replicas.get(name);
    if (known?.kind === kind) return known;
    if (known) {
      throw new TopGunError('KIND_MISMATCH', `${name} is another kind of map`);
    }
    const { clock, limits, sender, otherTabs, touched } = this.#settings;
    const mayBeOpen =
      isReadName(name, limits()) && (mapOf(name) === name || (kind === 'map' && wantedOf(name)));
    if (!mayBeOpen) {
      throw new TopGunError('INVALID_MAP_NAME', `${JSON.stringify(name)} is no map name`);
    }
    const replica = new Replica(
      name,
      kind,
      () => clock.nowMs(),
      touched,
      () => this.of(mapOf(name)),
    );
    this.#replicas.set(name, replica);
    otherTabs.join(replica, sender.outbox.all());
    void this.#load(replica);
    return replica;
  }

  /** Fills a new replica with what this browser has kept, then asks for what it misses. */
  async #load(replica: Replica): Promise<void> {
    const { clock, store, sender, subscriptions, adopted, onError } = this.#settings;
    await this.#saving.get(replica.name);
    try {
      await loadKept(await store, replica, clock);
    } catch (error) {
      // What cannot be read is asked for again, as it has no position.
      onError(storageFailed(error));
    }
    // With what the page before had not sent: else what is set where nothing seems to be would replace it.
    await adopted();
    // A touch counts only over its object, which another page may have set.
    for (const op of sender.outbox.all())
      if (isTouch(op.cell) && replica.lift(op.key, op)) replica.addPending(op.key, op);
    replica.setStatus('local');
    const siblings = this.of(replica.map);
    sender.strays.join(replica, siblings); // they may have waited for this one, released or not
    if (this.#replicas.get(replica.name) !== replica) return;
    for (const sibling of siblings) sibling.rebase(replica);
    subscriptions.add(replica);
    queueMicrotask(() => this.releaseSent([replica.name])); // behind the writes that have waited for this
  }
}
