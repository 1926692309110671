import { inspect } from "node:util";
import type { MemoryClient, Queue, Worker } from "@aspenjs/embedded";
import { openLease } from "@aspenjs/store-kit";
import { context, propagation, ROOT_CONTEXT, SpanKind, SpanStatusCode } from "@opentelemetry/api";
import { expect, test, vi } from "vitest";
import { inSpan } from "./recorder.ts";
import { fail, setUp } from "./traced-queue.ts";

test("each call is one span, without its keys, values, names or messages", async () => {
  const { aspen, queue, paths, spans, drain } = await setUp();
  const calls: Record<string, () => unknown> = {
    put: () => aspen.put("SECRET", "SECRET"),
    get: () => expect(aspen.json().get("SECRET")).rejects.toThrow("SECRET"),
    write: () => aspen.store.write({ kind: "delete", key: "SECRET" }),
    "update users": () =>
      aspen
        .namespace("users/SECRET")
        .json()
        .update("SECRET", () => 1),
    has: () => aspen.namespace("SECRET").has("a"),
    scan: async () => expect(await aspen.scan("users/")[Symbol.asyncIterator]().next()).toMatchObject({ done: false }),
    watch: () =>
      expect(
        aspen
          .watch(1 as unknown as string)
          [Symbol.asyncIterator]()
          .next(),
      ).rejects.toMatchObject({ code: "invalid_request" }),
    withLock: () => expect(aspen.withLock("SECRET", fail)).rejects.toThrow("SECRET"),
    transact: () => aspen.transact(async (tx) => tx.put("SECRET", `${await tx.get("SECRET")}`)),
    "counter.add": () => aspen.counter("SECRET").add(),
    ttl: () => aspen.counter("SECRET").ttl(),
    "rateLimit.take": () => aspen.rateLimit("SECRET", { limit: 1, perMs: 1_000 }).take("SECRET"),
    "topic.publish": () => aspen.topic("SECRET").publish("SECRET"),
    "blobs.tags.list": () => aspen.blobs.tags.list(),
    "queue.counts q": () => queue.counts(),
    "send q": () => queue.add("SECRET", { id: "SECRET", group: "SECRET" }),
  };
  for (const call of Object.values(calls)) await inSpan("request", call);
  expect(paths()).toEqual(Object.keys(calls).flatMap((name) => ["request", `request > ${name}`]));
  await drain((_job, { step }) => step("one", fail));
  const shown = spans.map(({ name, kind, attributes, events, status }) => ({ name, kind, attributes, events, status }));
  expect(JSON.stringify(shown)).not.toContain("SECRET");
  expect(shown[1]).toMatchObject({ kind: SpanKind.CLIENT, attributes: { "db.system.name": "aspen" } });
  const failed = { status: { code: SpanStatusCode.ERROR }, attributes: { "error.type": "RangeError" } };
  expect(shown.slice(-3)).toMatchObject([{ kind: SpanKind.PRODUCER }, { kind: SpanKind.CONSUMER, ...failed }, failed]);
});

test("calls that share a write stay under their own requests", async () => {
  const { aspen, queue, paths, drain } = await setUp();
  await Promise.all(
    ["a", "b"].map((name) => inSpan(name, () => Promise.all([aspen.update("k", () => name), queue.add(name)]))),
  );
  await drain((job) => inSpan(String(job), () => {}));
  for (const name of ["a", "b"]) {
    expect(paths()).toContain(`${name} > update`);
    expect(paths()).toContain(`${name} > send q > process q (completed) > ${name}`);
  }
});

test("background work that a request has started makes no spans, and scheduled jobs have traces of their own", async () => {
  const { aspen, queue, paths } = await setUp();
  const hold = await inSpan("request", async () => {
    await aspen.lease();
    await openLease(aspen.namespace("n"));
    await aspen.mirror("m/");
    await aspen.service("s").register("a", 1);
    await queue.schedule("tick", { everyMs: 30_000 }, 1);
    queue.work(() => {});
    return aspen.lock("l");
  });
  await aspen.clock.advance(40_000);
  await inSpan("later", () => hold.release());
  const own = ["lease", "write n", "mirror", "service.register", "queue.schedule q", "lock"].map(
    (name) => `request > ${name}`,
  );
  expect(paths()).toContain("process q (completed)");
  expect(paths().filter((path) => path !== "process q (completed)")).toEqual([
    "request",
    ...own,
    "later",
    "later > release",
  ]);
});

test("a job has the context of the call whose data it has", async () => {
  const { aspen, queue, paths, drain } = await setUp();
  await inSpan("dead", () => queue.add("dead", { id: "d" }));
  await drain(fail);
  await inSpan("retry", () => queue.dead.retry("d"));
  await inSpan("many", () => queue.addMany(["many", "many"]));
  await inSpan("tx", () => aspen.transact((tx) => tx.enqueue(queue, "tx")));
  for (const name of ["first", "duplicate"]) await inSpan(name, () => queue.add(name, { id: "a" }));
  for (const name of ["old", "new"]) await inSpan(name, () => queue.add(name, { id: "b", replace: "waiting" }));
  await drain((job, { tx }) => inSpan(`ran ${String(job)}`, () => job === "tx" && tx.enqueue(queue, "child")));
  const ran = paths()
    .filter((path) => /ran \w+$/.test(path))
    .map((path) => path.replace(/ > .* > ran/, ""));
  expect(ran.toSorted()).toEqual([
    "dead dead",
    "first first",
    "many many",
    "many many",
    "new new",
    "tx child",
    "tx tx",
  ]);
});

test("a sleep ends all spans of its run, and a handler that goes on in memory is in the next run", async () => {
  const { queue, paths, drain } = await setUp();
  await queue.add(1);
  await drain(async (_job, { step, sleep }) => {
    await step("outer", async () => {
      await sleep("rest", 1_000);
      await inSpan("inside", () => expect(paths().filter((path) => /suspended.*OPEN/.test(path))).toEqual([]));
    });
    await inSpan("after", () => {});
  }, "rest");
  const runs = [
    "(suspended)",
    "(suspended) > step outer",
    "(suspended) > queue.wake q",
    "(completed)",
    "(completed) > inside",
    "(completed) > after",
  ];
  expect(paths()).toEqual(["send q", ...runs.map((run) => `send q > process q ${run}`)]);
});

test("a job keeps the sampling decision and small baggage, but not large baggage", async () => {
  const { queue, paths, drain } = await setUp();
  const traceparent = `00-${"a".repeat(32)}-${"b".repeat(16)}-00`;
  for (const baggage of ["a=small", `a=${"x".repeat(4_000)}`]) {
    await context.with(propagation.extract(ROOT_CONTEXT, { traceparent, baggage }), () => queue.add(1));
  }
  const seen: unknown[] = [];
  await drain(() => seen.push(propagation.getActiveBaggage()?.getEntry("a")?.value));
  expect(seen).toEqual(["small", undefined]);
  expect(paths()).toEqual([]);
});

test("jobs that are added in the root context have a trace each", async () => {
  const { queue, paths, spans, drain } = await setUp();
  await inSpan("request", () => Promise.all([1, 2].map((job) => context.with(ROOT_CONTEXT, () => queue.add(job)))));
  await drain();
  expect(paths().slice(-2)).toEqual(["send q > process q (completed)", "send q > process q (completed)"]);
  expect(new Set(spans.map((span) => span.spanContext().traceId)).size).toBe(3);
});

test("a job that outgrows an inline value only by its context still runs", async () => {
  const { aspen, queue, drain } = await setUp();
  const job = "x".repeat(2 ** 20 - 50);
  await inSpan("request", () => Promise.all([queue.add(job), aspen.transact((tx) => tx.enqueue(queue, job))]));
  const seen: unknown[] = [];
  await drain((given) => seen.push(given === job));
  expect(seen).toEqual([true, true]);
});

test.each(["onStart", "onEnd"])(
  "a span processor that throws in %s fails nothing, and is reported once",
  async (hook) => {
    const { aspen, queue, logger, drain } = await setUp({}, { [hook]: fail });
    await queue.add(1);
    await drain((_job, { step }) => step("one", () => aspen.put("a", "b")));
    expect(await aspen.get("a")).toBe("b");
    expect(logger.warn).toHaveBeenCalledOnce();
    expect(logger.error).not.toHaveBeenCalled();
  },
);

test("without an SDK, calls work and warn once", async () => {
  const { queue, logger, drain, recorder } = await setUp();
  recorder[Symbol.dispose]();
  await queue.add(1);
  await drain();
  expect(logger.warn.mock.calls).toEqual([[expect.stringContaining("SDK is registered"), {}]]);
});

test("without the option, there are no spans and no stored context", async () => {
  const { aspen, queue, paths, drain } = await setUp({ tracing: undefined });
  await inSpan("request", () => Promise.all([aspen.put("a", "b"), queue.add(1)]));
  expect(JSON.stringify(await aspen.scan())).not.toContain("trace");
  await drain();
  expect(paths()).toEqual(["request"]);
});

test("failures reach the logger in place of the console, with their trace and without credentials", async () => {
  const { queue, logger, spans, drain } = await setUp();
  using warn = vi.spyOn(console, "warn");
  await queue.add(1, { id: "a", attempts: 2, backoff: { delayMs: 0 } });
  await drain(() => Promise.reject(Object.assign(new Error("no"), { headers: { authorization: "SECRET" } })));
  const fields = { queue: "q", id: "a", traceId: spans[0]?.spanContext().traceId, err: { message: "no" } };
  expect(logger.warn.mock.calls).toMatchObject([["aspen: a job has failed", { ...fields, attempt: 1 }]]);
  expect(logger.error.mock.calls).toMatchObject([["aspen: a job is dead", { ...fields, attempt: 2 }]]);
  expect(inspect(logger.error.mock.calls, { depth: 9 })).not.toContain("SECRET");
  expect(warn).not.toHaveBeenCalled();
});

test("a logger that throws does not stop the worker", async () => {
  const { queue, logger, drain } = await setUp();
  using warn = vi.spyOn(console, "warn").mockReturnValue();
  logger.error.mockImplementation(fail);
  await queue.addMany([1, 2]);
  await drain(fail);
  expect(await queue.count("dead")).toBe(2);
  expect(warn).toHaveBeenCalledWith(expect.stringContaining("the logger has thrown"));
});

interface Scene {
  readonly aspen: MemoryClient;
  readonly client: MemoryClient;
  readonly queue: Queue<unknown>;
  readonly worker: Worker;
}

async function loseLease({ aspen, client, queue }: Scene): Promise<void> {
  client.disconnect();
  queue.work(() => {});
  await aspen.clock.advance(30_000);
  await client.reconnect();
}

test.each<[string, string, (scene: Scene) => Promise<unknown>]>([
  ["a cancel", "lost", ({ queue }) => queue.cancel("a")],
  ["a lost lease", "lost", loseLease],
  ["a timeout", "dead", ({ aspen }) => aspen.clock.advance(61_000)],
  ["the close of the worker", "returned", ({ worker }) => worker.close({ timeoutMs: 0 })],
  ["the close of the client", "returned", ({ client }) => client.close()],
])("after %s, a run whose step hangs ends once, as %s", async (_cause, outcome, interrupt) => {
  const { aspen, queue, paths } = await setUp();
  const client = await aspen.connect();
  const [started, ended] = [Promise.withResolvers(), Promise.withResolvers()];
  const [onStart, onEnd] = [
    vi.fn<(...given: unknown[]) => void>(),
    vi.fn<(...given: unknown[]) => void>(ended.resolve),
  ];
  await queue.add(1, { id: "a" });
  const worker = client.queue("q").work((_job, { step }) => step("hang", () => new Promise(started.resolve)), {
    onStart,
    onEnd,
    timeoutMs: 60_000,
    concurrency: 2,
  });
  await started.promise;
  await interrupt({ aspen, client, queue, worker });
  await ended.promise;
  await client.close();
  expect(onEnd.mock.calls).toEqual([[onStart.mock.calls[0]?.[0], outcome]]);
  expect(onStart).toHaveBeenCalledOnce();
  expect(paths()).toContain(`send q > process q (${outcome}) > step hang`);
});
