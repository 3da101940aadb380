import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { bundleFixture, launchProfile, type Site, serve } from '../support/browser.ts';
import { NodeProcess } from '../support/node-process.ts';
import type {} from './fixture.ts';

let site: Site;
let node: NodeProcess;
let profile: string;

beforeAll(async () => {
  site = await serve(await bundleFixture());
  node = await NodeProcess.start(`topgun.http.allowed-origins = ["${new URL(site.url).origin}"]`);
});

afterAll(async () => {
  await node?.remove();
  await site?.stop();
});

beforeEach(async () => {
  profile = await mkdtemp(join(tmpdir(), 'topgun-profile-'));
});

afterEach(async () => {
  await rm(profile, { recursive: true, maxRetries: 5 });
});

/** From the start of the browser to its end. */
async function visit<T>(use: (page: Page) => Promise<T>): Promise<T> {
  const context = await launchProfile(profile);
  try {
    const page = await context.newPage();
    await page.goto(site.url);
    await page.waitForFunction(() => 'fixture' in globalThis);
    return await use(page);
  } finally {
    await context.close();
  }
}

/** Writes a value that Chromium keeps in a file of its own and a small one; then that file goes, as by a cleaner of disks. */
async function writeAndLoseFile(map: string, state: 'online' | 'offline'): Promise<void> {
  await visit((page) =>
    page.evaluate(
      async ([url, name, isOffline]) => {
        const client = new fixture.TopGunClient({ url });
        if (isOffline) client.connection.pause();
        const files = client.getMap<Uint8Array>(name);
        await (isOffline ? files.loaded : files.synced);
        // Random, as what can be compressed stays in the database.
        const large = Uint8Array.from({ length: 200_000 }, () => Math.random() * 256);
        const writes = [files.set('large', large), files.set('small', new Uint8Array(1))];
        await Promise.all(writes.map((write) => (isOffline ? write.local : write.server)));
        await client.close();
      },
      [node.url, map, state === 'offline'] as const,
    ),
  );
  const all = await readdir(profile, { recursive: true, withFileTypes: true });
  const files = all.filter((it) => it.isFile() && it.parentPath.includes('.indexeddb.blob'));
  expect(files).not.toEqual([]);
  for (const { parentPath, name } of files) await rm(join(parentPath, name));
}

/** The keys that are shown and those of refused writes: at once, or when the node has told all and has all. */
function look(
  map: string,
  state: 'online' | 'offline',
): Promise<Record<'shown' | 'refused', string[]>> {
  return visit((page) =>
    page.evaluate(
      async ([url, name, isOffline]) => {
        const client = new fixture.TopGunClient({ url });
        if (isOffline) client.connection.pause();
        const refused: string[] = [];
        client.outbox.onRejected(({ item }) => refused.push(item.key));
        const files = client.getMap<Uint8Array>(name);
        await (isOffline ? files.loaded : files.synced);
        while (!isOffline && client.outbox.size > 0) await new Promise(requestAnimationFrame);
        const shown = Array.from(files.entries(), ([key]) => key).sort();
        await client.close();
        return { shown, refused };
      },
      [node.url, map, state === 'offline'] as const,
    ),
  );
}

describe.skipIf(process.env.FIREFOX ?? process.env.WEBKIT_DRIVER)(
  'a Chromium that has lost the file of a large value',
  () => {
    it('shows the rest of its map, and keeps the value anew once the node has told it', async () => {
      await writeAndLoseFile('kept', 'online');
      expect.soft((await look('kept', 'offline')).shown).toEqual(['small']);
      expect((await look('kept', 'online')).shown).toEqual(['large', 'small']);
      expect((await look('kept', 'offline')).shown).toEqual(['large', 'small']);
    });

    it('tells once of the write that is lost, and sends the others', async () => {
      await writeAndLoseFile('unsent', 'offline');
      expect(await look('unsent', 'online')).toEqual({ shown: ['small'], refused: [''] });
      expect(await look('unsent', 'offline')).toEqual({ shown: ['small'], refused: [] });
    });
  },
);
