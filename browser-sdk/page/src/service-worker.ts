/**
 * Keeps this page, so that it opens with no network too. The page itself comes from the node whenever that answers;
 * its assets have their hash in their names and never change.
 */

/** The events that the library for pages does not declare. */
interface ExtendableEvent extends Event {
  waitUntil(work: Promise<unknown>): void;
}
interface FetchEvent extends ExtendableEvent {
  readonly request: Request;
  respondWith(response: Promise<Response>): void;
}

declare const registration: ServiceWorkerRegistration;

const CACHE = 'topgun-page';
/** A network that takes a request and is silent is as good as none where the page is kept. */
const SILENCE_MS = 3000;
/** Another page has none: the next thing that a node serves at this address is often an application of one's own. */
const MARK = 'data-kept-by="topgun-page"';
const ASSET = /(?:src|href)="(\/[^"]+)"/g;

/** No answer, or that of a proxy whose nodes are down or that has too much to do. */
function isFailure(page: Response): boolean {
  return page.type === 'error' || page.status >= 500 || page.status === 429;
}

/** Puts the page and what it names in the cache, and takes out what it no longer names. */
async function keep(page: Response): Promise<void> {
  if (isFailure(page)) return;
  const html = await page.clone().text();
  if (!html.includes(MARK)) {
    await caches.delete(CACHE);
    await registration.unregister();
    return;
  }
  const cache = await caches.open(CACHE);
  const assets = Array.from(html.matchAll(ASSET), (match) => match[1] ?? '');
  const held = (await cache.keys()).map((request) => new URL(request.url).pathname);
  await cache.addAll(assets.filter((asset) => !held.includes(asset)));
  await cache.put('/', page);
  for (const path of held) if (path !== '/' && !assets.includes(path)) await cache.delete(path);
}

async function answer(event: FetchEvent): Promise<Response> {
  if (event.request.mode !== 'navigate') {
    return (await caches.match(event.request, { cacheName: CACHE })) ?? fetch(event.request);
  }
  const kept = await caches.match('/', { cacheName: CACHE });
  const fetched = fetch(event.request).catch(() => Response.error());
  // Also what comes too late to be shown, or a slow network would show the same page for ever.
  event.waitUntil(fetched.then((page) => keep(page.clone())));
  const answers = [fetched];
  if (kept !== undefined) {
    answers.push(new Promise((resolve) => setTimeout(resolve, SILENCE_MS, Response.error())));
  }
  const page = await Promise.race(answers);
  return isFailure(page) ? (kept ?? page) : page;
}

addEventListener('install', (event) => {
  (event as ExtendableEvent).waitUntil(fetch('/').then(keep));
});

addEventListener('fetch', (event) => {
  const request = event as FetchEvent;
  const { pathname } = new URL(request.request.url);
  const page = request.request.mode === 'navigate' && pathname === '/';
  const asset = pathname.startsWith('/assets/') || pathname === '/favicon.svg';
  if (page || asset) request.respondWith(answer(request));
});
