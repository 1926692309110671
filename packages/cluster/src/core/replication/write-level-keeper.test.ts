import type { LogRecord, WriteCommand } from "@aspenjs/kv";
import type { NodeId } from "@aspenjs/ports";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { MemoryCluster } from "../../../test/memory-cluster.ts";
import { forEarlierClient } from "../../compat/log-records.ts";
import { PeerClient } from "../network/peer-client.ts";

const value = new Uint8Array();
const SWAP = { kind: "compareAndSwap", key: "k", value, expected: { kind: "absent" }, ttlMs: 60_000 } as const;
const ADD = { kind: "add", key: "n", amount: 1 } as const;
const transactionOf = (...success: Extract<WriteCommand, { kind: "transaction" }>["success"]) =>
  ({ kind: "transaction", compares: [], success, failure: [] }) as const;

let cluster: MemoryCluster;
/** These nodes say that they run an earlier release. */
let earlier: Set<NodeId>;

const raisedCount = (): number => cluster.lines.filter(({ message }) => message.includes("write level, and")).length;

beforeEach(() => {
  cluster = new MemoryCluster();
  earlier = new Set();
  const listFeatures = Reflect.get(PeerClient.prototype, "listFeatures");
  vi.spyOn(PeerClient.prototype, "listFeatures").mockImplementation(async function (this: PeerClient, member) {
    const features = await listFeatures.call(this, member);
    return earlier.has(member.nodeId) ? [] : features;
  });
});

afterEach(async () => {
  await cluster.close();
  vi.restoreAllMocks();
});

test("KWL2: a new cluster takes new commands from its first write, also without one member", async () => {
  await cluster.form(1, 2, 3);
  await cluster.node(1).stop();
  const { store } = await cluster.connectTo(2);
  expect(await store.write(SWAP)).toMatchObject({ outcome: "ok" });
});

test("KWL1, KWL2: a mixed cluster names the members to upgrade, and turns the commands on after that", async () => {
  earlier = new Set([2, 3]);
  await cluster.form(1, 2, 3);
  const { store } = await cluster.connect();
  const keeping = { kind: "set", key: "k", value, keepLifetime: true } as const;
  const counting = { target: "count", range: { kind: "prefix", prefix: "" }, operator: "=", number: 0 } as const;
  const nested = transactionOf(transactionOf({ kind: "get", key: "k" }));
  for (const command of [
    SWAP,
    keeping,
    transactionOf(keeping),
    transactionOf(ADD),
    nested,
    { ...transactionOf(), compares: [counting] },
  ]) {
    await expect(store.write(command)).rejects.toMatchObject({
      code: "unsupported",
      message: expect.stringContaining("Upgrade nodes 2, 3"),
    });
  }
  await store.write({ kind: "set", key: "released", value, ttlMs: 60_000 });
  earlier.delete(2);
  await cluster.pass(5_000);
  expect(raisedCount()).toBe(0);
  earlier.delete(3);
  await cluster.eventually(() => expect(raisedCount()).toBe(1));
  await cluster.node(3).stop();
  expect(await store.write(SWAP)).toMatchObject({ outcome: "ok" });
  await cluster.pass(61_000);
  expect((await store.getMulti({ keys: ["released", "k"] })).entries).toEqual([undefined, undefined]);
});

test("KWL2: a member that has never responded keeps the level down", async () => {
  earlier.add(3);
  await cluster.form(1, 2, 3);
  await cluster.node(3).stop();
  earlier.clear();
  const { store } = await cluster.connectTo(1);
  await expect(store.write(SWAP, { deadlineMs: 5_000 })).rejects.toThrow("the release of node 3 is not known");
});

test("KWL3: afterwards a node of an earlier release cannot join", async () => {
  await cluster.form(1);
  const { record } = await cluster.startNode(2);
  earlier.add(2);
  const { controller } = cluster.node(1);
  await expect(controller.addLearner(record)).rejects.toMatchObject({
    code: "unsupported",
    message: expect.stringContaining("node 2 runs an earlier release"),
  });
  earlier.clear();
  expect((await controller.addLearner(record)).membership.learners).toEqual([2]);
});

test("KWL4: with a data directory of release 0.1.0, the level rises only for a command that needs it", async () => {
  await cluster.startNode(1);
  await cluster.startNode(2, { software: { release: "0.3.0", dataVersion: 1 } });
  await cluster.node(1).controller.init(cluster.records([1, 2]));
  await cluster.pass(5_000);
  expect(raisedCount()).toBe(0);
  await (await cluster.connect()).store.write(SWAP);
  expect(raisedCount()).toBe(1);
});

test("KF4: a log subscriber of an earlier release gets what it can decode", () => {
  const recordOf = (action: WriteCommand, isPartial: boolean): LogRecord =>
    ({ kind: "command", index: 1, term: 1, logTimeMs: 0, action, isPartial }) as const;
  const seen = (action: WriteCommand) => forEarlierClient(recordOf(action, false));
  const set = { kind: "set", key: "k", value, keepLifetime: false } as const;
  expect(seen(set)).toEqual(recordOf(set, false));
  expect(seen(SWAP)).toEqual(recordOf({ kind: SWAP.kind, key: "k", value, expected: SWAP.expected }, true));
  expect(seen(transactionOf(ADD, { ...set, keepLifetime: true }))).toEqual(recordOf(transactionOf(set), true));
  expect(seen(transactionOf(ADD))).toBeUndefined();
});
