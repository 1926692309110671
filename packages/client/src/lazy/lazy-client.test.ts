import { AspenError } from "@aspenjs/runtime";
import { expect, test } from "vitest";
import { createManualHost } from "../../test/manual-host.ts";
import { mockFunction } from "../../test/mock-function.ts";
import { firstRequests, ScriptedCluster } from "../../test/scripted-cluster.ts";
import { limits } from "../limits.ts";
import { createLazyClient } from "./lazy-client.ts";
import { LINGER_MS } from "./lifecycle.ts";

const BROKEN = new AspenError("corrupt", "the log is damaged");

/** A lazy client of scripted nodes. Each start runs `before`, and connects with `route`. `nearest` is a node id here. */
async function setUp(route = {}, options = {}, nodeCount = 1) {
  const cluster = await new ScriptedCluster().start(nodeCount);
  const withAddress = (given) =>
    given.nearest ? { ...given, nearest: cluster.network.addressOf(`peer-${given.nearest}`) } : given;
  const { clock } = cluster;
  const host = createManualHost(clock);
  const steps = [];
  const before = mockFunction(async () => {});
  const onStop = mockFunction();
  const failure = new AbortController();
  const start = async (context) => {
    steps.push("start");
    await before(context);
    const transport = await cluster.transport(`client-${steps.length}`);
    await context.connect({ ticket: cluster.ticket(), transport, ...withAddress(route) }, context.signal);
    const stop = async () => {
      await transport.stop();
      await onStop();
      steps.push(`stop with ${cluster.log.sessions.size} sessions`);
    };
    return { failure: failure.signal, stop };
  };
  const client = createLazyClient(host, () => ({ ...withAddress(options), start }));
  const outcomeOf = (call) => clock.settle(call).catch((error) => error);
  const stopIdle = () => host.runOutOfWork().then(() => clock.advance(100));
  return { cluster, clock, host, steps, before, onStop, failure, client, outcomeOf, stopIdle };
}

test("CY1, CY2: nothing starts before the first call, and calls that wait for the start keep their order", async () => {
  const { cluster, clock, host, steps, client, outcomeOf } = await setUp();
  await clock.advance(1_000);
  expect([steps, Object.keys(client).includes("clusterId")]).toEqual([[], false]);
  expect(() => client.clusterId).toThrow(expect.objectContaining({ code: "unavailable" }));
  const puts = Promise.all(["1", "2", "3"].map((value) => client.put("k", value)));
  expect(host.isKeptAlive).toBe(true);
  await outcomeOf(puts);
  expect([await outcomeOf(client.get("k")), client.clusterId, steps]).toEqual(["3", cluster.clusterId, ["start"]]);
  expect(host.isKeptAlive).toBe(false);
});

test("an idle client closes its session and stops, and its next write starts it again", async () => {
  const { cluster, steps, client, outcomeOf, stopIdle } = await setUp();
  await outcomeOf(client.put("k", "1"));
  await stopIdle();
  await outcomeOf(client.put("k", "2"));
  expect([steps, cluster.log.setCounts.get("k")]).toEqual([["start", "stop with 0 sessions", "start"], 2]);
});

test("the client stops when it is idle, if its connection would keep the process alive", async () => {
  const { clock, steps, before, client, outcomeOf } = await setUp();
  before.mockImplementation(({ onKeptAlive }) => onKeptAlive());
  await outcomeOf(client.ready());
  await clock.advance(LINGER_MS + 100);
  expect(steps).toEqual(["start", "stop with 0 sessions"]);
});

test("a client never continues in another cluster, where its session would be another client's", async () => {
  const route = {};
  const { cluster, client, outcomeOf, stopIdle } = await setUp(route);
  await outcomeOf(client.put("k", "1"));
  await stopIdle();
  cluster.clusterId = "another";
  route.ticket = cluster.ticket({ clusterId: "another" });
  expect(await outcomeOf(client.put("k", "2"))).toMatchObject({ code: "conflict" });
  expect([client.clusterId, cluster.log.setCounts.get("k")]).toEqual(["scripted", 1]);
});

test("a start that reaches no node does not bind the client to that cluster", async () => {
  const route = {};
  const { cluster, client, outcomeOf } = await setUp(route);
  route.ticket = cluster.ticket({ clusterId: "another", addresses: [cluster.network.addressOf("nobody")] });
  expect(await outcomeOf(client.ready())).toBeInstanceOf(AspenError);
  delete route.ticket;
  expect([await outcomeOf(client.ready()), client.clusterId]).toEqual([undefined, "scripted"]);
});

test.each([
  ["a write", (client) => client.put("k", "1")],
  ["a read", (client) => client.get("k")],
  ["a watch", (client) => client.store.watch({ filter: { kind: "key", key: "k" } })],
  ["ready", (client) => client.ready()],
])("%s fails with the error of the start, and the next call starts again", async (_name, call) => {
  const { host, before, client, outcomeOf } = await setUp();
  before.mockRejectedValueOnce(BROKEN);
  expect([await outcomeOf(call(client)), host.isKeptAlive]).toMatchObject([{ code: "corrupt" }, false]);
  expect(await outcomeOf(client.ready())).toBeUndefined();
});

test("a connection that fails ends the calls under way, and sends nothing more", async () => {
  const { cluster, clock, steps, failure, client, outcomeOf } = await setUp();
  cluster.faultOf = ({ kind }) => (kind === "write" ? { isUnanswered: true } : undefined);
  const put = client.put("k", "1");
  await clock.advance(100);
  failure.abort(BROKEN);
  expect(await outcomeOf(put)).toBe(BROKEN);
  await clock.advance(100);
  expect(steps).toEqual(["start", "stop with 1 sessions"]);
});

test.each([
  [
    "cannot be read",
    () => {
      throw BROKEN;
    },
    "corrupt",
  ],
  ["have an invalid deadline", () => ({ deadlineMs: -1 }), "invalid_request"],
])("options that %s fail the calls, and not the creation of the client", async (_name, readOptions, code) => {
  const { clock } = new ScriptedCluster();
  const client = createLazyClient(createManualHost(clock), readOptions);
  await expect(clock.settle(client.get("k"))).rejects.toMatchObject({ code });
});

test("a call that times out during the start reports what the start waits for, and is not sent later", async () => {
  const { cluster, before, client, outcomeOf } = await setUp();
  const lock = Promise.withResolvers();
  before.mockImplementation(({ onWaiting }) => (onWaiting("the lock"), lock.promise));
  const timeout = {
    code: "timeout",
    message: expect.stringContaining("the lock"),
    details: { outcome: "not_applied" },
  };
  expect(await outcomeOf(client.put("k", "1", { deadlineMs: 50 }))).toMatchObject(timeout);
  expect(await outcomeOf(client.ready({ deadlineMs: 50 }))).toMatchObject(timeout);
  lock.resolve();
  await outcomeOf(client.ready());
  expect([cluster.seenOf("write"), cluster.seenOf("get").length]).toEqual([[], 1]);
});

test("a timeout names the refusals that the start meets, and after the start the route's obstacle", async () => {
  const { cluster, client, outcomeOf } = await setUp({ obstacle: () => new AspenError("unavailable", "an obstacle") });
  const timeoutText = async () => (await outcomeOf(client.get("k", { deadlineMs: 300 }))).message;
  cluster.faultOf = () => ({ refuse: new AspenError("resource_exhausted", "too many clients") });
  expect(await timeoutText()).toContain("too many clients");
  cluster.faultOf = ({ kind }) => (kind === "get" ? { isUnanswered: true } : undefined);
  await cluster.clock.advance(3_000);
  expect(await timeoutText()).toContain("an obstacle");
});

test("CY3: ready holds the process for as long as the start takes, until its signal aborts", async () => {
  const { clock, host, before, client, outcomeOf } = await setUp();
  before.mockReturnValue(new Promise(() => {}));
  const abort = new AbortController();
  const ready = client.ready({ signal: abort.signal });
  const onEnd = mockFunction();
  ready.then(onEnd, onEnd);
  await clock.advance(3_600_000);
  expect([onEnd.mock.calls, host.isKeptAlive]).toEqual([[], true]);
  abort.abort();
  expect([await outcomeOf(ready), host.isKeptAlive]).toEqual([expect.any(AspenError), false]);
});

test.each([[[{ signal: AbortSignal.abort() }]], [[{ timeout: 1 }]], [[{}, {}]]])(
  "ready refuses the arguments %j without a start",
  async (given) => {
    const { steps, client, outcomeOf } = await setUp();
    expect([await outcomeOf(client.ready(...given)), steps]).toEqual([expect.any(Error), []]);
  },
);

test("ready of a running client asks the cluster each time", async () => {
  const { cluster, client, outcomeOf } = await setUp();
  for (const _ of [1, 2]) expect(await outcomeOf(client.ready())).toBeUndefined();
  expect(cluster.seenOf("get")).toHaveLength(2);
});

test.each([
  ["before the first call", async () => {}, []],
  ["before the start has begun", async ({ client }) => void client.ready().catch(() => {}), undefined],
  ["after a write", ({ client, outcomeOf }) => outcomeOf(client.put("k", "1")), ["start", "stop with 0 sessions"]],
])("a client that is closed %s leaves nothing behind, and rejects calls", async (_name, use, expected) => {
  const scene = await setUp();
  const { cluster, host, steps, client, outcomeOf } = scene;
  await use(scene);
  const closing = client.close();
  expect([client.close() === closing, host.isKeptAlive]).toEqual([true, expected?.length !== 0]);
  await outcomeOf(closing);
  for (const call of [() => client.get("k"), () => client.ready()]) {
    expect(await outcomeOf(call())).toMatchObject({ code: "shutting_down" });
  }
  expect([host.attached.size, cluster.seenOf("get")]).toEqual([0, []]);
  if (expected !== undefined) expect(steps).toEqual(expected);
});

test("the cache of one start serves reads only until the client stops", async () => {
  const cached = mockFunction();
  const { client, outcomeOf, stopIdle } = await setUp({ cache: { read: () => void cached(), noteRequest() {} } });
  const read = async () => {
    cached.mockClear();
    const outcome = await outcomeOf(Promise.all([client.get("k"), client.getMany(["k"])]));
    return [outcome.code ?? outcome, cached.mock.calls.length];
  };
  await outcomeOf(client.put("k", "1"));
  expect(await read()).toEqual([["1", ["1"]], 2]);
  await stopIdle();
  expect(await read()).toEqual([["1", ["1"]], 0]);
  const closing = client.close();
  expect(await read()).toEqual(["shutting_down", 0]);
  await outcomeOf(closing);
});

test("a call that times out during a slow start reports the start's latest error, and any rejection by a node", async () => {
  const { cluster, client, outcomeOf } = await setUp();
  cluster.faultOf = firstRequests(1, "hello", { refuse: new AspenError("resource_exhausted", "too many clients") });
  const { faultOf } = cluster;
  cluster.faultOf = (request) => faultOf(request) ?? { refuse: new AspenError("unavailable", "not now") };
  const error = await outcomeOf(client.get("k", { deadlineMs: 3_000 }));
  expect([error.code, error.message]).toEqual(["unavailable", expect.stringMatching(/not now.*too many clients/)]);
});

test("a start is not held up by the calls that wait for it, however many they are", async () => {
  const { client, outcomeOf } = await setUp();
  const reads = Array.from({ length: limits.callsInFlightMax }, () => client.get("k", { deadlineMs: 5_000 }));
  expect(await outcomeOf(Promise.race(reads))).toBeUndefined();
  await outcomeOf(Promise.all([Promise.allSettled(reads), client.close()]));
});

test.each([
  [{}, {}, 1],
  [{}, { nearest: 2 }, 2],
  [{ nearest: 3 }, { nearest: 2 }, 3],
])("the route %j and the options %j send reads to node %i", async (route, options, nodeId) => {
  const { cluster, client, outcomeOf } = await setUp(route, options, 3);
  await outcomeOf(client.put("k", "1"));
  await outcomeOf(client.get("k"));
  expect(cluster.seenOf("get").map((seen) => seen.nodeId)).toEqual([nodeId]);
});

test.each([
  ["has stopped", undefined],
  ["has failed to connect", "not a ticket"],
])("a client that %s no longer listens to that transport", async (_name, ticket) => {
  const route = ticket === undefined ? {} : { ticket };
  const { cluster, client, outcomeOf, stopIdle } = await setUp(route);
  route.transport = await cluster.transport("watched");
  const subscribe = route.transport.onPeerEvent.bind(route.transport);
  const unsubscribe = mockFunction();
  route.transport.onPeerEvent = (listener) => unsubscribe.mockImplementation(subscribe(listener));
  await outcomeOf(client.ready());
  await stopIdle();
  expect(unsubscribe).toHaveBeenCalledTimes(1);
});

test("close fails if the connection cannot be stopped", async () => {
  const { client, onStop, outcomeOf } = await setUp();
  onStop.mockRejectedValue(BROKEN);
  await outcomeOf(client.ready());
  expect(await outcomeOf(client.close())).toBe(BROKEN);
});

test("a timeout does not name what an earlier start has waited for", async () => {
  const { before, client, outcomeOf } = await setUp();
  before.mockReturnValue(new Promise(() => {})).mockImplementationOnce(({ onWaiting }) => {
    onWaiting("the lock");
    throw BROKEN;
  });
  await outcomeOf(client.ready());
  const { code, message } = await outcomeOf(client.get("k", { deadlineMs: 50 }));
  expect([code, message]).toEqual(["timeout", expect.not.stringContaining("the lock")]);
});
