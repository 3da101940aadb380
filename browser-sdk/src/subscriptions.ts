import type { Block } from './block-codec.ts';
import type { HybridClock } from './clock.ts';
import { malformed, TopGunError } from './error.ts';
import type { Limits } from './limits.ts';
import type {
  Delta,
  Digest,
  ErrorMessage,
  Fetch,
  Frontier,
  Message,
  Pick,
  Snapshot,
  Subscribe,
  Unknown,
} from './message.ts';
import { positionsOf } from './positions.ts';
import { Receding } from './receding.ts';
import { type Question, Repair } from './repair.ts';
import { PLAN, type RepairPlan } from './repair-plan.ts';
import type { Replica } from './replica.ts';
import type { Slice } from './slice.ts';
import { isBefore, type Position } from './store.ts';
import { warn } from './warn.ts';

interface Subscription {
  readonly subId: number;
  readonly replica: Replica;
  /** By partition; one that is done is gone. */
  readonly repairs: Map<number, Repair>;
  /** The server has sent every partition in which something changed. */
  isSent: boolean;
  /** Refused on this connection, for there were too many. */
  isSurplus?: boolean;
  /** Another was let go since it was asked for: a refusal that is on its way is out of date. */
  mayFit?: boolean;
}

/** With a position for each partition. */
const SUBSCRIBE_BYTES_MAX = 10_240;

/** Keeps the replicas live: asks for what they miss and merges what comes. */
export class Subscriptions {
  readonly #clock: HybridClock;
  readonly #send: (messages: readonly Message[]) => void;
  readonly #plan: RepairPlan;
  readonly #receding: Receding = new Receding();
  readonly #subscriptions: Map<number, Subscription> = new Map();
  readonly #byMap: Map<string, Subscription> = new Map();
  /** The stores that this connection has named. */
  readonly #stores: Map<number, { storeId: string; incarnation: number }> = new Map();
  readonly #questions: (Fetch | Pick)[] = [];
  #nextSubId = 1;
  #isLive = false;

  constructor(
    clock: HybridClock,
    send: (messages: readonly Message[]) => void,
    plan: RepairPlan = PLAN,
  ) {
    this.#clock = clock;
    this.#send = send;
    this.#plan = plan;
  }

  /** Takes in a replica whose kept cells are loaded. */
  add(replica: Replica): void {
    const subId = this.#nextSubId++;
    const subscription = { subId, replica, repairs: new Map(), isSent: false };
    this.#subscriptions.set(subId, subscription);
    this.#byMap.set(replica.name, subscription);
    replica.lags = this.#receding.lags;
    if (this.#isLive) this.#send([subscribe(subscription)]);
  }

  /** Lets go of a replica. What still comes for it is nobody's. */
  remove(replica: Replica): void {
    const subscription = this.#byMap.get(replica.name);
    if (!subscription) return;
    const { subId, repairs } = subscription;
    for (const repair of repairs.values()) repair.cancel();
    this.#subscriptions.delete(subId);
    this.#byMap.delete(replica.name);
    replica.setStatus('local');
    if (!this.#isLive) return;
    this.#send([{ type: 'UNSUBSCRIBE', subId }]);
    for (const other of this.#subscriptions.values()) other.mayFit = true;
    const refused = [...this.#subscriptions.values()].find((it) => it.isSurplus);
    if (!refused) return;
    refused.replica.setStatus('local');
    this.#send([subscribe(refused)]);
  }

  goLive({ frameBytesMax }: Limits): void {
    this.#isLive = true;
    this.#onLag(false);
    this.#receding.resume();
    this.#stores.clear();
    const messages = [...this.#subscriptions.values()].map(subscribe);
    const perFrame = Math.max(1, frameBytesMax / SUBSCRIBE_BYTES_MAX);
    while (messages.length > 0) this.#send(messages.splice(0, perFrame));
  }

  goOffline(): void {
    this.#isLive = false;
    this.#receding.pause();
    this.#questions.length = 0;
    for (const subscription of this.#subscriptions.values()) {
      const { replica, repairs } = subscription;
      for (const repair of repairs.values()) repair.cancel();
      repairs.clear();
      for (const slice of replica.slices) slice.isCaughtUp = slice.hasGoneBack = false;
      replica.setStatus('local', replica.error);
      subscription.isSent = replica.isAsked = false;
    }
  }

  handle(message: Message | Unknown): void {
    if ('block' in message) {
      this.#clock.observe(message.block.newestMs, message.block.newestCounter);
    }
    switch (message.type) {
      case 'STORE':
        this.#stores.set(message.ref, message);
        break;
      case 'SNAPSHOT':
        this.#onSnapshot(message);
        break;
      case 'DELTA':
        this.#onDelta(message);
        break;
      case 'SYNCED':
        this.#onSynced(message.subId);
        break;
      case 'DIGEST':
        this.#onDigest(message);
        break;
      case 'BUCKETS':
        this.#onAnswer(message, (repair) => repair.onBuckets(message));
        break;
      case 'KEYS':
        this.#onAnswer(message, (repair) => repair.onKeys(message));
        break;
      case 'CELLS':
        this.#onAnswer(message, (repair) => repair.onCells(message));
        break;
      case 'FRONTIER':
        this.#onFrontier(message);
        break;
      case 'LAG':
        this.#onLag(message.lags);
        break;
      case 'ERROR':
        this.#onError(message);
    }
  }

  #onLag(lags: boolean): void {
    this.#receding.lags = lags;
    for (const { replica } of this.#subscriptions.values()) replica.lags = lags;
  }

  #onSnapshot(message: Snapshot): void {
    const { subId, partition, more, block, frontierMs = 0 } = message;
    const subscription = this.#subscriptions.get(subId);
    if (!subscription) return;
    const { replica } = subscription;
    const position = this.#position(message);
    // Also before, or what was removed and forgotten would outrank what is there now as another kind.
    replica.prune(partition, frontierMs);
    const slice = replica.slices[partition] as Slice;
    // What came of a selection before this may have left it, and the news of that be still to come.
    const isInDoubt = replica.part && (!slice.position || slice.hasGoneBack) && slice.cells.size;
    this.#merge(partition, block, position);
    if (!more) {
      replica.prune(partition, frontierMs);
      reach(subscription, partition, position);
    }
    if (isInDoubt) slice.position = null;
  }

  #onDelta(message: Delta): void {
    const { partition, block } = message;
    const position = this.#position(message);
    for (const { map, key, cell } of block.entries) {
      this.#byMap.get(map)?.replica.part?.onLive(key, cell);
    }
    this.#merge(partition, block, position);
    this.#moveTo(partition, position);
  }

  /** Also where a slice is not caught up, or a forgotten removal would outrank what comes next as another kind. */
  #onFrontier(message: Frontier): void {
    const { partition, frontierMs } = message;
    const position = this.#position(message);
    for (const { replica, repairs } of this.#subscriptions.values()) {
      repairs.get(partition)?.overtake(frontierMs);
      const { storeId } = replica.slices[partition]?.position ?? position;
      if (storeId === position.storeId) replica.prune(partition, frontierMs);
    }
    this.#moveTo(partition, position);
  }

  #moveTo(partition: number, position: Position): void {
    for (const { replica } of this.#subscriptions.values()) {
      const slice = replica.slices[partition];
      if (!slice?.isCaughtUp) continue;
      if (!slice.position || isBefore(slice.position, position)) slice.position = position;
      // A change that came late may bring back what its store had forgotten by then.
      else if (isBefore(position, slice.position)) replica.prune(partition, slice.prunedMs);
    }
  }

  #onSynced(subId: number): void {
    const subscription = this.#subscriptions.get(subId);
    if (!subscription) return;
    subscription.isSent = true;
    // What nothing was sent of is as it was left, and its store as it is now.
    for (const { storeId, incarnation } of this.#stores.values()) {
      subscription.replica.slices.forEach(({ position }, partition) => {
        if (position?.storeId !== storeId) return;
        reach(subscription, partition, { storeId, incarnation, seq: position.seq });
      });
    }
    settle(subscription);
  }

  #onDigest(message: Digest): void {
    const { subId, partition } = message;
    const subscription = this.#subscriptions.get(subId);
    if (!subscription) return;
    const { replica, repairs } = subscription;
    if (!repairs.has(partition)) {
      repairs.set(partition, new Repair(replica, subId, partition, this.#plan, this.#receding));
    }
    this.#onAnswer(message, (repair) =>
      repair.onDigest(message, this.#position(message), repairs.size),
    );
  }

  #onAnswer(
    { subId, partition }: { readonly subId: number; readonly partition: number },
    answer: (repair: Repair) => Question,
  ): void {
    const subscription = this.#subscriptions.get(subId);
    const repair = subscription?.repairs.get(partition);
    if (!subscription || !repair) return;
    const question = answer(repair);
    if (question) this.#ask(question);
    const { replica, repairs } = subscription;
    if (!repair.done) {
      replica.setStatus('local', replica.error);
      return;
    }
    repairs.delete(partition);
    const slice = replica.slices[partition] as Slice;
    replica.prune(partition, slice.prunedMs); // what came live was merged again
    // What came of a selection meanwhile may have left it before the position, and the news of that be still to come.
    if (replica.part && repair.hasLive()) slice.position = null;
    settle(subscription);
  }

  /** Sends in one frame what is asked about the partitions of one frame. */
  #ask(question: Fetch | Pick): void {
    if (this.#questions.push(question) > 1) return;
    queueMicrotask(() => this.#send(this.#questions.splice(0)));
  }

  #onError(message: ErrorMessage): void {
    const subscription = this.#subscriptions.get(message.about ?? -1);
    if (!subscription) return;
    const { replica } = subscription;
    subscription.isSurplus = message.code === 'TOO_MANY';
    if (subscription.isSurplus && subscription.mayFit) {
      this.#send([subscribe(subscription)]);
      return;
    }
    if (replica.error?.code !== message.code)
      warn(`${replica.name} is not served: ${message.code}: ${message.text}`);
    replica.isAsked = false;
    replica.setStatus('local', new TopGunError(message.code, message.text));
  }

  #merge(partition: number, block: Block, position: Position): void {
    let name = '';
    let replica: Replica | undefined;
    for (const entry of block.entries) {
      if (entry.map !== name) {
        name = entry.map;
        replica = this.#byMap.get(name)?.replica;
        const slice = replica?.slices[partition];
        // What comes from another store, before that is compared, may be more than the one of the position has.
        if (slice?.position && slice.position.storeId !== position.storeId) {
          slice.position = null;
          slice.isCaughtUp = false;
          replica?.part?.prune(partition, Infinity);
        }
        // What comes of a selection behind a later chunk may have left it by then.
        if (replica?.part && slice?.position && isBefore(position, slice.position)) {
          slice.position = position;
          slice.hasGoneBack = true;
        }
      }
      replica?.confirm(partition, entry.key, entry.cell);
    }
  }

  #position({ ref, seq }: { readonly ref: number; readonly seq: number }): Position {
    const store = this.#stores.get(ref);
    if (!store) throw malformed('an unnamed store');
    const { storeId, incarnation } = store;
    return { storeId, incarnation, seq };
  }
}

/** All up to the position is there, unless it is being repaired, or was: chunks would pass what a repair has brought, and has left since. */
function reach({ replica, repairs }: Subscription, partition: number, position: Position): void {
  const slice = replica.slices[partition] as Slice;
  if (slice.isCaughtUp || repairs.has(partition)) return;
  // A position alone is not worth a rewrite of the slice; the first one is.
  if (!slice.position) replica.dirty[partition] = true;
  slice.position = position;
  slice.isCaughtUp = true;
}

function settle(subscription: Subscription): void {
  if (!subscription.isSent || subscription.repairs.size > 0) return;
  subscription.replica.setStatus('synced');
}

function subscribe(subscription: Subscription): Subscribe {
  const { subId, replica } = subscription;
  subscription.isSurplus = false;
  subscription.mayFit = false;
  replica.isAsked = true;
  // What has left a selection may never have been so in this store, which no digest may tell.
  replica.slices.forEach(({ position }, partition) => {
    if (!position) replica.part?.prune(partition, Infinity);
  });
  return { type: 'SUBSCRIBE', subId, maps: [replica.name], positions: positionsOf(replica) };
}
