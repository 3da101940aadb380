import { describe, expect, it } from 'vitest';
import { connect, live, peer } from '../test/support/clients.ts';
import type { LocalResult } from './api.ts';
import { Deferred } from './deferred.ts';
import { MemoryStore } from './memory-store.ts';
import type { StoredOp } from './store.ts';

describe('a write that is refused', () => {
  it('is not found by the next page beside what a listener has written for it', async () => {
    /** What a crash would leave, as the listener's write is stored. */
    const left = new Deferred<readonly StoredOp[]>();
    class Watched extends MemoryStore {
      override async append(ops: readonly StoredOp[]): Promise<void> {
        await super.append(ops);
        for (const { writer, id } of ops) if (id === 2) left.resolve(await this.readOps(writer));
      }
    }
    peer.script = (message) => (message.type === 'OPS' ? [peer.refuse(message, 'STALE')] : null);
    const before = await live(connect({ storage: new Watched() }));
    const likes = before.getCounters('likes');
    await likes.synced;
    before.outbox.onRejected(({ value }) => {
      before.connection.pause();
      likes.add('a', value as number);
    });
    likes.add('a', 5);
    const storage = new MemoryStore();
    await storage.append(await left.promise);
    await before.close();

    const client = connect({ storage });
    client.connection.pause();
    const again = client.getCounters('likes');
    await again.loaded;
    expect([again.get('a'), client.outbox.size]).toEqual([5, 1]);
    await client.close();
    const [writer = ''] = await storage.writers();
    expect(await storage.readOps(writer)).toMatchObject([{ id: 2 }]);
  });

  it('leaves the room that a disk still has to what a listener writes', async () => {
    class Filled extends MemoryStore {
      room = Infinity;
      override async append(ops: readonly StoredOp[]): Promise<void> {
        if (ops.some(({ cell }) => cell.length > this.room)) throw new Error('the disk is full');
        await super.append(ops);
      }
    }
    const storage = new Filled();
    const client = await live(connect({ storage }));
    const notes = client.getMap('notes');
    const kept = new Deferred<LocalResult>();
    client.outbox.onRejected(() => {
      client.connection.pause();
      kept.resolve(notes.set('b', 'short').local);
    });
    peer.script = (message) => (message.type === 'OPS' ? [peer.refuse(message, 'STALE')] : null);
    await notes.set('a', 'x'.repeat(50_000)).local;
    storage.room = 1_000;
    expect(await kept.promise).toEqual({ ok: true });
  });

  it('is not stored again where all is forgotten', async () => {
    const storage = new MemoryStore();
    const client = connect({ storage });
    client.connection.pause();
    const write = client.getMap('notes').set('a', 1);
    await client.forget();
    expect(await write.server).toMatchObject({ code: 'FORGOTTEN' });
    expect(await storage.writers()).toEqual([]);
  });
});
