import { setImmediate, setTimeout } from "node:timers/promises";
import { openMemory } from "@aspenjs/embedded";
import { Scope } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import {
  ASPEN_CLIENT,
  AspenModule,
  AspenWorkers,
  getQueueToken,
  InjectQueue,
  JOB_REF,
  OnWorkerEvent,
} from "../src/nestjs/index.ts";
import { nestLogger } from "../src/nestjs/logger.ts";
import { moduleOf, processorOf } from "./nestjs-parts.ts";

const spy = (run?) => vi.fn<(...given: unknown[]) => unknown>(run);

let client;
let mails;
let logger;
beforeEach(async () => {
  client = await openMemory();
  mails = client.queue("mails");
  logger = { log: spy(), warn: spy(), error: spy(), debug: spy() };
  onTestFinished(() => client.close());
});

async function boot(metadata) {
  const app = await NestFactory.createApplicationContext(moduleOf(metadata), { logger, abortOnError: false });
  // A second `close` would call all hooks again.
  const close = vi.spyOn(app, "close");
  onTestFinished(() => close.mock.calls.length > 0 || app.close());
  return app;
}

function start({ imports = [], providers = [], ...options } = {}) {
  return boot({ imports: [AspenModule.forRoot({ client, ...options }), ...imports], providers });
}

/** Returns a spy that sees each call of `work` on the queues that the module makes. */
function spyOnWork() {
  const work = spy((handler, options) => mails.work(handler, options));
  vi.spyOn(client, "queue").mockReturnValue({ work });
  return work;
}

const idle = () => {};
const register = (options) => AspenModule.registerQueue({ name: "mails", ...options });

describe("the lifecycle", () => {
  test.each([0, 1, 2])("surrounds the hooks of all modules, with forRoot as import %i", async (position) => {
    const events = [];
    const work = spyOnWork();
    const started = Promise.withResolvers();
    const useFactory = () => ({
      onApplicationBootstrap: () => setImmediate().then(() => events.push(`${work.mock.calls.length} workers`)),
      onModuleDestroy: () => events.push("destroyed"),
      onApplicationShutdown: () => setImmediate().then(async () => events.push(await client.get("state"))),
    });
    const providers = [{ provide: "database", useFactory }];
    const run = async () => {
      started.resolve();
      await setTimeout(30);
      await mails.add("added during the shutdown");
      await client.put("state", "open");
      events.push("job");
    };
    const completed = () => setTimeout(30).then(() => events.push("listener"));
    const processor = processorOf("mails", run, { events: { completed } });
    const others = [
      { module: moduleOf({ providers }), global: true },
      moduleOf({ imports: [moduleOf({ providers: [...providers, processor] })] }),
    ];
    const imports = others.toSpliced(position, 0, AspenModule.forRoot({ client, closeClient: true }));
    const app = await boot({ imports, providers });
    await mails.add("first");
    await started.promise;
    await app.close();
    const thrice = (event) => [event, event, event];
    expect(events).toEqual([...thrice("0 workers"), "job", "listener", ...thrice("destroyed"), ...thrice("open")]);
    await expect(client.get("state")).rejects.toMatchObject({ code: "shutting_down" });
  });

  test("provides a given client, and leaves it open", async () => {
    const app = await start();
    expect(app.get(ASPEN_CLIENT)).toBe(client);
    await app.close();
    expect(await client.get("key")).toBeUndefined();
  });

  test("returns a job after shutdownTimeoutMs, and gives up on a listener", async () => {
    const started = Promise.withResolvers();
    const run = (_job, { signal }) => new Promise(() => started.resolve(signal));
    const events = { active: () => new Promise(idle) };
    const app = await start({ shutdownTimeoutMs: 20, providers: [processorOf("mails", run, { events })] });
    await mails.add("endless");
    const signal = await started.promise;
    await app.close();
    expect(signal.aborted).toBe(true);
    await expect.poll(() => mails.counts(), { timeout: 20_000 }).toMatchObject({ waiting: 1, active: 0 });
  });

  test("starts workers once on demand, and never after the shutdown", async () => {
    const work = spyOnWork();
    const processor = processorOf("mails", idle);
    const closed = await start({ startWorkers: false, providers: [processor] });
    await closed.close();
    closed.get(AspenWorkers).start();
    const app = await start({ startWorkers: false, providers: [processor] });
    expect(work).not.toHaveBeenCalled();
    app.get(AspenWorkers).start();
    app.get(AspenWorkers).start();
    expect(work).toHaveBeenCalledOnce();
    expect(app.get(processor).worker).toBe(work.mock.results[0].value);
  });
});

describe("a queue", () => {
  test("has the options of one registration in all modules, on top of the defaults", async () => {
    const work = spyOnWork();
    const own = {
      attempts: 2,
      backoff: undefined,
      keep: { dead: { count: 1 } },
      worker: { concurrency: 3, timeoutMs: 1 },
    };
    const app = await start({
      defaultQueueOptions: {
        attempts: 9,
        backoff: { delayMs: 5 },
        keep: { completed: { count: 7 } },
        worker: { ttlMs: 9_000 },
      },
      imports: [{}, own, {}, own].map((options) => moduleOf({ imports: [register(options)] })),
      providers: [processorOf("mails", idle, { options: { timeoutMs: 50 } })],
    });
    expect(app.get(getQueueToken("mails"), { each: true })).toHaveLength(4);
    const keep = { completed: { count: 7 }, dead: { count: 1 } };
    expect(client.queue.mock.calls).toEqual([["mails", { attempts: 2, backoff: { delayMs: 5 }, keep }]]);
    expect(work.mock.calls[0][1]).toEqual({ concurrency: 3, timeoutMs: 50, ttlMs: 9_000 });
  });

  test("gets options from providers, and can be exported", async () => {
    const config = moduleOf({
      providers: [{ provide: "config", useValue: { client, count: 1 } }],
      exports: ["config"],
    });
    const from = (useFactory) => ({ imports: [config], inject: ["config"], useFactory });
    const queue = AspenModule.registerQueueAsync({
      name: "mails",
      ...from(async ({ count }) => ({ keep: { completed: { count } } })),
    });
    const processor = processorOf("mails", (job, { step }) => step("double", () => job * 2), {
      inject: [getQueueToken("mails")],
    });
    const root = AspenModule.forRootAsync(from(async (given) => ({ client: given.client })));
    const app = await boot({
      imports: [moduleOf({ imports: [queue], exports: [AspenModule] }), root],
      providers: [processor],
    });
    const [injected] = app.get(processor).injected;
    expect(await injected.result((await injected.add(21)).id)).toBe(42);
  });
});

describe("a processor", () => {
  test("gets one worker for each instance, however it is provided", async () => {
    const work = spyOnWork();
    const Type = processorOf("mails", idle);
    const providers = [
      { provide: "class", useClass: class extends Type {} },
      { provide: "value", useValue: new Type() },
      { provide: "factory", useFactory: () => new Type() },
      { provide: "alias", useExisting: "class" },
      { provide: "same", inject: ["value"], useFactory: (value) => value },
      { provide: "null", useValue: null },
      { provide: "bare", useValue: Object.create(null) },
    ];
    await start({ providers });
    expect(work).toHaveBeenCalledTimes(3);
  });

  test("calls listeners and the hooks of its options, and logs what a listener throws", async () => {
    const events = {
      active: spy(),
      completed: spy(),
      failed: spy(),
      error: spy(),
      onStart: () => Promise.reject(new Error("broken")),
    };
    const options = { onComplete: spy() };
    const failure = new Error("no such address");
    const processor = processorOf("mails", (job) => job === "bad" && Promise.reject(failure), { events, options });
    const app = await start({ providers: [processor] });
    await mails.addMany(["good", "bad"], { attempts: 1 });
    await mails.untilEmpty();
    await app.close();
    expect(events.active.mock.contexts).toEqual([app.get(processor), app.get(processor)]);
    expect(events.completed.mock.calls).toMatchObject([[{ job: "good" }]]);
    expect(options.onComplete).toHaveBeenCalledOnce();
    expect(events.failed.mock.calls).toMatchObject([[{ job: "bad" }, failure]]);
    expect(events.error.mock.calls).toMatchObject([[failure, { isDead: true }]]);
    expect(logger.error.mock.calls[0][0]).toContain("TestProcessor.onStart has thrown\nError: broken");
  });

  test.each([{ scope: Scope.REQUEST }, {}])("with %o and JOB_REF is created for each job and event", async (scope) => {
    const seen = [];
    function note() {
      seen.push(`${this.injected[0].id} ${this.injected[0].job}`);
    }
    const processor = processorOf({ name: "mails", ...scope }, note, {
      inject: [JOB_REF],
      events: { completed: note },
      options: { concurrency: 2 },
    });
    const app = await start({ imports: [moduleOf({ providers: [processor] })] });
    await mails.addMany(["a", "b"], (job) => ({ id: job.toUpperCase() }));
    await mails.untilEmpty();
    await app.close();
    expect(seen.toSorted((one, other) => one.localeCompare(other))).toEqual(["A a", "A a", "B b", "B b"]);
    expect(await mails.workers()).toEqual([]);
  });

  test("shows the worker the parameters of its method", async () => {
    const work = spyOnWork();
    const methods = [(job) => job, (job, context) => [job, context], (...given) => given];
    await start({ providers: methods.map((method) => processorOf("mails", method)) });
    const shape = (handler) => [handler.length, String(handler)];
    expect(work.mock.calls.map(([handler]) => shape(handler))).toEqual(methods.map(shape));
  });
});

test("log lines reach Nest's logger with their fields, but without the properties of errors", async () => {
  await start();
  const error = Object.assign(new Error("refused", { cause: new Error("no route") }), { authorization: "secret" });
  nestLogger().child({ queue: "mails" }).log("warn", "failed", { attempt: 2, step: undefined, error });
  nestLogger().log("debug", "detail");
  expect(logger.warn.mock.calls).toEqual([
    [`failed queue='mails' attempt=2\n${error.stack}\ncaused by ${error.cause.stack}`, "Aspen"],
  ]);
  expect(logger.debug).not.toHaveBeenCalled();
});

const startProcessor = (...given) => start({ providers: [processorOf(...given)] });

test.each([
  [/exactly one of open, connect and client/, () => start({ client: undefined })],
  [/exactly one of/, () => start({ connect: {} })],
  [/connection.*Example: AspenModule.forRoot/, () => start({ connection: {} })],
  [/await its promise/, () => start({ client: Promise.resolve(client) })],
  [/shutdownTimeoutMs/, () => start({ shutdownTimeoutMs: "5000" })],
  [/directory must be a path/, () => start({ client: undefined, open: { directory: undefined } })],
  [/useClass.*useFactory/, () => AspenModule.forRootAsync({ useClass: Object })],
  [/more than once/, () => start({ imports: [AspenModule.forRoot({ client })] })],
  [/import forRoot/, () => boot({ imports: [register()] })],
  [/name of the queue/, () => AspenModule.registerQueue("mails")],
  [/circular import/, () => InjectQueue(undefined)],
  [/"mails".*defaultJobOptions.*attempts: 3/, () => start({ imports: [register({ defaultJobOptions: {} })] })],
  [/different options/, () => start({ imports: [register({ attempts: 1 }), register({ attempts: 2 })] })],
  [
    /must return its options/,
    () => start({ imports: [AspenModule.registerQueueAsync({ name: "mails", useFactory: idle })] }),
  ],
  [/durable.*needs a scope/, () => processorOf({ name: "mails", durable: true }, idle)],
  [/durable must be true or false/, () => processorOf({ name: "mails", scope: Scope.REQUEST, durable: "no" }, idle)],
  [/no event "drained"/, () => OnWorkerEvent("drained")],
  [/TestProcessor.*onDrained/, () => startProcessor("mails", idle, { events: { onDrained: idle } })],
  [/TestProcessor.*no method process/, () => startProcessor("mails", undefined)],
  [/TestProcessor.*limiter/, () => startProcessor("mails", idle, { options: { limiter: {} } })],
  [
    /listen for "failed"/,
    () => startProcessor({ name: "mails", scope: Scope.REQUEST }, idle, { events: { error: idle } }),
  ],
])("a mistake is rejected with %s", async (message, call) => {
  await expect(async () => call()).rejects.toMatchObject({
    code: "invalid_request",
    message: expect.stringMatching(message),
  });
});
