// Stores texts under PUT and GET /values/NAME. Every instance holds the data, and may be replaced at any time.
// POST /jobs/NAME adds a job for worker.ts.
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { open } from "aspen";

const VALUE_BYTES_MAX = 8 * 1024 * 1024;
/** The timeout of a readiness probe must be longer than this. */
const READY_MS = 2_000;
/** The platform's grace period must cover DRAIN_MS, this time, and 30 s for `close`. */
const LAST_REQUESTS_MS = 5_000;
const { DATA = "data", PORT = "8080", DRAIN_MS = "5000", LISTEN, PEERS, VOTERS, ASPEN_SECRET } = process.env;
const { BACKUPS, BACKUPS_EVERY_MS = "3600000" } = process.env;

// The first process of a container ignores signals that have no handler, so this comes before the wait of `open`.
const stopping = new AbortController();
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => stopping.abort());
// After a failed hand-over, this disk may have data that no other has. The exit code tells a deploy to keep it.
process.on("warning", (warning) => {
  if ("code" in warning && warning.code === "ASPEN_HAND_OVER") process.exitCode = 1;
});

const aspen = await open({
  directory: DATA,
  listen: LISTEN,
  peers: PEERS?.split(","),
  voters: VOTERS === undefined ? undefined : Number(VOTERS),
  secret: ASPEN_SECRET,
  backups: BACKUPS === undefined ? undefined : { to: BACKUPS, everyMs: Number(BACKUPS_EVERY_MS), restore: "latest" },
  logger: console,
  signal: stopping.signal,
  onError: (error) => {
    console.error(error);
    process.exit(1);
  },
}).catch((error: unknown) => {
  if (stopping.signal.aborted) process.exit();
  throw error;
});

async function answer(request: IncomingMessage): Promise<[status: number, body?: string]> {
  const { method, url = "", headers } = request;
  if (url === "/ready") {
    // A majority must confirm a read of any key, so this throws on an instance that is cut off.
    await aspen.get("ready", { deadlineMs: READY_MS });
    return [stopping.signal.aborted ? 503 : 200];
  }
  if (url.startsWith("/jobs/")) {
    if (method !== "POST") return [405];
    await aspen.queue<string>("count-words").add(url.slice("/jobs/".length));
    return [202];
  }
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
      // An open connection stays with this instance even after a proxy has removed it, so the client must reconnect.
      if (stopping.signal.aborted) response.setHeader("connection", "close");
      response.writeHead(status).end(body);
    });
});
await once(server.listen(Number(PORT)), "listening");

if (!stopping.signal.aborted) await once(stopping.signal, "abort");
// Proxies learn of a stop late, and `server.close` cuts idle connections on which a request may just be arriving.
// So the instance serves for another 5 s, which is as long as Node.js lets clients keep an idle connection.
await sleep(Number(DRAIN_MS));
setTimeout(() => server.closeAllConnections(), LAST_REQUESTS_MS).unref();
await once(server.close(), "close");
await aspen.close();
