import { describe, expect, it } from 'vitest';
import { connect, live, peer } from '../test/support/clients.ts';
import { idsOf } from '../test/support/ids.ts';
import { until } from '../test/support/until.ts';
import { Deferred } from './deferred.ts';
import { MemoryStore } from './memory-store.ts';

/** While it is held no map is loaded to its end, though its entries show. */
class HeldStore extends MemoryStore {
  held: Promise<void> | undefined;

  override async writers(): Promise<readonly string[]> {
    await this.held;
    return await super.writers();
  }
}

/** Leaves `{ a: 0 }` under `k` as a value, which an update writes whole. */
async function keepAsValue(storage: MemoryStore): Promise<void> {
  const before = await live(connect({ storage }));
  await before.getMap('m').synced;
  for (const value of [null, { a: 0 }]) await before.getMap('m').set('k', value).server;
  await before.close();
}

describe('what is written to a map while it is loading', () => {
  it('is made in its order where an object is kept as a value', async () => {
    const storage = new HeldStore();
    await keepAsValue(storage);
    const held = new Deferred<void>();
    storage.held = held.promise;
    const map = connect({ storage }).getMap<Record<string, number>>('m');
    map.update('k', { x: 1 });
    await until('the entry shows', () => map.has('k'));
    const last = map.update('k', { y: 2 });
    held.resolve();
    await last.local;
    expect(map.get('k')).toEqual({ a: 0, x: 1, y: 2 });
  });

  it('touches what the page before has set anew and not sent', async () => {
    let nowMs = Date.now();
    const storage = new HeldStore();
    const before = connect({ storage, now: () => nowMs });
    await before.getMap('m').synced;
    await before.getMap('m').set('k', { a: 0 }, { maxIdleMs: 60_000 }).server;
    before.connection.pause();
    before.getMap('m').set('k', { a: 1 }, { maxIdleMs: 60_000 });
    await before.close();
    nowMs += 50_000;
    const held = new Deferred<void>();
    storage.held = held.promise;
    const client = connect({ storage, now: () => nowMs });
    client.connection.pause();
    const map = client.getMap('m');
    await until('the entry shows', () => map.has('k'));
    map.touch('k');
    held.resolve();
    await map.loaded;
    nowMs += 20_000;
    expect(map.peek('k')).toEqual({ a: 1 });
  });

  it('is refused if it is no value, whatever is set behind it', async () => {
    const map = connect().getMap<{ at: Date } | null>('m');
    const { server } = map.update('k', { at: new Date() });
    map.set('k', null);
    expect(await server).toMatchObject({ code: 'INVALID_VALUE' });
  });

  it('comes before what is written as loading ends', async () => {
    const storage = new MemoryStore();
    await keepAsValue(storage);
    const map = connect({ storage }).getMap<Record<string, number>>('m');
    const later = map.loaded.then(() => map.update('k', { y: 2 }).server);
    await Promise.all([map.update('k', { x: 1 }).server, later]);
    expect(map.get('k')).toEqual({ a: 0, x: 1, y: 2 });
  });

  it('comes before what a listener writes between two that have waited', async () => {
    const storage = new MemoryStore();
    await keepAsValue(storage);
    const map = connect({ storage }).getMap<Record<string, number>>('m');
    map.subscribe(() => {});
    const end = map.onWrite(() => {
      end();
      map.update('k', { z: 3 });
    });
    await Promise.all([{ x: 1 }, { y: 2 }].map((fields) => map.update('k', fields).server));
    expect(map.get('k')).toEqual({ a: 0, x: 1, y: 2, z: 3 });
  });

  it.each(['greets', 'refuses a write'])(
    'keeps its order where the server %s meanwhile, and the clock turns out to be ahead',
    async (how) => {
      const storage = new HeldStore();
      const held = new Deferred<void>();
      storage.held = held.promise;
      const now = (): number => Date.now() + 300_000;
      if (how !== 'greets') {
        peer.serverMs = now;
        peer.script = (message) => {
          if (message.type !== 'OPS') return null;
          [peer.serverMs, peer.script] = [Date.now, () => null];
          const rejections = [...idsOf(message.runs)].map(
            (opId) => ({ opId, code: 'FUTURE_STAMP', text: '' }) as const,
          );
          return [{ ...peer.ack(message), runs: [], rejections }];
        };
      }
      const client = connect({ storage, now });
      const [notes, tags] = [client.getMap<object>('notes'), client.getORMap('tags')];
      const writes = [
        notes.delete('k'),
        notes.set('k', { a: 1 }),
        notes.update('k', { b: 2 }),
        notes.update('l', { a: 1 }),
        notes.set('l', { b: 2 }),
        tags.remove('k', 'x'),
        tags.add('k', 'x'),
      ];
      expect(notes.get('k')).toEqual({ a: 1, b: 2 });
      await until('the time is known', () => (client.connection.clockOffsetMs ?? 0) < -60_000);
      held.resolve();
      const results = await Promise.all(writes.map(({ server }) => server));
      expect([notes.get('k'), notes.get('l'), tags.get('k')]).toEqual([
        { a: 1, b: 2 },
        { b: 2 },
        ['x'],
      ]);
      // But for the removal, which had nothing to send.
      for (const result of results.filter((_, i) => i !== 5)) {
        expect(result.ok && result.stamp.ms).toBeLessThan(Date.now() + 5_000);
      }
    },
  );

  it('keeps nothing else from being sent while the clock is right', async () => {
    const storage = new HeldStore();
    const held = new Deferred<void>();
    storage.held = held.promise;
    const notes = connect({ storage }).getMap('notes');
    notes.delete('k');
    expect(await notes.set('l', 1).server.finally(held.resolve)).toMatchObject({ ok: true });
  });

  it('is there for who has waited until the map is loaded', async () => {
    const storage = new MemoryStore();
    const before = await live(connect({ storage }));
    await before.getMap('m').set('k', { a: 0 }).server;
    await before.close();
    const map = connect({ storage }).getMap<Record<string, number>>('m');
    const read = map.loaded.then(() => map.get('k'));
    map.update('k', { x: 1 });
    expect(await read).toEqual({ a: 0, x: 1 });
  });

  it('is what was passed in at the call, though the application changes that', async () => {
    const client = connect();
    const [notes, tags] = [client.getMap<object>('notes'), client.getORMap<object>('tags')];
    const form = { title: 'report', tags: ['a'], draft: undefined };
    const member = { id: 1 };
    notes.set('k', { draft: true });
    notes.update('k', form);
    for (const id of [1, 2]) tags.add('k', { id });
    const removal = tags.remove('k', member);
    const early = client.getMap<object>('others').update('k', form);
    form.title = '';
    form.tags.length = 0;
    member.id = 2;
    await Promise.all([removal.server, early.server]);
    expect(tags.get('k')).toEqual([{ id: 2 }]);
    const updates = peer.operations.filter(({ cell }) => cell.kind === 'fields' && !cell.base);
    const sent = { names: ['tags', 'draft', 'title'], values: [['a'], undefined, 'report'] };
    expect(updates.map(({ cell }) => cell)).toMatchObject([sent, sent]);
  });

  it('is refused if it has no end, and not followed for long', async () => {
    let looks = 0;
    const loop: object = {
      get loop() {
        looks++;
        return loop;
      },
    };
    const { local } = connect().getMap<object>('notes').update('k', loop);
    expect(await local).toMatchObject({ code: 'INVALID_VALUE' });
    expect(looks).toBeLessThan(500);
  });

  it('meets what the page before had not sent, though the map is released at once', async () => {
    const storage = new MemoryStore();
    const before = connect({ storage });
    before.connection.pause();
    await before.getORMap('tags').add('k', 'x').local;
    await before.close();
    const client = connect({ storage, now: () => Date.now() + 1 });
    const removal = client.getORMap('tags').remove('k', 'x');
    client.release('tags');
    await removal.server;
    expect(peer.operations).toHaveLength(2);
    await until('the map is let go of', () => peer.of('UNSUBSCRIBE').length === 1);
  });
});
