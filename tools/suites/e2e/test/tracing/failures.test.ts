/** Which spans count as failed, and what the messaging conventions ask of spans. */
import { readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import type { JobContext, MemoryClient, Queue, Worker } from "@aspenjs/embedded";
import { SpanStatusCode } from "@opentelemetry/api";
import type { ReadableSpan } from "@opentelemetry/sdk-trace";
import { expect, test } from "vitest";
import { inSpan } from "./recorder.ts";
import { fail, setUp } from "./traced-queue.ts";

/** Returns the names of the spans that show any sign of a failure. */
function failedOf(spans: readonly ReadableSpan[]): string[] {
  return spans
    .filter(
      ({ status, attributes, events }) =>
        status.code !== SpanStatusCode.UNSET || "error.type" in attributes || events.length > 0,
    )
    .map(({ name }) => name);
}

const DAY_MS = 86_400_000;

test.each<[string, (context: JobContext, aspen: MemoryClient) => unknown, string[]]>([
  ["a snooze", ({ snooze }) => snooze(DAY_MS), []],
  ["a snooze in a step", ({ step, snooze }) => step("a", () => snooze(DAY_MS), { attempts: 3, timeoutMs: 60_000 }), []],
  [
    "a snooze inside steps and a lock",
    ({ step, snooze }, aspen) => step("a", () => aspen.withLock("l", () => step("b", () => snooze(DAY_MS)))),
    [],
  ],
  [
    "a snooze whose error is replaced",
    ({ step, snooze }) => step("a", () => Promise.resolve(DAY_MS).then(snooze).catch(fail)),
    [],
  ],
  ["a sleep in a step", ({ step, sleep }) => step("a", () => sleep("rest", DAY_MS)), []],
  ["a snooze after a failed step", ({ step, snooze }) => step("a", fail).catch(() => snooze(DAY_MS)), ["step a"]],
  [
    "a failed call after a snooze",
    ({ step, snooze }, aspen) => step("a", () => snooze(DAY_MS)).catch(() => aspen.withLock("l", fail)),
    ["withLock"],
  ],
  ["a failed step that is caught", ({ step }) => step("a", fail).catch(() => {}), ["step a"]],
  ["fail in a step", (context) => context.step("a", () => context.fail("no")), ["process q", "step a"]],
  [
    "a call of a closed client",
    async ({ step }, aspen) => {
      const other = await aspen.connect();
      await other.close();
      await step("a", () => other.get("a"));
    },
    ["process q", "step a", "get"],
  ],
])("%s marks only what has failed", async (_name, handler, failed) => {
  const { aspen, queue, spans } = await setUp();
  await queue.add(1);
  await new Promise((resolve) => queue.work((_job, context) => handler(context, aspen), { onEnd: resolve }));
  expect(failedOf(spans)).toEqual(failed);
  expect(spans.filter(({ ended }) => !ended)).toEqual([]);
});

interface Scene {
  readonly aspen: MemoryClient;
  readonly client: MemoryClient;
  readonly queue: Queue<unknown>;
  readonly worker: Worker;
}

test.each<[string, (scene: Scene) => Promise<unknown>, string[]]>([
  ["a cancel", ({ queue }) => queue.cancel("a"), []],
  ["the close of the worker", ({ worker }) => worker.close({ timeoutMs: 0 }), []],
  ["the close of the client", ({ client }) => client.close(), []],
  ["a timeout", ({ aspen }) => aspen.clock.advance(61_000), ["process q", "step wait", "get", "withLock"]],
])(
  "after %s, the steps and calls that end with the signal have failed only if the job has",
  async (_name, interrupt, failed) => {
    const { aspen, queue, spans } = await setUp();
    const client = await aspen.connect();
    const [started, left, ended] = [
      Promise.withResolvers<void>(),
      Promise.withResolvers<void>(),
      Promise.withResolvers(),
    ];
    await queue.add(1, { id: "a" });
    const worker = client.queue("q").work(
      async (_job, { step, signal }) => {
        const wait = () => setTimeout(DAY_MS, undefined, { signal });
        await step("wait", () => (started.resolve(), wait())).catch(() => {});
        // The end of a run ends its open spans, so these calls begin after it.
        await ended.promise;
        await client.get("a", { signal }).catch(() => {});
        await client.withLock("l", wait).catch(() => {});
        left.resolve();
      },
      { onEnd: ended.resolve, timeoutMs: 60_000 },
    );
    await started.promise;
    await interrupt({ aspen, client, queue, worker });
    await Promise.all([left.promise, ended.promise]);
    expect(spans.map((span) => span.name)).toEqual(["send q", "process q", "step wait", "get", "withLock"]);
    expect(failedOf(spans)).toEqual(failed);
  },
);

test("a step and a result that lose a race against a sleep have not failed", async () => {
  const { aspen, queue, spans, paths } = await setUp();
  const other = aspen.queue("other", { keep: { completed: { count: 10 } } });
  const { id } = await other.add(1);
  await queue.add(1);
  queue.work(
    (_job, { step, sleep, signal }) =>
      Promise.race([
        step("slow", () => setTimeout(DAY_MS, undefined, { signal })),
        other.result(id),
        sleep("limit", 1_000),
      ]),
    { onStart: () => void aspen.clock.advance(2_000) },
  );
  await queue.untilEmpty();
  expect(paths()).toEqual(
    expect.arrayContaining([expect.stringMatching(/step slow$/), expect.stringMatching(/result other$/)]),
  );
  expect(failedOf(spans)).toEqual([]);
});

test.each(["returns", "throws"])(
  "a handler that %s after a conflict of tx runs again in the same span",
  async (ending) => {
    const { aspen, queue, spans, paths, drain } = await setUp();
    await queue.add(1);
    let count = 0;
    await drain(async (_job, { tx }) => {
      await tx.get("a");
      if ((count += 1) === 1) await aspen.put("a", "changed");
      await tx.get("b");
      if (count === 1 && ending === "throws") fail();
      tx.put("b", "done");
    });
    expect(count).toBe(2);
    expect(paths()).toEqual(["send q", "send q > process q (completed)", "send q > process q (completed) > put"]);
    expect(failedOf(spans)).toEqual([]);
  },
);

test("the spans of jobs have what the conventions ask for", async () => {
  const { aspen, queue, spans, drain } = await setUp();
  const producer = await aspen.connect();
  await producer.queue("q").addMany([1], { attempts: 1 });
  await drain((_job, { step }) => step("one", fail));
  await expect(queue.add(1n)).rejects.toMatchObject({ code: "invalid_request" });
  const [send, run, step, refused] = spans;
  const common = (operation: string) => ({
    "messaging.system": "aspen",
    "messaging.client.id": expect.stringMatching(/^[\da-f]{16}$/),
    "messaging.destination.name": "q",
    "messaging.operation.name": operation,
    "messaging.operation.type": operation,
  });
  expect(send?.attributes).toEqual({ ...common("send"), "messaging.batch.message_count": 1 });
  expect(run?.attributes).toEqual({
    ...common("process"),
    "messaging.aspen.job.attempt": 1,
    "messaging.aspen.job.outcome": "dead",
    "error.type": "RangeError",
  });
  expect(step?.attributes).toEqual({
    "messaging.aspen.step.name": "one",
    "error.type": "RangeError",
  });
  const [sendId, runId, refusedId] = [send, run, refused].map((span) => span?.attributes["messaging.client.id"]);
  expect([sendId === runId, refusedId === runId]).toEqual([false, true]);
  const { traceId, spanId } = send?.spanContext() ?? {};
  expect(run?.links).toMatchObject([{ context: { traceId, spanId } }]);
  expect(spans.map(({ events }) => events.map(({ name, attributes }) => [name, attributes]))).toEqual([
    [],
    [["exception", { "exception.type": "RangeError" }]],
    [],
    [["exception", { "exception.type": "AspenError" }]],
  ]);
  const { version } = JSON.parse(readFileSync(new URL("../../../../../package.json", import.meta.url), "utf8"));
  for (const span of spans) expect(span.instrumentationScope).toMatchObject({ name: "aspen", version });
});

test("a run links to the span of tx.enqueue, and to nothing if there was none", async () => {
  const { aspen, queue, spans, drain } = await setUp();
  const enqueue = () => aspen.transact((tx) => tx.enqueue(queue, 1));
  await inSpan("request", enqueue);
  await enqueue();
  await drain();
  const runs = spans.filter(({ name }) => name === "process q");
  expect(runs.map(({ links }) => links.map(({ context }) => context.spanId))).toEqual([
    [spans[0]?.spanContext().spanId],
    [],
  ]);
});
