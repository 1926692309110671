// Stores texts under PUT and GET /values/NAME. Every instance holds the data, and may be replaced at any time.
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import { open } from "aspen";

const VALUE_BYTES_MAX = 8 * 1024 * 1024;
/** With the 30 s that `close` needs, this is the grace of 35 s in the Compose file and the manifests. */
const LAST_REQUESTS_MS = 5_000;
const { DATA = "data", PORT = "8080", LISTEN, PEERS, VOTERS, ASPEN_SECRET } = process.env;

// The first process of a container ignores signals that have no handler, so this comes before the wait of `open`.
const stopping = new AbortController();
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => stopping.abort());

const aspen = await open({
  directory: DATA,
  listen: LISTEN,
  peers: PEERS?.split(","),
  voters: VOTERS === undefined ? undefined : Number(VOTERS),
  secret: ASPEN_SECRET,
  logger: console,
  signal: stopping.signal,
  onError: (error) => {
    console.error(error);
    process.exit(1);
  },
}).catch((error: unknown) => {
  if (stopping.signal.aborted) process.exit(0);
  throw error;
});

async function answer(request: IncomingMessage): Promise<[status: number, body?: string]> {
  const { method, url = "", headers } = request;
  // The port opens only after `open` has resolved, and closes at SIGTERM. So an instance that answers is ready.
  if (url === "/ready") return [200];
  if (!url.startsWith("/values/")) return [404];
  const key = url.slice(1);
  if (method === "GET") {
    const value = await aspen.get(key);
    return value === undefined ? [404] : [200, value];
  }
  if (method !== "PUT") return [405];
  if (headers["content-length"] === undefined) return [411];
  if (Number(headers["content-length"]) > VALUE_BYTES_MAX) return [413];
  await aspen.put(key, await text(request));
  return [204];
}

const server = createServer((request, response) => {
  void answer(request)
    .catch((error: unknown) => [503, String(error)] as const)
    .then(([status, body]) => {
      response.setHeader("content-type", "text/plain; charset=utf-8");
      // A connection that stays open would hold up the stop.
      if (stopping.signal.aborted) response.setHeader("connection", "close");
      response.writeHead(status).end(body);
    });
});
await once(server.listen(Number(PORT)), "listening");

if (!stopping.signal.aborted) await once(stopping.signal, "abort");
setTimeout(() => server.closeAllConnections(), LAST_REQUESTS_MS).unref();
await once(server.close(), "close");
await aspen.close();
