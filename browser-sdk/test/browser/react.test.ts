import { fileURLToPath } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { bundleFixture, launchBrowser, type Site, serve } from '../support/browser.ts';
import { Peer } from '../support/peer.ts';
import type {} from './react-fixture.ts';

const FIXTURE = fileURLToPath(new URL('react-fixture.ts', import.meta.url));

let browser: Browser;
let site: Site;
let page: Page;
let complaints: string[];

beforeAll(async () => {
  site = await serve(await bundleFixture(FIXTURE));
  browser = await launchBrowser();
});

afterAll(async () => {
  await browser?.close();
  await site?.stop();
});

beforeEach(async () => {
  complaints = [];
  page = await browser.newPage();
  page.on('pageerror', ({ message }) => complaints.push(message));
  page.on('console', (message) => {
    if (message.type() === 'error') complaints.push(message.text());
  });
  await page.goto(site.url);
  await page.waitForFunction(() => 'reactFixture' in globalThis);
});

afterEach(async () => {
  await page.close();
  // That there is no server is an error to Firefox.
  expect(complaints.filter((it) => !it.includes('/sync'))).toEqual([]);
});

describe('the hooks', () => {
  it('give what maps of every kind hold, and what changes', async () => {
    const texts = await page.evaluate(async () => {
      const { act, hooks, offline, View } = reactFixture;
      const { useEntries, useEntry } = hooks;
      const client = offline();
      const todos = client.getMap<{ text?: string; done?: boolean }>('todos');
      const tags = client.getORMap<string>('tags');
      const likes = client.getCounters('likes');
      const [entry, entries] = [new View(), new View()];
      await entry.show(() => [useEntry(todos, 'a'), useEntry(tags, 'a'), useEntry(likes, 'a')]);
      await entries.show(() => [useEntries(todos), useEntries(tags), useEntries(likes)]);
      const before = [entry.text, entries.text];
      await act(async () => {
        todos.set('a', { text: 'milk' });
        tags.add('a', 'red');
        likes.add('a', 2);
      });
      const after = [entry.text, entries.text];
      await act(async () => {
        todos.update('a', { done: true });
        tags.remove('a', 'red');
        likes.add('a', -1);
      });
      return [before, after, [entry.text, entries.text]];
    });
    expect(texts).toEqual([
      ['[null,[],0]', '[[],[],[]]'],
      ['[{"text":"milk"},["red"],2]', '[[["a",{"text":"milk"}]],[["a",["red"]]],[["a",2]]]'],
      ['[{"done":true,"text":"milk"},[],1]', '[[["a",{"done":true,"text":"milk"}]],[],[["a",1]]]'],
    ]);
  });

  it('miss nothing that is written between a rendering and its subscription', async () => {
    const text = await page.evaluate(async () => {
      const { hooks, offline, useLayoutEffect, View } = reactFixture;
      const numbers = offline().getMap<number>('numbers');
      await numbers.loaded;
      const view = new View();
      await view.show(() => {
        useLayoutEffect(() => {
          numbers.set('a', 1);
        }, []);
        return [hooks.useEntry(numbers, 'a'), hooks.useEntries(numbers)];
      });
      return view.text;
    });
    expect(text).toBe('[1,[["a",1]]]');
  });

  it('follow the map and the key that they are given, and let go of the one before', async () => {
    const seen = await page.evaluate(async () => {
      const { act, hooks, offline, View } = reactFixture;
      const client = offline();
      const [one, two] = [client.getMap<number>('one'), client.getMap<number>('two')];
      const view = new View();
      const show = (map: typeof one, key: string): Promise<void> =>
        view.show(() => [hooks.useEntry(map, key), hooks.useEntries(map), hooks.useStatus(map)]);
      await Promise.all([one.loaded, two.loaded]);
      two.set('b', 2);
      await show(one, 'a');
      await show(two, 'b');
      const texts = [view.text];
      await act(async () => two.set('b', 3));
      texts.push(view.text);
      client.release('one');
      client.release('two');
      await Promise.resolve();
      return [texts, client.getMap('one') === one, client.getMap('two') === two];
    });
    expect(seen).toEqual([['[2,[["b",2]],"local"]', '[3,[["b",3]],"local"]'], false, true]);
  });

  it('show a part of a map that is opened where it is rendered, and let go of it for another one', async () => {
    const seen = await page.evaluate(async () => {
      const { act, hooks, offline, useLayoutEffect, View } = reactFixture;
      const client = offline();
      const open = (list: string) => client.getMap<{ list: string }>('cards', { where: { list } });
      const view = new View();
      const show = (list: string): Promise<void> =>
        view.show(() => {
          const cards = open(list);
          useLayoutEffect(() => () => void client.release(cards.name), [cards.name]);
          return hooks.useEntries(cards);
        });
      await show('todo');
      const todo = open('todo');
      await act(async () => todo.set('a', { list: 'todo' }));
      const texts = [view.text];
      await act(async () => todo.update('a', { list: 'done' }));
      texts.push(view.text);
      await show('done');
      texts.push(view.text);
      return [texts, open('todo') === todo];
    });
    const texts = ['[["a",{"list":"todo"}]]', '[]', '[["a",{"list":"done"}]]'];
    expect(seen).toEqual([texts, true]); // for it has a write that is not sent
  });

  it('show what a map holds that was let go of and is open elsewhere', async () => {
    const text = await page.evaluate(async () => {
      const { hooks, offline, View } = reactFixture;
      const client = offline();
      const before = client.getMap<number>('numbers');
      await before.loaded;
      client.release('numbers');
      await Promise.resolve();
      const now = client.getMap<number>('numbers');
      await now.set('a', 1).local;
      const view = new View();
      // StrictMode subscribes twice to the first one.
      for (const map of [client.getMap<number>('others'), before]) {
        await view.show(() => hooks.useEntries(map));
      }
      return view.text;
    });
    expect(text).toBe('[["a",1]]');
  });

  it('render nothing anew of which nothing changed', async () => {
    const renderings = await page.evaluate(async () => {
      const { act, hooks, offline, View } = reactFixture;
      const client = offline();
      const numbers = client.getMap<number>('numbers');
      numbers.set('a', 1);
      const counts = { entry: 0, entries: 0 };
      await new View().show(() => {
        counts.entry++;
        return hooks.useEntry(numbers, 'a');
      });
      await new View().show(() => {
        counts.entries++;
        return hooks.useEntries(numbers);
      });
      const mounted = { ...counts };
      await act(async () => numbers.set('b', 2));
      return [mounted, counts];
    });
    // StrictMode renders everything twice.
    expect(renderings).toEqual([
      { entry: 2, entries: 2 },
      { entry: 2, entries: 4 },
    ]);
  });

  // Only of Chromium can one ask that something is being composed.
  it.skipIf(process.env.FIREFOX).each(['useEntry', 'useEntries'] as const)(
    'keep the caret and what is being composed in a field that shows what it writes, by %s',
    async (hook) => {
      await page.evaluate((name) => {
        const { hooks, offline, View } = reactFixture;
        const notes = offline().getMap<string>('notes');
        const look = {
          useEntry: () => hooks.useEntry(notes, 'a'),
          useEntries: () => new Map(hooks.useEntries(notes)).get('a'),
        }[name];
        new View().showField(look, (text) => {
          notes.set('by', 'ada');
          notes.set('a', text);
        });
      }, hook);
      const field = page.locator('input');
      await field.pressSequentially('world');
      await field.press('Home');
      await field.pressSequentially('hello ');
      expect(await field.inputValue()).toBe('hello world');
      await field.press('End');
      const keyboard = await page.context().newCDPSession(page);
      for (const text of ['に', 'にほ', 'にほん']) {
        const end = text.length;
        await keyboard.send('Input.imeSetComposition', {
          text,
          selectionStart: end,
          selectionEnd: end,
        });
      }
      await keyboard.send('Input.insertText', { text: '日本' });
      expect(await field.inputValue()).toBe('hello world日本');
    },
  );

  it.each(['useEntries', 'useEntry of a set'] as const)(
    'show each of several inputs that a script makes in one turn, by %s',
    async (hook) => {
      await page.evaluate((name) => {
        const { hooks, offline, View } = reactFixture;
        const letters = offline().getORMap<string>('letters');
        const look = {
          useEntries: () => new Map(hooks.useEntries(letters)).get('a'),
          'useEntry of a set': () => hooks.useEntry(letters, 'a'),
        }[name];
        new View().showField(
          () => look()?.join(''),
          (text) => letters.add('a', text.slice(-1)),
        );
      }, hook);
      const shown = await page.locator('input').evaluate((field: HTMLInputElement) =>
        [...'xyz'].map((letter) => {
          field.setRangeText(letter, 9, 9);
          field.dispatchEvent(new Event('input', { bubbles: true }));
          return field.value;
        }),
      );
      expect(shown).toEqual(['x', 'xy', 'xyz']);
    },
  );

  it('take over what a server rendered', async () => {
    const texts = await page.evaluate(async () => {
      const { hooks, offline, View } = reactFixture;
      const client = offline();
      const [numbers, tags] = [client.getMap<number>('numbers'), client.getORMap<string>('tags')];
      const look = (): unknown => [
        hooks.useEntry(numbers, 'a'),
        hooks.useEntry(tags, 'a'),
        hooks.useEntries(numbers),
        hooks.useStatus(numbers),
        hooks.useConnection(client).state,
        hooks.useUnsent(client),
      ];
      numbers.set('a', 1);
      await numbers.loaded;
      const view = new View();
      view.showAsServer(look);
      const before = view.text;
      await view.takeOver(look);
      return [before, view.text];
    });
    expect(texts).toEqual([
      '[null,[],[],"loading","connecting",0]',
      '[1,[],[["a",1]],"local","paused",1]',
    ]);
  });

  it('list a set a few times, however often a turn adds to it', async () => {
    const [text, looks] = await page.evaluate(async () => {
      const { act, hooks, offline, View } = reactFixture;
      const tags = offline().getORMap<number>('tags');
      await tags.loaded;
      let looks = 0;
      const counting = {
        ...tags,
        peek: (key: string) => {
          looks++;
          return tags.peek(key);
        },
      };
      const view = new View();
      await view.show(() => hooks.useEntry(counting, 'a').length);
      await act(async () => {
        for (let i = 0; i < 500; i++) tags.add('a', i);
      });
      return [view.text, looks] as const;
    });
    expect(text).toBe('500');
    expect(looks).toBeLessThan(50);
  });

  it('list a map a few times, however often a turn writes the same again', async () => {
    const [text, listings] = await page.evaluate(async () => {
      const { act, hooks, offline, View } = reactFixture;
      const flags = offline().getMap<boolean>('flags');
      await flags.loaded;
      const setAll = (): void => {
        for (let i = 0; i < 200; i++) flags.set(`k${i}`, true);
      };
      setAll();
      let listings = 0;
      const counting = {
        ...flags,
        entries: () => {
          listings++;
          return flags.entries();
        },
      };
      const view = new View();
      await view.show(() => hooks.useEntries(counting).filter(([, isSet]) => isSet).length);
      await act(async () => {
        setAll();
        flags.set('k0', false);
      });
      return [view.text, listings] as const;
    });
    expect(text).toBe('199');
    expect(listings).toBeLessThan(50);
  });

  it('tell how it stands with the server', async () => {
    const peer = await Peer.start();
    try {
      await page.evaluate(async (url) => {
        const { act, hooks, offline, View } = reactFixture;
        const client = offline(url);
        const numbers = client.getMap<number>('numbers');
        await new View().show(() => {
          const { state, error } = hooks.useConnection(client);
          return [state, error?.code, hooks.useStatus(numbers)];
        });
        const saving = new View();
        await saving.show(() => hooks.usePending(client, numbers, 'a'));
        await act(async () => numbers.set('a', 1));
        if (saving.text !== 'true') throw new Error('it does not show what is unsent');
        // What comes from a server comes when it likes.
        globalThis.IS_REACT_ACT_ENVIRONMENT = false;
        client.connection.resume();
      }, peer.url);
      const text = (): Promise<string | null> => page.textContent('div');
      await expect.poll(text).toBe('["live",null,"synced"]');
      await expect.poll(() => page.textContent('div:nth-of-type(2)')).toBe('false');
      peer.send({ type: 'ERROR', code: 'OVERLOADED', text: '', about: null });
      await expect.poll(text).toBe('["live","OVERLOADED","synced"]');
    } finally {
      await peer.stop();
    }
  });
});
