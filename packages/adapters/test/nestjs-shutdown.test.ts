import { setTimeout } from "node:timers/promises";
import { openMemory } from "@aspenjs/embedded";
import { createQueues } from "@aspenjs/queue";
import { AspenError } from "@aspenjs/runtime";
import { NestFactory } from "@nestjs/core";
import { beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { AspenModule, getQueueToken } from "../src/nestjs/index.ts";
import { moduleOf, processorOf } from "./nestjs-parts.ts";

const KEPT = { attempts: 1, keep: { completed: { count: 10 } } };
const REFUSAL = { code: "shutting_down", message: expect.stringContaining("shutdownTimeoutMs of 20 has passed") };

/** The application uses `client`. `observer` is another client of the same store, which outlasts the application. */
let client;
let observer;
beforeEach(async () => {
  observer = await openMemory();
  client = await observer.connect();
  onTestFinished(() => observer.close());
});

function start({ hooks = {}, providers = [], ...options } = {}) {
  const root = moduleOf({
    imports: [
      AspenModule.forRoot({ client, shutdownTimeoutMs: 20, defaultQueueOptions: KEPT, ...options }),
      AspenModule.registerQueue({ name: "pdfs" }),
    ],
    providers: [{ provide: "hooks", useValue: hooks }, ...providers],
  });
  return NestFactory.createApplicationContext(root, { logger: false, abortOnError: false });
}

const errorOf = (promise) =>
  promise.then(
    () => "no error",
    (error) => error,
  );

describe.each([true, false])("at shutdownTimeoutMs, with closeClient: %s,", (closeClient) => {
  test.each(["onModuleDestroy", "beforeApplicationShutdown", "onApplicationShutdown"])(
    "all waits for jobs that hold up %s reject, and other calls go on",
    async (hook) => {
      const outcomes = {};
      const hooks = {
        async [hook]() {
          outcomes.pending = await pending;
          outcomes.later = await waitForAll();
          await client.put("last", "stored");
          await queues[0].add("next", { id: "next" });
          outcomes.next = await queues[0].get("next");
        },
      };
      const app = await start({ hooks, closeClient });
      const queues = [
        app.get(getQueueToken("pdfs")),
        client.queue("other", KEPT),
        client.namespace("shop").namespace("eu").queue("pdfs", KEPT),
        createQueues(client.store).queue("own", KEPT),
      ];
      for (const queue of queues) await queue.add("invoice", { id: "a" });
      const options = { signal: new AbortController().signal, deadlineMs: 600_000 };
      const waitsOf = (queue) => [
        queue.result("a"),
        queue.result("a", options),
        queue.untilEmpty(),
        queue.untilEmpty(options),
      ];
      const waitForAll = () => Promise.all(queues.flatMap(waitsOf).map(errorOf));
      const pending = waitForAll();
      const ofObserver = observer.queue("pdfs").result("a");
      await app.close();
      const refusals = Array.from({ length: 16 }, () => REFUSAL);
      expect(outcomes).toMatchObject({ pending: refusals, later: refusals, next: { state: "waiting" } });
      expect(outcomes.pending[0]).toBeInstanceOf(AspenError);
      expect(await observer.get("last")).toBe("stored");
      await using _worker = observer.queue("pdfs").work(() => "pdf");
      expect(await ofObserver).toBe("pdf");
    },
  );
});

const child = () => client.queue("children", KEPT);
/** Each of these parents waits for a child that no worker runs. */
const PARENTS = {
  "awaits a result": (_job, _context) => child().result("child"),
  "takes only the job": (_job) => child().result("child"),
  "awaits an empty queue": (_job, _context) =>
    child()
      .untilEmpty()
      .then(() => "born"),
  "awaits a result in a step": (_job, { step }) => step("wait", () => child().result("child"), { attempts: 1 }),
  "races a result against a sleep": (_job, { sleep }) =>
    Promise.race([child().result("child"), sleep("limit", 3_600_000)]),
  "wraps the error": (_job) =>
    child()
      .result("child")
      .catch(() => Promise.reject(new Error("no child"))),
  "falls back": (_job) =>
    child()
      .result("child")
      .catch(() => "fallback"),
  "falls back in a step": (_job, { step }) =>
    step("wait", () =>
      child()
        .result("child")
        .catch(() => "fallback"),
    ),
  compensates: (_job, { step }) =>
    child()
      .result("child")
      .catch(() => step("refund", () => client.put("refund", ""))),
};

describe.each(Object.keys(PARENTS))("a parent that %s", (name) => {
  /** Shuts down while the parent waits, and then runs it again in a new worker. */
  async function expectUnharmed({ hooks, ...options }, work) {
    const started = Promise.withResolvers();
    const onStart = () => started.resolve();
    await child().add("", { id: "child" });
    const request = errorOf(child().result("child"));
    // The shutdown lasts beyond the rejections, so that a handler has the time to do harm with its own.
    const beforeApplicationShutdown = () => request.then(() => setTimeout(50));
    const providers = work ? [] : [processorOf("parents", PARENTS[name], { options: { onStart } })];
    const app = await start({ hooks: { ...hooks, beforeApplicationShutdown }, providers, ...options });
    const worker = work?.({ onStart });
    const parents = observer.queue("parents", KEPT);
    await parents.add("", { id: "parent" });
    await started.promise;
    await app.close();
    expect(await request).toMatchObject(REFUSAL);
    await worker?.close({ timeoutMs: 0 });
    await expect.poll(() => parents.get("parent")).toMatchObject({ state: "waiting", attempts: 0 });
    client = observer;
    await using _children = child().work(() => "born");
    await using _parents = parents.work(PARENTS[name]);
    expect(await parents.result("parent")).toBe("born");
    expect(await observer.get("refund")).toBeUndefined();
  }

  test.each([true, false])("loses no attempt and stores no rejection, with closeClient: %s", (closeClient) =>
    expectUnharmed({ closeClient }),
  );

  test("is as safe in a worker that is no processor", () =>
    expectUnharmed({ closeClient: true }, (options) => client.queue("parents").work(PARENTS[name], options)));

  test("goes on waiting in such a worker if the client stays open", () =>
    expectUnharmed({}, (options) => client.queue("parents", KEPT).work(PARENTS[name], options)));
});

test("a hook that closes its own worker does not hang on a parent", async () => {
  const started = Promise.withResolvers();
  const worker = client.queue("parents").work(PARENTS["awaits a result"], { onStart: () => started.resolve() });
  const app = await start({ closeClient: true, hooks: { onModuleDestroy: () => worker.close() } });
  await child().add("", { id: "child" });
  await client.queue("parents").add("", { id: "parent" });
  await started.promise;
  await app.close();
  await expect.poll(() => observer.queue("parents").get("parent")).toMatchObject({ state: "waiting", attempts: 0 });
});

// The worker does not track the calls of a handler that takes only the job, if the job keeps no result.
test("a parent whose waits cannot be told from those of requests loses no attempt", async () => {
  const started = Promise.withResolvers();
  const parents = client.queue("parents");
  parents.work(PARENTS["falls back"], { onStart: () => started.resolve() });
  const beforeApplicationShutdown = () => errorOf(child().untilEmpty()).then(() => setTimeout(50));
  const app = await start({ closeClient: true, hooks: { beforeApplicationShutdown } });
  await child().add("", { id: "child" });
  await parents.add("", { id: "parent" });
  await started.promise;
  await app.close();
  await expect.poll(() => observer.queue("parents").get("parent")).toMatchObject({ state: "waiting", attempts: 0 });
});

test("a client that stays open keeps its own workers, and can wait for jobs after the shutdown", async () => {
  const [pdfs, mails] = [client.queue("pdfs", KEPT), client.queue("mails", KEPT)];
  await using _worker = mails.work(() => "sent");
  await pdfs.add("invoice");
  const onModuleDestroy = vi.fn<() => unknown>(() => errorOf(pdfs.untilEmpty()));
  await (await start({ hooks: { onModuleDestroy } })).close();
  expect(onModuleDestroy.mock.settledResults).toMatchObject([{ value: REFUSAL }]);
  expect(await mails.result((await mails.add("ada")).id)).toBe("sent");
});

test.each([600_000, undefined])(
  "a wait gets its result within a shutdownTimeoutMs of %s",
  async (shutdownTimeoutMs) => {
    const pdfs = client.queue("pdfs", KEPT);
    const waiting = pdfs.result((await pdfs.add("invoice")).id);
    const beforeApplicationShutdown = async () => {
      await setTimeout(50);
      await using _worker = observer.queue("pdfs").work(() => "pdf");
      await waiting;
    };
    await (await start({ shutdownTimeoutMs, closeClient: true, hooks: { beforeApplicationShutdown } })).close();
    expect(await waiting).toBe("pdf");
  },
);

test("without shutdownTimeoutMs, a wait for a job ends after the time that the client gives to handlers", async () => {
  const pdfs = client.queue("pdfs", KEPT);
  const waiting = errorOf(pdfs.result((await pdfs.add("invoice")).id));
  const hooks = { beforeApplicationShutdown: () => waiting };
  await (await start({ shutdownTimeoutMs: undefined, closeClient: true, hooks })).close();
  expect(await waiting).toMatchObject({
    code: "shutting_down",
    message: expect.stringContaining("of 5000 has passed"),
  });
});

test("the time does not run on after a quick shutdown", async () => {
  const pdfs = client.queue("pdfs", KEPT);
  const { id } = await pdfs.add("invoice");
  await (await start()).close();
  await setTimeout(60);
  await using _worker = pdfs.work(() => "pdf");
  expect(await pdfs.result(id)).toBe("pdf");
});
