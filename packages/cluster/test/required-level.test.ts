/** KWL1: a cluster whose data has a lower write level is raised to the required level before it serves. */
import { setImmediate } from "node:timers/promises";
import { writeLevelIn } from "@aspenjs/kv/internal";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { PeerClient } from "../src/core/network/peer-client.ts";
import { ConsensusGateway } from "../src/core/replication/consensus-gateway.ts";
import { KeySweeper } from "../src/features/expiry/key-sweeper.ts";
import { MemoryCluster } from "./memory-cluster.ts";

const propose = Reflect.get(ConsensusGateway.prototype, "propose");
let cluster;
/** The level that leaders get when they propose one, or `undefined` if they get what they propose. */
let heldLevel;
/** The state machines of the nodes that have proposed something. */
let machines;
/** The level of the state when each client has opened its session, which precedes its writes. */
let levelsAtWrites;

beforeEach(() => {
  cluster = new MemoryCluster();
  vi.spyOn(ConsensusGateway.prototype, "propose").mockImplementation(async function (action, session) {
    machines.add(this.machine);
    if (action.kind !== "raiseWriteLevel" || heldLevel === undefined) {
      const result = await propose.call(this, action, session);
      if (action.kind === "openSession") levelsAtWrites.push(writeLevelIn(this.machine));
      return result;
    }
    return heldLevel === 0 ? undefined : propose.call(this, { ...action, level: heldLevel });
  });
});

afterEach(async () => {
  await cluster.close();
  vi.restoreAllMocks();
});

/** Forms a cluster that rests at this level, and has a key with a time to live. */
async function formAt(level) {
  [heldLevel, machines, levelsAtWrites] = [level, new Set(), []];
  await cluster.form(1, 2, 3);
  const client = await cluster.connect();
  await client.put("old", "1", { ttlMs: 600_000 });
  await client.close();
  expect(levelsAtWrites.splice(0)).toEqual([level]);
}

async function expectServing(level) {
  const client = await cluster.connect();
  const [, ttlMs, oldTtlMs] = await Promise.all([
    client.put("a", "1", { ttlMs: 600_000 }),
    client.ttl("a"),
    client.ttl("old"),
  ]);
  expect([ttlMs, oldTtlMs]).toEqual([expect.closeTo(600_000, -5), expect.closeTo(600_000, -5)]);
  expect(new Set(levelsAtWrites)).toEqual(new Set([level]));
}

test.for([0, 1, 2, 3, 4, 5])(
  "a cluster at level %i has level 6 at its first write, while a member is down",
  async (level) => {
    await formAt(level);
    for (const nodeId of [1, 2, 3]) await cluster.node(nodeId).stop();
    heldLevel = undefined;
    for (const nodeId of [2, 3]) await cluster.startNode(nodeId, { keepsDisks: true });
    await expectServing(6);
  },
);

test("KWL4: a cluster whose members start a second apart has level 7 at its first write", async () => {
  await formAt(6);
  for (const nodeId of [1, 2, 3]) await cluster.node(nodeId).stop();
  heldLevel = undefined;
  for (const nodeId of [2, 3]) await cluster.startNode(nodeId, { keepsDisks: true });
  await Promise.all([expectServing(7), cluster.pass(1_000).then(() => cluster.startNode(1, { keepsDisks: true }))]);
});

test("below level 7, the step touch is refused, and keys go with their leases", async () => {
  await formAt(6);
  const client = await cluster.connect();
  const success = [{ kind: "touch", key: "old", ttlMs: 600_000 }];
  const touch = () => client.store.write({ kind: "transaction", compares: [], success, failure: [] });
  const refusals = await Promise.all([touch(), touch()].map((call) => call.catch(({ code }) => code)));
  expect(refusals).toEqual(["unsupported", "unsupported"]);
  await client.put("short", "1", { ttlMs: 1_000 });
  await cluster.pass(1_050);
  expect(await client.get("short")).toBeUndefined();

  heldLevel = undefined;
  await cluster.pass(600);
  expect((await touch()).results).toEqual([{ kind: "touch", isRestarted: true }]);
});

test("below level 7, the leader ends the named leases of due keys for a follower, and no others", async () => {
  vi.spyOn(KeySweeper.prototype, "plan").mockImplementation(() => {});
  const asked = vi.spyOn(PeerClient.prototype, "request");
  await formAt(6);
  const client = await cluster.connect();
  const keys = ["named", "old", "unnamed"];
  for (const key of ["named", "unnamed"]) await client.put(key, "1", { ttlMs: 1_000 });
  const leaseIds = (await client.store.getMulti({ keys })).entries.slice(0, 2).map(({ leaseId }) => leaseId);
  await cluster.pass(1_000);
  const { leader } = cluster.node(1).metrics();
  await cluster.node((leader % 3) + 1).store.get({ key: "old" });
  const peers = asked.mock.contexts[asked.mock.calls.findLastIndex(([, { kind }]) => kind === "endOverdue")];
  await peers.request(`peer-${leader}`, { kind: "endOverdue", leaseIds });
  const { entries } = await client.store.getMulti({ keys });
  expect(entries.map((entry) => entry?.key)).toEqual([undefined, "old", "unnamed"]);
});

test.for([
  { fault: "crash", losesState: false },
  { fault: "power cut", losesState: true },
])("a $fault after any event of the level's rise loses nothing", async ({ losesState }) => {
  let hadRisen = false;
  for (let eventCount = 0; !hadRisen; eventCount += 1) {
    expect(eventCount).toBeLessThan(300);
    await cluster.close();
    cluster = new MemoryCluster();
    await formAt(0);
    for (const nodeId of [1, 2, 3]) await cluster.node(nodeId).stop();
    heldLevel = undefined;
    machines.clear();
    for (const nodeId of [1, 2, 3]) await cluster.startNode(nodeId, { keepsDisks: true });
    // The cluster processes one event in each turn of the event loop. The count begins at the leader's first proposal.
    for (let count = 0; count < 10_000 && machines.size === 0; count += 1) await setImmediate();
    for (let count = 0; count < eventCount; count += 1) await setImmediate();
    hadRisen = [...machines].some((machine) => writeLevelIn(machine) === 7);
    await cluster.crash({ losesState });
    await expectServing(7);
  }
});
