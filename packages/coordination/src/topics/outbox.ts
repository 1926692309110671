/**
 * Batches the messages that a client publishes to one topic. One write of a topic is in flight at a time, which keeps
 * the order of the messages. Messages that arrive meanwhile share the next write. When a write fails, all later waiting
 * messages fail too, so that subscribers never see a burst with a gap in it.
 */
import { AspenError } from "@aspenjs/runtime";
import { throwIfAborted } from "@aspenjs/runtime/internal";
import { isOutage, type Keyspace } from "@aspenjs/store-kit/internal";
import type { Context } from "@aspenjs/store-kit/internal/primitives";
import { encodeMessageBatch, LENGTH_BYTES } from "./message-batch.ts";

/** The most bytes in one write, so that it does not delay other clients' writes. A larger message is sent alone. */
const BATCH_BYTES_MAX = 256 * 1_024;
const WAITING_BYTES_MAX = 64 * 1_048_576;
const WAITING_MESSAGES_MAX = 100_000;
/**
 * The most writes in flight for all topics of a client. Publishing to thousands of topics must leave room for the
 * client's other calls.
 */
const WRITES_AT_A_TIME = 500;
const HELD_WRITES_MAX = 5_000;
/** A topic's key expires quickly, because subscribers get its writes through a watch and never read the key itself. */
const KEY_TTL_MS = 1_000;
const NOT_APPLIED = { outcome: "not_applied" };

interface Batch extends PromiseWithResolvers<void> {
  readonly messages: Uint8Array[];
  bytes: number;
}

interface Outbox {
  /**
   * The batches that wait. The batch that is being written is not among them, but `bytes` and `count` still include it.
   */
  readonly batches: Batch[];
  bytes: number;
  count: number;
}

/** The outboxes of one context, by the topic's key. A topic has an outbox only while it has messages to write. */
class Outboxes {
  readonly byKey = new Map<string, Outbox>();
}

class Writes {
  count = 0;
  readonly waiting: PromiseWithResolvers<void>[] = [];
}

export function post(context: Context, key: string, message: Uint8Array): Promise<void> {
  throwIfAborted(context.closing);
  const outboxes = context.state.get(Outboxes).byKey;
  const outbox = outboxes.get(key) ?? { batches: [], bytes: 0, count: 0 };
  const bytes = LENGTH_BYTES + message.length;
  if (outbox.count === WAITING_MESSAGES_MAX || outbox.bytes + bytes > WAITING_BYTES_MAX) {
    throw new AspenError(
      bytes > WAITING_BYTES_MAX ? "value_too_large" : "resource_exhausted",
      "at most 100,000 messages and 64 MiB can wait for a topic; await publish before you send more",
      { details: NOT_APPLIED },
    );
  }
  let batch = outbox.batches.at(-1);
  if (batch === undefined || batch.bytes + bytes > BATCH_BYTES_MAX) {
    batch = { ...Promise.withResolvers<void>(), messages: [], bytes: 0 };
    outbox.batches.push(batch);
  }
  // The message is copied, because the caller may reuse its buffer.
  batch.messages.push(new Uint8Array(message));
  batch.bytes += bytes;
  outbox.bytes += bytes;
  outbox.count += 1;
  if (!outboxes.has(key)) {
    outboxes.set(key, outbox);
    void context.keepLeaseDuring(async () => {
      while (outbox.count > 0) await writeNext(context, key, outbox);
      outboxes.delete(key);
    });
  }
  return batch.promise;
}

async function writeNext({ store, keyspace, retryClock }: Context, key: string, outbox: Outbox): Promise<void> {
  // Wait one tick of the event loop, so that the other messages of this tick join the batch.
  await new Promise<void>((resolve) => retryClock.defer(resolve));
  const batch = outbox.batches.shift() as Batch;
  try {
    await withRoom(keyspace, () =>
      store.write({ kind: "set", key, value: encodeMessageBatch(batch.messages), ttlMs: KEY_TTL_MS }),
    );
    outbox.bytes -= batch.bytes;
    outbox.count -= batch.messages.length;
    batch.resolve();
  } catch (cause) {
    batch.reject(cause);
    rejectAfter(cause, outbox.batches.splice(0));
    outbox.bytes = outbox.count = 0;
  }
}

async function withRoom({ root, pipeline }: Keyspace, write: () => Promise<unknown>): Promise<void> {
  const writes = root.state.get(Writes);
  // Writes that are blocked in the client, for example behind the deletion of their namespace, do not count towards the
  // limit, so that other topics continue.
  if (writes.count < WRITES_AT_A_TIME + Math.min(pipeline.heldCount, HELD_WRITES_MAX)) writes.count += 1;
  else {
    const room = Promise.withResolvers<void>();
    writes.waiting.push(room);
    await room.promise;
  }
  try {
    await write();
  } catch (cause) {
    // In an outage the waiting writes fail at once, because each group of them would otherwise wait for its own
    // deadline.
    if (isOutage(cause)) rejectAfter(cause, writes.waiting.splice(0));
    throw cause;
  } finally {
    const next = writes.waiting.shift();
    if (next) next.resolve();
    else writes.count -= 1;
  }
}

function rejectAfter(cause: unknown, waiting: readonly PromiseWithResolvers<void>[]): void {
  const code = cause instanceof AspenError ? cause.code : "internal";
  const error = new AspenError(code, "an earlier message could not be published", { details: NOT_APPLIED, cause });
  for (const later of waiting) later.reject(error);
}
