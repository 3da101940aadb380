import type { RejectedWrite } from './api.ts';
import type { HybridClock } from './clock.ts';
import type { TopGunError } from './error.ts';
import type { Limits } from './limits.ts';
import type { Level, Message } from './message.ts';
import type { OtherTabs } from './other-tabs.ts';
import type { Replica } from './replica.ts';
import type { OpName, Store } from './store.ts';

/** What a `Sender` works with, and whom it tells. */
export interface SenderSettings {
  readonly clock: HybridClock;
  readonly store: Promise<Store>;
  /** Whether a map that is opened later finds in the store what it had. */
  readonly keepsCells: () => boolean;
  /** Without it the server's default counts. */
  readonly ack: Level | undefined;
  readonly limits: () => Limits;
  /** All that are open of a map. */
  readonly replicasOf: (map: string) => readonly Replica[];
  readonly otherTabs: Pick<OtherTabs, 'tell' | 'settle' | 'shownOf' | 'bases'>;
  readonly send: (messages: readonly Message[]) => void;
  /** The operation is done and its record may go. */
  readonly settled: (op: OpName) => void;
  /** An operation was changed. Those records are to go at once: the next page may stamp a covered write anew, behind the one that covers it. */
  readonly recut: () => void;
  readonly rejected: (write: RejectedWrite) => void;
  readonly changed: () => void;
  /** Called when writes cannot be stored, and with nothing once they are. */
  readonly onError: (error: TopGunError | undefined) => void;
}
