import { getEventListeners } from "node:events";
import { track, World } from "@aspenjs/test-world";
import { expect, test } from "vitest";
import { REMOVAL_WAIT_MS } from "../src/locks/claims.ts";
import type { Coordination } from "../src/index.ts";

const OPTIONS = Symbol("options");
const DEADLINE = { deadlineMs: 100 };
const TIMEOUT = { code: "timeout", message: "the deadline of 100 ms passed", details: DEADLINE };
const nothing = (): void => {};

type Methods = Record<string, (...given: unknown[]) => Promise<unknown>>;
/** The arguments of each method. The options follow them, unless `OPTIONS` marks their place. */
type Calls<Target> = Record<Exclude<keyof Target & string, Exempt>, unknown[]>;
/** Members that do not wait, or that pass their deadline on to the store. */
type Exempt = "id" | "name" | "dead" | "close" | "work" | "observe" | "ttl" | "instances";

/** Add a row for each new method by hand. An editor shows a missing row, but tests are not type-checked. */
function rows<Target>(kind: string, open: (co: Coordination) => Target, calls: NoInfer<Calls<Awaited<Target>>>) {
  return Object.entries<unknown[]>(calls).map(([method, given]) => ({
    kind,
    method,
    given,
    open: open as (co: Coordination) => unknown,
  }));
}

const ROWS = [
  ...rows("client", ({ lock, tryLock, withLock, inspectLock }) => ({ lock, tryLock, withLock, inspectLock }), {
    lock: ["a"],
    tryLock: ["a"],
    withLock: ["a", OPTIONS, nothing],
    inspectLock: ["a"],
  }),
  ...rows("semaphore", (co) => co.semaphore("a", { limit: 1 }), {
    acquire: [],
    tryAcquire: [],
    setLimit: [2],
    claimants: [],
  }),
  ...rows("election", (co) => co.election("a"), { lead: [1, nothing], campaign: [1], leader: [] }),
  ...rows("barrier", (co) => co.barrier("a", { parties: 1 }), { arrive: [] }),
  ...rows("service", (co) => co.service("a"), { register: ["id", 1] }),
  ...rows("registration", (co) => co.service("a").register("id", 1), { update: [2] }),
  ...rows("partitions", (co) => co.partitions("a", { count: 1 }), { run: [nothing] }),
  ...rows("counter", (co) => co.counter("a"), { add: [1], addWithTtl: [1], get: [], reset: [] }),
  ...rows("sequence", (co) => co.sequence("a", { block: 5 }), { next: [] }),
  ...rows("rate limit", (co) => co.rateLimit("a", { limit: 1, perMs: 1 }), { take: ["k"], peek: ["k"], reset: ["k"] }),
  ...rows("topic", (co) => co.topic("a"), { publish: [1], subscribe: [] }),
  ...rows("dead letters", (co) => co.queue("a").dead, { list: [], retry: ["id"], retryAll: [], remove: ["id"] }),
  ...rows("queue", (co) => co.queue("a", { keep: { completed: { count: 1 } } }), {
    add: [1],
    addMany: [[1]],
    get: ["id"],
    result: ["id"],
    list: ["waiting"],
    count: ["waiting"],
    counts: [],
    cancel: ["id"],
    wake: ["id"],
    clear: [],
    pause: [],
    resume: [],
    isPaused: [],
    workers: [],
    remove: ["id"],
    untilEmpty: [],
    schedule: ["id", OPTIONS, 1],
    unschedule: ["id"],
    schedules: [],
  }),
];

test.each(ROWS)("$method of a $kind ends at its deadline or signal", async ({ method, given, open }) => {
  const world = new World();
  const client = world.client();
  const target = (await world.settle(Promise.resolve(open(client.co)))) as Methods;
  const call = async (options: object) => {
    const all = method === "schedule" ? { everyMs: 1_000, ...options } : options;
    return target[method]?.(...(given.includes(OPTIONS) ? given.with(given.indexOf(OPTIONS), all) : [...given, all]));
  };
  for (const deadlineMs of [0, Number.NaN, "5", Infinity]) {
    await expect(call({ deadlineMs })).rejects.toMatchObject({ code: "invalid_request" });
  }
  client.cutOff();
  const controller = new AbortController();
  const late = track(call(DEADLINE));
  const aborted = track(call({ deadlineMs: 5_000, signal: controller.signal }));
  await world.advance(99);
  expect([late.state, aborted.state]).toEqual(["pending", "pending"]);
  controller.abort("enough");
  await world.advance(1 + REMOVAL_WAIT_MS);
  expect(late.error).toMatchObject(TIMEOUT);
  expect(aborted.error).toMatchObject({ code: "timeout", cause: "enough" });
});

test("a deadline also counts for ttl, instances, a loop over subscribe, and one job of addMany", async () => {
  const world = new World();
  const client = world.client();
  client.cutOff();
  const calls = [
    client.co.counter("a").ttl(DEADLINE),
    client.co.service("a").instances(DEADLINE),
    client.co.topic("a").subscribe(DEADLINE)[Symbol.asyncIterator]().next(),
    client.co.queue("a").addMany([5_000, 100], (deadlineMs) => ({ deadlineMs: Number(deadlineMs) })),
  ].map(track<unknown>);
  await world.advance(100);
  for (const { error } of calls) expect(error).toMatchObject({ code: "timeout" });
});

test("a timeout reports whether the write was sent, and does not fail the calls that share the write", async () => {
  const world = new World();
  const client = world.client();
  const counter = client.co.counter("a");
  client.cutOff();
  const [sent, patient] = [track(counter.add(1, DEADLINE)), counter.add(10)];
  await world.advance(1);
  const unsent = track(counter.add(100, DEADLINE));
  await world.advance(100);
  expect([sent.error, unsent.error]).toMatchObject([
    { details: { outcome: "unknown" } },
    { details: { outcome: "not_applied" } },
  ]);
  client.reconnect();
  await world.settle(patient);
  expect(await world.settle(counter.get())).toBe(11);
});

test("a wait may be longer than the client's default, and leaves no key, timer or listener", async () => {
  const world = new World();
  const { co } = world.client();
  const { signal } = new AbortController();
  const hold = await world.settle(co.lock("a", { deadlineMs: 600_000, signal }));
  const waiter = track(co.lock("a", { deadlineMs: 30_000, signal }));
  await world.advance(30_000);
  expect(waiter.error).toMatchObject({ details: { deadlineMs: 30_000 } });
  expect(getEventListeners(signal, "abort")).toEqual([]);
  await world.settle(hold.release());
  await world.expectClean();
});

test("background work continues past its deadline once it has started, and stops when its signal aborts", async () => {
  const world = new World();
  const { co } = world.client();
  const controller = new AbortController();
  const options = { ...DEADLINE, signal: controller.signal };
  const leading = track(
    co
      .election("a")
      .lead(1, ({ signal }) => new Promise((resolve) => signal.addEventListener("abort", resolve)), options),
  );
  const message = track(co.topic("a").subscribe(options)[Symbol.asyncIterator]().next());
  await world.settle(co.service("a").register("id", 1, options));
  const member = await world.settle(co.partitions("a", { count: 1 }).run(nothing, options));
  await world.advance(1_000);
  expect([leading.state, message.state, member.held]).toEqual(["pending", "pending", [0]]);
  expect(await world.keys("coordination/service/")).toHaveLength(1);
  controller.abort();
  await world.advance(1_000);
  expect([leading.state, message.state, await world.keys()]).toEqual(["resolved", "resolved", []]);
});

test("a job handler can catch the timeout of queue.result", async () => {
  const world = new World();
  const { co } = world.client();
  const keep = { completed: { count: 1 } };
  const [parents, children] = [co.queue("parents", { keep }), co.queue("children", { keep })];
  await world.settle(Promise.all([children.add(1, { id: "child" }), parents.add(1, { id: "parent" })]));
  parents.work(() => children.result("child", DEADLINE).catch((error: Error) => error.message));
  expect(await world.settle(parents.result("parent"))).toBe(TIMEOUT.message);
});

test("calls that do not wait reject the option deadlineMs", async () => {
  const { co } = new World().client();
  const options: object = DEADLINE;
  expect(() => co.queue("a").work(nothing, options)).toThrow("deadlineMs");
  expect(() => co.election("a").observe(options)).toThrow("deadlineMs");
  await expect(co.transact((tx) => tx.enqueue(co.queue("a"), 1, options))).rejects.toThrow("deadlineMs");
});
