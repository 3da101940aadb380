import { useMemo, useSyncExternalStore } from 'react';
import type { Client, Connection, Live, MapStatus, Unsubscribe } from './api.ts';
import type { TopGunError } from './error.ts';

/*
 * Hooks for React. What a server renders, and a browser first shows when it takes that over, is a client that has heard of nothing yet.
 * Each render has a getter of its own: with the same one React 19.2 does not look again when an `<Activity>` is shown anew.
 */

/** What a key holds. To show an entry does not touch it. */
export function useEntry<V>(map: Live<unknown> & { get(key: string): V }, key: string): V {
  const { subscribe, get, nothing } = useMemo(() => entryOf(map, key), [map, key]);
  return useSyncExternalStore(subscribe, () => get(), nothing);
}

/** All entries, in no order; the same array until one of them changes. */
export function useEntries<V>(map: Live<V>): readonly [string, V][] {
  const { subscribe, get } = useMemo(() => entriesOf(map), [map]);
  return useSyncExternalStore(
    subscribe,
    () => get(),
    () => NONE,
  );
}

export function useStatus(map: Live<unknown>): MapStatus {
  return useSyncExternalStore(
    map.subscribe,
    () => map.status,
    () => 'loading',
  );
}

/** Why the server does not serve a map, as `FORBIDDEN`; `undefined` if it does. */
export function useError(map: Live<unknown>): TopGunError | undefined {
  return useSyncExternalStore(
    map.subscribe,
    () => map.error,
    () => undefined,
  );
}

export function useConnection(client: Client): Pick<Connection, 'state' | 'error'> {
  const { connection } = client;
  const state = useSyncExternalStore(
    connection.subscribe,
    () => connection.state,
    () => 'connecting' as const,
  );
  const error = useSyncExternalStore(
    connection.subscribe,
    () => connection.error,
    () => undefined,
  );
  return { state, error };
}

/** How many writes the server has not confirmed. */
export function useUnsent(client: Client): number {
  return useSyncExternalStore(
    client.outbox.subscribe,
    () => client.outbox.size,
    () => 0,
  );
}

/** Whether a write of this client to the key waits for the server, as to show that it is being saved. */
export function usePending(client: Client, map: Live<unknown>, key: string): boolean {
  return useSyncExternalStore(
    client.outbox.subscribe,
    () => map.isPending(key),
    () => false,
  );
}

const NONE: readonly never[] = [];

/** What React looks at. Once told of a change it will look when it renders, and need not be told of more until then. */
interface Source<V> {
  readonly get: () => V;
  readonly subscribe: (tell: () => void) => Unsubscribe;
}

/** React puts back what a person types unless it renders before the event is over, so it is told of own writes at once. */
function watch(map: Live<unknown>, tell: () => void, written: (key: string) => void): Unsubscribe {
  const ends = [map.subscribe(tell), map.onWrite(written)];
  return () => {
    for (const end of ends) end();
  };
}

function entryOf<V>(
  map: Live<unknown> & { get(key: string): V },
  key: string,
): Source<V> & { readonly nothing: () => V } {
  const isSet = 'remove' in map;
  let isTold = false;
  // No entry has an empty key.
  const nothing = (): V => map.get('');
  return {
    nothing,
    get: () => {
      isTold = false;
      const value = map.peek(key) as V | undefined;
      return value === undefined ? nothing() : value;
    },
    subscribe: (tell) =>
      watch(map, tell, (written) => {
        if (written !== key || isTold) return;
        tell();
        isTold = isSet; // to list all of a set for each write of a turn would take too long
      }),
  };
}

function entriesOf<V>(map: Live<V>): Source<readonly [string, V][]> {
  let all: readonly [string, V][] = NONE;
  let isWatched = false;
  let isStale = true;
  let isTold = false;
  return {
    get: () => {
      isTold = false;
      if (!isStale) return all;
      // Nobody tells of what changes before there is a subscription.
      isStale = !isWatched;
      const now = [...map.entries()];
      const isSame = now.every(([key, value], i) => all[i]?.[0] === key && all[i][1] === value);
      if (!isSame || now.length !== all.length) all = now;
      return all;
    },
    subscribe: (tell) => {
      /** What was listed in vain in this turn, as for a write of the same again. */
      let listed: Map<string, V> | undefined;
      const changed = (): void => {
        isStale = true;
        // To look at all entries for each write of a turn would take too long.
        if (!isTold) tell();
      };
      const end = watch(
        map,
        () => {
          isTold = false;
          listed = undefined;
          changed();
        },
        (key) => {
          if (listed && listed.get(key) === map.peek(key)) return;
          const before = all;
          changed();
          // Who saw no difference renders nothing, and is to be told of the next one.
          isTold ||= all !== before;
          listed = isTold ? undefined : new Map(all);
        },
      );
      // Behind that, which opens a map again that was let go of.
      isStale = isWatched = true;
      return () => {
        isStale = true;
        isWatched = false;
        end();
      };
    },
  };
}
