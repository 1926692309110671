import type { LogStore, StorageOutcome } from "@aspenjs/ports";
import { STORAGE_DONE } from "@aspenjs/ports/internal";
import { createVirtualClock, type VirtualClock } from "@aspenjs/runtime/deterministic";
import { beforeEach, expect, test } from "vitest";
import type { Effect } from "../../core/effect.ts";
import { LatencyRecorder } from "../metrics/latency-recorder.ts";
import { LogPipeline } from "./log-pipeline.ts";

/** Ends the writes of the store, in the order of the calls. */
let writes: ((outcome: StorageOutcome) => void)[] = [];
let pipeline: LogPipeline;
let clock: VirtualClock;
/** What the core and the network got, in order. */
let log: string[] = [];

beforeEach(() => {
  writes = [];
  log = [];
  clock = createVirtualClock();
  const write = (): Promise<StorageOutcome> => new Promise((resolve) => writes.push(resolve));
  const logStore: Pick<LogStore, "append" | "purge" | "reset"> = { append: write, purge: write, reset: write };
  pipeline = new LogPipeline({
    logStore: logStore as LogStore,
    clock,
    latency: new LatencyRecorder(8),
    onPersisted: (sequence) => log.push(`persisted ${sequence}`),
    onSend: ({ after }) => log.push(`sent after ${after}`),
    onFault: ({ code }) => log.push(code),
  });
});

function persist(sequence: number): void {
  pipeline.persist({ kind: "persist", sequence, operation: { kind: "write", batch: { entries: [] } } });
}

function send(after: number): void {
  const effect: Extract<Effect, { readonly kind: "send" }> = {
    kind: "send",
    to: 2,
    after,
    message: { kind: "timeoutNowRequest", term: 1 },
  };
  pipeline.send(effect);
}

async function finish(position: number, outcome: StorageOutcome = STORAGE_DONE): Promise<void> {
  writes[position]?.(outcome);
  await new Promise((resolve) => setImmediate(resolve));
}

test("RS2, RS3: a message leaves when its own write and every earlier one is durable", async () => {
  for (const sequence of [1, 2, 3]) persist(sequence);
  for (const after of [0, 2, 1, 3]) send(after);
  await finish(1);
  expect(log).toEqual(["sent after 0"]);
  await finish(0);
  expect(log).toEqual(["sent after 0", "sent after 2", "sent after 1", "persisted 2"]);
  await finish(2);
  expect(log.slice(4)).toEqual(["sent after 3", "persisted 3"]);
});

test("RS3: after a failed write nothing is reported and nothing leaves", async () => {
  for (const sequence of [1, 2]) persist(sequence);
  for (const after of [1, 2]) send(after);
  await finish(0, { kind: "fault", fault: { code: "io_failed", message: "the disk is gone" } });
  await finish(1);
  send(0);
  expect(log).toEqual(["io_failed"]);
});

test("a task runs after the messages that wait for the next write, and at once when none waits", async () => {
  const task = (name: string) => (): void => void log.push(name);
  pipeline.afterMessages(task("at once"));
  persist(1);
  persist(2);
  send(1);
  send(2);
  pipeline.afterMessages(task("replaced"));
  pipeline.afterMessages(task("behind the first write"));
  expect(log).toEqual(["at once"]);
  await finish(0);
  await clock.advance(0);
  expect(log.slice(1)).toEqual(["sent after 1", "persisted 1", "behind the first write"]);
  pipeline.afterMessages(task("never"));
  pipeline.stop();
  await finish(1);
  await clock.advance(0);
  expect(log.at(-1)).toBe("behind the first write");
});

test("is idle when the store has answered every write", async () => {
  await pipeline.idle();
  persist(1);
  persist(2);
  const idle = pipeline.idle().then(() => log.push("idle"));
  writes[0]?.(STORAGE_DONE);
  await clock.advance(1);
  expect(log).toEqual(["persisted 1"]);
  writes[1]?.(STORAGE_DONE);
  await idle;
  expect(log).toEqual(["persisted 1", "persisted 2", "idle"]);
});

test("on a slow disk a task does not wait for messages, and one fast write shows that the disk is not slow", async () => {
  const write = async (sequence: number, durationMs: number) => {
    pipeline.persist({ kind: "persist", sequence, operation: { kind: "write", batch: { entries: [] } } });
    await clock.advance(durationMs);
    writes.shift()?.(STORAGE_DONE);
    await clock.advance(0);
    return pipeline.slowSyncMs;
  };
  expect([await write(1, 900), await write(2, 5), await write(3, 7)]).toEqual([50, 5, 5]);
  pipeline.send({ kind: "send", to: 2, after: 4 });
  pipeline.afterMessages(() => log.push("task"));
  await clock.advance(0);
  expect([log.at(-1), await write(4, 1), await write(5, 7)]).toEqual(["task", 0, 0]);
});
