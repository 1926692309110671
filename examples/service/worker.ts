// Runs the jobs that server.ts adds. A worker is only a client, so it needs no disk and no port, and has no vote.
import { once } from "node:events";
import { connect } from "aspen";

/** The platform's grace period must be longer than this. */
const LAST_JOBS_MS = 20_000;
const { PEERS, ASPEN_SECRET } = process.env;

const stopping = new AbortController();
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => stopping.abort());
const stopped = once(stopping.signal, "abort");

// If no instance answers, this throws, and the platform starts the worker again.
const aspen = await connect({ peers: PEERS?.split(","), secret: ASPEN_SECRET, signal: stopping.signal }).catch(
  (error: unknown) => {
    if (stopping.signal.aborted) process.exit();
    throw error;
  },
);

// A job may run again after a crash or a restore, which does no harm here.
const worker = aspen.queue<string>("count-words").work(async (name) => {
  const words = (await aspen.get(`values/${name}`))?.match(/\S+/g) ?? [];
  await aspen.put(`values/${name}.words`, String(words.length));
});

await Promise.race([stopped, worker.closed]);
// Jobs that take longer return to the queue.
await worker.close({ timeoutMs: LAST_JOBS_MS });
await aspen.close();
