/** Aspen stores the data. The files of the page need a service worker to load without the server. */
export async function keepPageOffline(): Promise<void> {
  await navigator.serviceWorker.register("/offline.js");
  const scripts = [...document.scripts].map(({ src }) => src);
  const styles = [...document.styleSheets].flatMap(({ href }) => href ?? []);
  await (await caches.open("notes")).addAll(["/", ...scripts, ...styles]);
}
