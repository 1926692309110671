// A service worker that loads the page from the cache when the server is unreachable. `src/offline.ts` fills the cache.

/** @typedef {Event & { request: Request, respondWith(response: Promise<Response>): void }} FetchEvent */

self.addEventListener("fetch", (fetched) => {
  const event = /** @type {FetchEvent} */ (fetched);
  const { request } = event;
  if (request.method !== "GET") return;
  event.respondWith(
    fetch(request).catch(async () => (await caches.match(request, { ignoreVary: true })) ?? Response.error()),
  );
});
