import type { ChangePage, Revision, RevisionChanges } from "@aspenjs/kv";
import type { TransportStream } from "@aspenjs/ports";
import { protocolLimits } from "@aspenjs/protocol";
import {
  decodeWatchStreamEvent,
  encodeWatchStreamRequest,
  FrameAssembly,
  joinFrames,
} from "@aspenjs/protocol/internal";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { createSystemClock } from "@aspenjs/runtime/system";
import { describe, expect, test } from "vitest";
import { Places } from "../../../clients/client-limits.ts";
import { WriteScheduler } from "./write-scheduler.ts";
import { Ticker } from "@aspenjs/runtime/internal";
import { CatchUpScheduler } from "./catch-up-scheduler.ts";
import { WatchHub, type ChangeSource } from "./watch-hub.ts";
import { WatchSender } from "./watch-sender.ts";

const QUEUE_BYTES_MAX = 10_000;
const VALUE_BYTES = 1_000;
const WRITES = 100;
const KEPT = 5;

/** A history of puts whose oldest revisions can be removed. */
class Puts implements ChangeSource {
  readonly all: RevisionChanges[] = [];
  firstRevision: Revision = 1;

  get revision(): Revision {
    return this.all.length;
  }

  append(): void {
    const revision = this.all.length + 1;
    const revisions = { createRevision: 1, modRevision: revision, version: revision };
    const entry = { key: "key", value: new Uint8Array(VALUE_BYTES), ...revisions };
    this.all.push({ revision, changes: [{ kind: "put", entry }] });
  }

  changesFrom(revision: Revision): ChangePage {
    if (revision < this.firstRevision) return { kind: "compacted", firstRevision: this.firstRevision };
    return { kind: "changes", revisions: this.all.slice(revision - 1) };
  }
}

/** A client that opens one watch, and reads nothing before `read` is called. */
class SlowReader implements TransportStream {
  readonly peerId = "slow";
  readonly header = new Uint8Array();
  readonly #assembly = new FrameAssembly(protocolLimits.watchEventBytesMax);
  readonly #left = Promise.withResolvers<void>();
  readonly #reading = Promise.withResolvers<void>();
  readonly received: ReturnType<typeof decodeWatchStreamEvent>[] = [];
  readonly laterRequests: Uint8Array[] = [];
  end = async (): Promise<void> => {};

  async write(chunk: Uint8Array): Promise<void> {
    await this.#reading.promise;
    for (const frame of this.#assembly.push(chunk)) this.received.push(decodeWatchStreamEvent(frame));
  }

  abort(error: Error): void {
    throw error;
  }

  async *[Symbol.asyncIterator](): AsyncIterator<Uint8Array> {
    const filter = { kind: "prefix", prefix: "" } as const;
    yield joinFrames([
      encodeWatchStreamRequest({ kind: "open", watchId: 1, filter, fromRevision: 1, withPrevious: false }),
    ]);
    yield* this.laterRequests;
    await this.#left.promise;
  }

  read(): void {
    this.#reading.resolve();
  }

  leave(): void {
    this.#left.resolve();
  }
}

function revisionsOf({ received }: SlowReader): readonly Revision[] {
  return received.flatMap((message) => (message.kind === "changes" ? [message.revision] : []));
}

function senderOf(stream: SlowReader, source: Puts, hub: WatchHub, clock = createSystemClock()): WatchSender {
  return new WatchSender({
    stream,
    hub,
    clock,
    logger: SILENT_LOGGER,
    authorize: () => "ticket",
    freshRevision: async () => source.revision,
    hasLeader: () => true,
    queueBytesMax: QUEUE_BYTES_MAX,
    openWatches: new Places("watches", 10, SILENT_LOGGER),
    writes: new WriteScheduler(clock),
    catchUps: new CatchUpScheduler(hub, clock, () => false),
    ticker: new Ticker(clock, 1_000),
    isOneOfMany: () => false,
  });
}

async function readSlowly(prune: (source: Puts) => void, isOver: (reader: SlowReader) => boolean): Promise<SlowReader> {
  const source = new Puts();
  const hub = new WatchHub(source);
  const stream = new SlowReader();
  const running = senderOf(stream, source, hub).run();
  await expect.poll(() => hub.offered).toBe(0);
  for (let write = 0; write < WRITES; write += 1) {
    source.append();
    hub.noteApplied();
    await new Promise((resolve) => setImmediate(resolve));
  }
  prune(source);
  stream.read();
  await expect.poll(() => isOver(stream)).toBe(true);
  stream.leave();
  await running;
  return stream;
}

describe("a client that does not read", () => {
  test("gets what its queue holds, and then `lagged` if the history after it is gone", async () => {
    const reader = await readSlowly(
      (source) => (source.firstRevision = WRITES - KEPT + 1),
      ({ received }) => received.some(({ kind }) => kind === "ended"),
    );
    expect(reader.received.at(-1)).toMatchObject({ kind: "ended", code: "lagged" });
    const revisions = revisionsOf(reader);
    expect(revisions).toEqual(revisions.map((_, position) => position + 1));
    expect(revisions.length).toBeGreaterThan(1);
    expect(revisions.length * VALUE_BYTES).toBeLessThanOrEqual(QUEUE_BYTES_MAX + VALUE_BYTES);
  });

  test("gets all revisions that are still kept, once it reads", async () => {
    const reader = await readSlowly(
      () => {},
      (slow) => revisionsOf(slow).length >= WRITES,
    );
    expect(revisionsOf(reader)).toEqual(Array.from({ length: WRITES }, (_, position) => position + 1));
  });
});

test("a watch of an empty range gets a progress notice without delay, but after the changes of all other watches", async () => {
  const source = new Puts();
  for (let write = 0; write < WRITES; write += 1) source.append();
  const stream = new SlowReader();
  const filter = { kind: "range", start: "a", end: "a" } as const;
  const request = { kind: "open", watchId: 2, filter, fromRevision: undefined, withPrevious: false } as const;
  stream.laterRequests.push(joinFrames([encodeWatchStreamRequest(request)]));
  stream.read();
  const clock = createVirtualClock();
  const running = senderOf(stream, source, new WatchHub(source), clock).run();
  await clock.advance(0);
  expect(revisionsOf(stream)).toHaveLength(WRITES);
  expect(stream.received.at(-1)).toEqual({ kind: "progress", revision: WRITES });
  stream.leave();
  await running;
});
