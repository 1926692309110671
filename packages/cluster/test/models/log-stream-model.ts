import type { LogBatch, LogSubscription } from "@aspenjs/kv";
import type { LogIndex } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import * as fc from "fast-check";
import { expect } from "vitest";
import { ServedLog } from "../served-log.ts";

const KEYS = ["a", "b", "ba", "c"] as const;
const NODE_COUNT = 3;

/** Reads one batch at a time, and keeps all of them. */
export class SteppedReader {
  readonly batches: LogBatch[] = [];
  end: AspenError | undefined;
  readonly #reader: AsyncIterator<LogBatch, undefined>;
  #isReading = false;

  constructor(subscription: LogSubscription) {
    this.#reader = subscription[Symbol.asyncIterator]();
  }

  get indices(): LogIndex[] {
    return this.batches.flatMap(({ records }) => records.map(({ index }) => index));
  }

  get throughIndex(): LogIndex {
    return this.batches.at(-1)?.throughIndex ?? 0;
  }

  /** Asks for the next batch, without waiting for it. */
  read(): void {
    if (this.#isReading || this.end !== undefined) return;
    this.#isReading = true;
    this.#reader.next().then(
      ({ done, value }) => {
        this.#isReading = false;
        if (done !== true) this.batches.push(value);
      },
      (error: unknown) => {
        this.#isReading = false;
        if (!(error instanceof AspenError)) throw error;
        this.end = error;
      },
    );
  }
}

const node = fc.integer({ min: 1, max: NODE_COUNT });
const step = fc.oneof(
  fc.record({
    kind: fc.constant("commit" as const),
    keys: fc.array(fc.subarray([...KEYS], { minLength: 1 }), { minLength: 1, maxLength: 5 }),
  }),
  fc.record({ kind: fc.constant("apply" as const), node, back: fc.nat({ max: 3 }) }),
  fc.record({ kind: fc.constant("purge" as const), node, keep: fc.nat({ max: 8 }) }),
  fc.record({ kind: fc.constant("purgeAll" as const), keep: fc.nat({ max: 3 }) }),
  fc.record({ kind: fc.constant("reset" as const), node }),
  fc.record({ kind: fc.constant("forget" as const), node }),
  fc.record({ kind: fc.constant("read" as const) }),
  fc.record({ kind: fc.constant("read" as const) }),
  fc.record({ kind: fc.constant("pass" as const), ms: fc.constantFrom(1, 3, 20, 1_500) }),
);
type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;

const scenario = fc.record({
  steps: fc.array(step, { minLength: 10, maxLength: 50 }),
  committedBefore: fc.nat({ max: 12 }),
  fromIndex: fc.integer({ min: 1, max: 15 }),
  keyPrefixes: fc.constantFrom<readonly string[]>([], ["b"], ["a", "c"]),
});
type Scenario = typeof scenario extends fc.Arbitrary<infer Value> ? Value : never;

/** How often subscriptions ended, stayed whole, and left entries out. A case that never occurs is not tested. */
export interface LogStreamCounts {
  lagged: number;
  whole: number;
  filtered: number;
}

/** KG1 and KG2, and their counterparts in the client, while nodes compact their logs, lag and lose connections. */
export async function checkLogStreams(parameters: fc.Parameters<[Scenario]>): Promise<LogStreamCounts> {
  const counts: LogStreamCounts = { lagged: 0, whole: 0, filtered: 0 };
  await fc.assert(
    fc.property(scenario, (drawn) => checkScenario(drawn, counts)),
    parameters,
  );
  return counts;
}

async function checkScenario(drawn: Scenario, counts: LogStreamCounts): Promise<void> {
  const { steps, committedBefore, fromIndex, keyPrefixes } = drawn;
  const log = await new ServedLog().start(NODE_COUNT);
  const { clock } = log;
  const client = await log.connect();
  const keysOf = new Map<LogIndex, readonly string[]>();
  const commit = (keys: readonly string[]) => keysOf.set(log.commit({ kind: "deleteMulti", keys }), keys);
  for (let count = 0; count < committedBefore; count += 1) commit(["a"]);
  for (const each of log.nodes) each.applyThrough(log.entries.length);
  const request = { fromIndex, ...(keyPrefixes.length > 0 && { keyPrefixes }), progressEveryMs: 100 };
  const reader = new SteppedReader(await clock.settle(client.log.subscribe(request)));
  for (const next of steps) await runStep(next, log, reader, commit);
  await readToEnd(log, reader);

  const isVisible = (keys: readonly string[]) =>
    keyPrefixes.length === 0 || keys.some((key) => keyPrefixes.some((prefix) => key.startsWith(prefix)));
  const expected = log.entries
    .map(({ index }) => index)
    .filter((index) => index >= fromIndex && index <= reader.throughIndex && isVisible(keysOf.get(index) ?? []));
  expect(reader.indices).toEqual(expected);
  if (expected.length < reader.throughIndex - fromIndex + 1) counts.filtered += 1;
  if (reader.end === undefined) {
    expect(reader.throughIndex).toBeGreaterThanOrEqual(log.entries.length);
    counts.whole += 1;
  } else {
    // It may end only if a node has compacted the next entry.
    expect(reader.end).toMatchObject({ code: "lagged" });
    const lastIndex = Number(reader.end.details["lastIndex"]);
    expect(lastIndex).toBeGreaterThanOrEqual(reader.throughIndex);
    expect(log.nodes.some(({ purged }) => purged > lastIndex)).toBe(true);
    counts.lagged += 1;
  }
  await clock.settle(client.close());
}

async function runStep(
  next: Step,
  log: ServedLog,
  reader: SteppedReader,
  commit: (keys: readonly string[]) => void,
): Promise<void> {
  switch (next.kind) {
    case "commit":
      for (const keys of next.keys) commit(keys);
      return;
    case "apply":
      return log.node(next.node).applyThrough(log.entries.length - next.back);
    case "purge":
      return log.node(next.node).purgeThrough(log.entries.length - next.keep);
    case "purgeAll":
      for (const each of log.nodes) each.purgeThrough(log.entries.length - next.keep);
      return;
    case "reset":
      return log.reset(next.node);
    case "forget":
      log.node(next.node).hasLeader = !log.node(next.node).hasLeader;
      return;
    case "read":
      reader.read();
      return log.clock.advance(2);
    case "pass":
      return log.clock.advance(next.ms);
  }
}

/** All nodes apply everything, and the reader reads until it has it, or ends. */
async function readToEnd(log: ServedLog, reader: SteppedReader): Promise<void> {
  for (const each of log.nodes) {
    each.hasLeader = true;
    each.applyThrough(log.entries.length);
  }
  const isDone = () => reader.end !== undefined || reader.throughIndex >= log.entries.length;
  for (let turn = 0; turn < 400 && !isDone(); turn += 1) {
    reader.read();
    await log.clock.advance(100);
  }
}
