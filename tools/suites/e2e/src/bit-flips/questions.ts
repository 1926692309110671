/** The reads that a node must answer after each bit flip. The answers leave out what changes with every start. */
import { buffer } from "node:stream/consumers";
import type { AspenClient } from "@aspenjs/client";
import type { CallOptions, WatchBatch } from "@aspenjs/kv";
import { DOCUMENT, HOUR_MS, KEY_COUNT, keyOf, PHASE_COUNT, type Sample } from "./sample-directories.ts";

export type Question = (client: AspenClient, options: CallOptions, sample: Sample) => Promise<unknown>;

const ALL_KEYS = { kind: "prefix", prefix: "k/" } as const;
const LAST_KEY = "k/written-after-the-flip";
const PHASES = Array.from({ length: PHASE_COUNT }, (_item, phase) => phase);
const KEYS_PER_GET = 100;

/**
 * The questions, in the order in which they are asked. Each is small, so that one refusal cannot hide a wrong answer
 * about other data.
 */
export const QUESTIONS: ReadonlyMap<string, Question> = new Map<string, Question>([
  ...Array.from({ length: KEY_COUNT / KEYS_PER_GET }, (_item, part): [string, Question] => {
    const keys = Array.from({ length: KEYS_PER_GET }, (_key, at) => keyOf(part * KEYS_PER_GET + at));
    return [`get ${part}`, async ({ store }, options) => (await store.getMulti({ keys }, options)).entries];
  }),
  ["last writes", lastWrites],
  ["scan", (client, options) => scan(client, options, false)],
  ["reverse scan of keys", (client, options) => scan(client, options, true)],
  ["count", async ({ store }, options) => (await store.scan({ range: ALL_KEYS, limit: 1 }, options)).count],
  ["leases", leases],
  ...PHASES.flatMap((phase): [string, Question][] => [
    [`large value ${phase}`, (client, options) => largeValue(client, options, `large/${phase}`)],
    [`long note ${phase}`, ({ documents }, options) => documents.open(DOCUMENT).get(`long/${phase}`, options)],
  ]),
  ...[0, 19, 30, 77, 149, 150].map((number): [string, Question] => [
    `note ${number}`,
    ({ documents }, options) => documents.open(DOCUMENT).get(`note/${number}`, options),
  ]),
  ["notes", ({ documents }, options) => documents.open(DOCUMENT).list({ limit: 1_000 }, options)],
  ["sql rows", sql("SELECT * FROM kv WHERE key >= 'k/' AND key < 'k/w' ORDER BY key")],
  ["sql count", sql("SELECT count(*) FROM kv WHERE key >= 'k/' AND key < 'k/w'")],
  ["sql leases", sql("SELECT * FROM leases")],
  ["history", history],
]);

async function lastWrites({ store }: AspenClient, options: CallOptions, { lastKeys }: Sample): Promise<unknown> {
  return lastKeys.length === 0 ? [] : (await store.getMulti({ keys: lastKeys }, options)).entries;
}

async function scan({ store }: AspenClient, options: CallOptions, reverse: boolean): Promise<unknown> {
  const request = { range: ALL_KEYS, limit: 10_000, reverse, keysOnly: reverse };
  const { entries, count, isTruncated } = await store.scan(request, options);
  return { entries, count, isTruncated };
}

async function leases({ store }: AspenClient, options: CallOptions): Promise<unknown> {
  const found = [];
  for (const { leaseId, ttlMs, remainingMs } of (await store.listLeases({}, options)).leases) {
    const { keys, keyCount } = await store.getLease({ leaseId, keysLimit: 100 }, options);
    found.push({ leaseId, ttlMs, remainingHours: Math.round(remainingMs / HOUR_MS), keys, keyCount });
  }
  return found;
}

async function largeValue({ store }: AspenClient, options: CallOptions, key: string): Promise<unknown> {
  const stream = await store.getStream({ key }, options);
  return stream && buffer(stream);
}

function sql(statement: string): Question {
  return async (client, options) => (await client.sql.query({ sql: statement }, options)).rows;
}

/**
 * Reads all past changes with a watch. A new write marks the end, so that a missing revision shows as a wrong answer
 * and not as a timeout.
 */
async function history({ store }: AspenClient, options: CallOptions): Promise<unknown> {
  const { revision } = await store.write({ kind: "set", key: LAST_KEY, value: new Uint8Array() }, options);
  await using watch = await store.watch({ filter: ALL_KEYS, fromRevision: 1, withPrevious: true }, options);
  const batches: WatchBatch[] = [];
  for await (const batch of watch) {
    if (batch.revision >= revision) return batches;
    if (batch.changes.length > 0) batches.push(batch);
  }
  options.signal?.throwIfAborted();
  return "the watch ended without an error";
}
