import { isUtf8 } from "node:buffer";
import { bytes } from "aspen";
import { PAGE_SIZE } from "./redis.ts";
import { shortened } from "./report.ts";
import { type Item, receiptOf, RECEIPTS, type Run, storeOnce } from "./run.ts";

/** Aspen's session stores keep a session as JSON under this prefix and its id, unless they get a `namespace`. */
const SESSIONS = "sessions/";
/** The stores turn other ids into hashes. */
const PLAIN_SESSION_ID = /^[ -"$-~]{1,230}$/;
const RESERVED = ["coordination/", SESSIONS, RECEIPTS];
/** The strings that BullMQ keeps for a queue: counters, locks and ids for deduplication. */
const STRING_OF_QUEUE = /^(id|pc|limiter|stalled-check|de:.*|.*:lock)$/s;
const BATCH_BYTES_MAX = 4 * 1_048_576;

export async function copyKeys(run: Run, queues: ReadonlySet<string>): Promise<void> {
  const copy = async (keys: readonly string[]): Promise<void> => {
    const items = (await Promise.all(keys.map((key) => read(run, key)))).filter((item) => item !== undefined);
    // Keys have no order, so their transactions can share the waits for the network and the disks.
    const writes = [];
    while (items.length > 0) writes.push(storeOnce(run, items.splice(0, PAGE_SIZE)));
    await Promise.all(writes);
  };
  for await (const page of run.redis.scanBufferStream({ count: 1_000 }) as AsyncIterable<Buffer[]>) {
    run.signal.throwIfAborted();
    const batch: string[] = [];
    let batchBytes = 0;
    for (const found of await Promise.all(page.map((name) => examine(run, queues, name)))) {
      if (found === undefined) continue;
      batch.push(found.key);
      batchBytes += found.sizeBytes;
      if (batchBytes < BATCH_BYTES_MAX) continue;
      await copy(batch.splice(0));
      batchBytes = 0;
    }
    await copy(batch);
  }
}

function labelOf({ sessionPrefix }: Run, key: string): string {
  return key.startsWith(sessionPrefix) ? `key ${sessionPrefix}…` : `key ${shortened(key)}`;
}

/** Returns the key and the size of its value if it is a string that should be copied. */
async function examine(run: Run, queues: ReadonlySet<string>, name: Buffer) {
  const key = name.toString();
  const skip = (reason: string) => run.report.notCopied(labelOf(run, key), reason);
  if (!isUtf8(name)) return skip("its name is not UTF-8");
  const type = await run.redis.type(key);
  if (type === "none") return run.report.count("expired");
  const colon = [...key.matchAll(/:/g)].findLast(({ index }) => queues.has(key.slice(0, index)));
  // `copyQueue` copies or lists what belongs to a queue.
  if (colon && (type !== "string" || STRING_OF_QUEUE.test(key.slice(colon.index + 1)))) return undefined;
  if (type !== "string") {
    const isOfBull = key.startsWith(`${run.bullPrefix}:`);
    return skip(`it is a ${type}${isOfBull ? " of no BullMQ queue; let the queues of Bull 3 or 4 run empty" : ""}`);
  }
  return { key, sizeBytes: await run.redis.strlen(key) };
}

async function read(run: Run, key: string): Promise<Item | undefined> {
  const label = labelOf(run, key);
  const skip = (reason: string) => run.report.notCopied(label, reason);
  const [value, ttlMs] = await Promise.all([run.redis.getBuffer(key), run.redis.pttl(key)]);
  // PTTL answers -2 for a key that is gone, and -1 for one without a lifetime.
  if (value === null || ttlMs === -2) return run.report.count("expired");
  const endMs = ttlMs === -1 ? Infinity : performance.now() + ttlMs;

  const id = key.startsWith(run.sessionPrefix) ? key.slice(run.sessionPrefix.length) : undefined;
  if (id === undefined) {
    if (isSession(value)) {
      const withoutId = label.replace(/(?<=^key |:)[^:]*$/, "…");
      return run.report.notCopied(withoutId, "it is a session with another prefix; run again with --session-prefix");
    }
    if (RESERVED.some((prefix) => key.startsWith(prefix))) return skip("its prefix is reserved in Aspen");
  } else {
    if (!isSession(value)) return skip("its value is not a session in JSON");
    if (!PLAIN_SESSION_ID.test(id)) return skip("a session id must be 1 to 230 characters of ASCII without #");
  }
  const target = id === undefined ? key : SESSIONS + id;
  return {
    kind: id === undefined ? "keys" : "sessions",
    label,
    receipt: receiptOf("key", target),
    content: value,
    isTaken: async (tx) => (await tx.withCodec(bytes()).get(target)) !== undefined,
    write: (tx) => tx.withCodec(bytes()).put(target, value, { ttlMs: Math.max(1, endMs - performance.now()) }),
  };
}

function isSession(value: Buffer): boolean {
  try {
    return (
      value.includes("originalMaxAge") &&
      (JSON.parse(value.toString()) as { cookie?: { originalMaxAge?: unknown } }).cookie?.originalMaxAge !== undefined
    );
  } catch {
    // The value is not JSON.
    return false;
  }
}
