import { AspenError } from "@aspenjs/runtime";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { MemoryCluster } from "../../../test/memory-cluster.ts";
import { PeerClient } from "./peer-client.ts";

const OLD = { software: { release: "old", dataVersion: 5 } };
const NEW = { software: { release: "new", dataVersion: 5 } };
const ADVICE = "Stop all nodes, upgrade them";
const UNKNOWN = new AspenError("invalid_request", "not a message of this protocol");
const SET = { kind: "set", key: "k", value: Uint8Array.of(1) };

let cluster;
/** What the nodes with these peer ids do instead of answering a message. */
let faults;

beforeEach(() => {
  cluster = new MemoryCluster();
  faults = new Map();
  const request = Reflect.get(PeerClient.prototype, "request");
  vi.spyOn(PeerClient.prototype, "request").mockImplementation(async function (peerId, message, deadlineMs) {
    return faults.get(peerId)?.(message) ?? request.call(this, peerId, message, deadlineMs);
  });
});

afterEach(async () => {
  await cluster.close();
  vi.restoreAllMocks();
});

const tooOld = ({ kind }) => (kind === "getHostName" ? Promise.reject(UNKNOWN) : undefined);
const limited = ({ kind }) => (kind === "listFeatures" ? ["writeLevel1"] : undefined);
const hasLeader = (nodeId) => cluster.eventually(() => expect(cluster.node(nodeId).metrics().leader).toBeDefined());

async function formOld() {
  await cluster.formWith(OLD, 1, 2, 3);
  const releases = () =>
    cluster
      .node(3)
      .listNodes()
      .map(({ software }) => software?.release);
  await cluster.eventually(() => expect(releases()).toEqual(["old", "old", "old"]));
}

test.each([
  ["run a release that is too old", tooOld],
  ["lack the required write level", limited],
])("KRC1: the first upgraded node stays out, and says why, if the others %s", async (_name, fault) => {
  await formOld();
  faults.set("peer-1", fault).set("peer-2", fault);
  const node = await cluster.restartNode(3, NEW);
  const { committedIndex } = node.metrics();
  const reasons = [];
  const ready = node.formCluster((reason) => reasons.push(reason));
  await cluster.node(1).store.write(SET);
  await cluster.pass(5_000);
  expect(node.metrics()).toMatchObject({ leader: undefined, committedIndex });
  expect(reasons.at(-1)).toContain(ADVICE);
  expect(cluster.lines.filter(({ level }) => level === "error").map(({ fields }) => fields.reason)).toEqual([
    expect.stringContaining(ADVICE),
    expect.stringContaining(ADVICE),
  ]);

  await Promise.all([1, 2].map((nodeId) => cluster.node(nodeId).stop()));
  faults.clear();
  for (const nodeId of [1, 2]) await cluster.startNode(nodeId, { ...NEW, keepsDisks: true });
  await ready;
  expect((await node.store.get({ key: "k" })).entry?.value).toEqual(SET.value);
});

test("KRC1: a member of another supported release is let in, also if the first questions fail", async () => {
  await formOld();
  let failureCount = 8;
  const flaky = () => (failureCount-- > 0 ? Promise.reject(new AspenError("timeout", "no answer")) : undefined);
  faults.set("peer-1", flaky).set("peer-2", flaky);
  await cluster.restartNode(3, NEW);
  await hasLeader(3);
  expect(failureCount).toBeLessThan(0);
});

test("KRC2: a node that is too old is neither a first member nor added later", async () => {
  for (const nodeId of [1, 2]) await cluster.startNode(nodeId, NEW);
  faults.set("peer-2", tooOld);
  const { controller } = cluster.node(1);
  await expect(controller.init(cluster.records([1, 2]))).rejects.toThrow(ADVICE);
  await controller.init(cluster.records([1]));
  await expect(controller.addLearner(cluster.node(2).record)).rejects.toThrow(ADVICE);
});

test("KRC2: a new node neither joins a cluster that is too old, nor lets it add the node", async () => {
  await cluster.formWith(OLD, 1);
  faults.set("peer-1", tooOld);
  const node = await cluster.startNode(2, NEW);
  await expect(node.join(cluster.node(1).addresses)).rejects.toThrow(ADVICE);
  await expect(cluster.node(1).controller.addLearner(node.record)).rejects.toThrow(ADVICE);
});
