/** Hooks, reports and log lines about a job run in that job's trace. */
import { setImmediate } from "node:timers/promises";
import type { JobContext } from "@aspenjs/embedded";
import { trace } from "@opentelemetry/api";
import { expect, test, vi } from "vitest";
import { inSpan } from "./recorder.ts";
import { fail, setUp } from "./traced-queue.ts";

const HOOKS = ["onStart", "onEnd", "onComplete", "onFail", "onError"];
const NO_BACKOFF = { delayMs: 0 };

/** Starts a worker inside the span `start`. It notes each call of a hook or the logger under the path of the active span. */
async function watchHooks(handler: (job: unknown, context: JobContext) => unknown, options = {}) {
  const scene = await setUp();
  const queue = scene.aspen.queue("q", { attempts: 1, keep: { completed: { count: 10 } } });
  const seen: Record<string, string[]> = {};
  const note = (name: string) => () => void (seen[scene.activePath() ?? "no span"] ??= []).push(name);
  scene.logger.warn.mockImplementation(note("log"));
  scene.logger.error.mockImplementation(note("log"));
  const hooks = Object.fromEntries(HOOKS.map((name) => [name, note(name)]));
  const start = () => inSpan("start", () => queue.work(handler, { ...hooks, ...options }));
  return { ...scene, queue, seen, note, start };
}

const SUCCESS = ["onStart", "onComplete", "onEnd"];
const FAILURE = ["onStart", "onFail", "log", "onError", "onEnd"];
const SUCCESS_WITH_REPORT = ["onStart", "onError", "onComplete", "onEnd"];

test("the hooks of jobs that run at once are each in their own trace", async () => {
  const handlers: Record<string, [(context: JobContext) => unknown, string[]]> = {
    plain: [() => {}, SUCCESS],
    retried: [({ attempt }) => attempt === 1 && fail(), [...FAILURE, ...SUCCESS]],
    dead: [(context) => context.fail("no"), FAILURE],
    short: [({ sleep }) => sleep("rest", 1_000), ["onStart", "onEnd", ...SUCCESS]],
    long: [({ sleep }) => sleep("rest", 200_000), ["onStart", "onEnd", ...SUCCESS]],
    progress: [({ progress }) => progress(1n), SUCCESS_WITH_REPORT],
    result: [() => 1n, SUCCESS_WITH_REPORT],
    unawaited: [({ step }) => void step("lost", fail), SUCCESS_WITH_REPORT],
  };
  const all = Promise.withResolvers<void>();
  const names = Object.keys(handlers);
  const { aspen, queue, seen, start } = await watchHooks(
    async (job, context) => {
      if (job === names.at(-1)) all.resolve();
      await all.promise;
      return handlers[job as string]?.[0](context);
    },
    { concurrency: names.length },
  );
  for (const name of names) {
    await inSpan(name, () => queue.add(name, { attempts: 2, backoff: NO_BACKOFF }));
  }
  const worker = await start();
  await aspen.clock.advance(300_000);
  await queue.untilEmpty();
  await worker.close();
  expect(seen).toEqual(Object.fromEntries(names.map((name) => [`${name} > send q > process q`, handlers[name]?.[1]])));
});

test("a step that is retried by itself is reported and logged in its job's trace", async () => {
  const run = vi.fn<() => void>().mockImplementationOnce(fail);
  const { queue, seen, start } = await watchHooks((_job, { step }) =>
    step("flaky", run, { attempts: 2, backoff: NO_BACKOFF }),
  );
  await inSpan("request", () => queue.add(1));
  await start();
  await queue.untilEmpty();
  expect(Object.keys(seen)).toEqual(["request > send q > process q"]);
  expect(Object.values(seen)[0]?.slice(0, 3)).toEqual(["onStart", "log", "onError"]);
});

test("a job that takes another path is reported and logged in its trace", async () => {
  const { queue, seen, start, logger } = await watchHooks(async (_job, { attempt, step }) => {
    if (attempt === 1) await step("first attempt", () => 1).then(fail);
  });
  await inSpan("request", () => queue.add(1, { attempts: 2, backoff: NO_BACKOFF }));
  const worker = await start();
  await queue.untilEmpty();
  await worker.close();
  expect(logger.error).toHaveBeenCalledWith("aspen: a job has taken another path", expect.anything());
  expect(seen).toEqual({
    "request > send q > process q": [...FAILURE, "onStart", "log", "onError", "onComplete", "onEnd"],
  });
});

test("at a timeout, the hooks and the listeners of the signal are in the job's trace, but a report about the worker is not", async () => {
  const started = Promise.withResolvers();
  const { aspen, queue, seen, note, start } = await watchHooks(
    (_job, { signal }) => {
      signal.addEventListener("abort", note("listener"));
      return new Promise(started.resolve);
    },
    { timeoutMs: 1_000, ttlMs: 10_000 },
  );
  await inSpan("request", () => queue.add(1));
  await start();
  await started.promise;
  // The handler ignores its signal, so the worker reports after `ttlMs` that it has no free slot.
  await aspen.clock.advance(12_000);
  expect(seen).toEqual({ "request > send q > process q": FAILURE.toSpliced(1, 0, "listener"), start: ["onError"] });
});

test("a job without a context has its hooks in the new trace of its run", async () => {
  const { aspen, queue, seen, start } = await watchHooks(fail);
  await aspen.transact((tx) => tx.enqueue(queue, 1));
  const worker = await start();
  await queue.untilEmpty();
  await worker.close();
  expect(seen).toEqual({ "process q": FAILURE });
});

test("a job that dies of crashes, without a run, has its hooks in its trace", async () => {
  const { aspen, queue, spans, logger } = await setUp();
  await queue.add(1);
  for (let count = 0; count < 3; count += 1) {
    const client = await aspen.connect();
    await new Promise((resolve) => client.queue("q").work(() => new Promise(resolve), { ttlMs: 10_000 }));
    client.disconnect();
    await aspen.clock.advance(20_000);
  }
  const run = vi.fn<() => void>();
  const failed = new Promise((resolve) =>
    queue.work(run, { onFail: () => resolve(trace.getActiveSpan()?.spanContext()) }),
  );
  const { traceId, spanId } = spans[0]?.spanContext() ?? {};
  expect(await failed).toMatchObject({ traceId, spanId });
  expect(run).not.toHaveBeenCalled();
  expect(logger.error).toHaveBeenCalledWith("aspen: a job is dead", expect.objectContaining({ traceId }));
});

test("the calls of a hook have whole spans, although they outlast the run", async () => {
  const { aspen, queue, spans, paths } = await setUp();
  await queue.add(1);
  const done = Promise.withResolvers();
  const work = async (): Promise<void> => {
    await setImmediate();
    await aspen.put("a", "b");
    fail();
  };
  queue.work(fail, { onFail: () => void aspen.withLock("l", work).catch(done.resolve) });
  await done.promise;
  expect(paths().slice(2)).toEqual(["withLock", "put"].map((name) => `send q > process q (dead) > ${name}`));
  expect(spans[2]?.attributes["error.type"]).toBe("RangeError");
});
