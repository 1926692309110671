/** KWL1: a cluster whose data has a lower write level is raised to the required level before it serves. */
import { setImmediate } from "node:timers/promises";
import { writeLevelIn } from "@aspenjs/kv/internal";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ConsensusGateway } from "../src/core/replication/consensus-gateway.ts";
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

async function expectServing() {
  const client = await cluster.connect();
  const [, ttlMs, oldTtlMs] = await Promise.all([
    client.put("a", "1", { ttlMs: 600_000 }),
    client.ttl("a"),
    client.ttl("old"),
  ]);
  expect([ttlMs, oldTtlMs]).toEqual([expect.closeTo(600_000, -5), expect.closeTo(600_000, -5)]);
  expect(new Set(levelsAtWrites)).toEqual(new Set([6]));
}

test.for([0, 1, 2, 3, 4, 5])(
  "a cluster at level %i has level 6 at its first write, while a member is down",
  async (level) => {
    await formAt(level);
    for (const nodeId of [1, 2, 3]) await cluster.node(nodeId).stop();
    heldLevel = undefined;
    for (const nodeId of [2, 3]) await cluster.startNode(nodeId, { keepsDisks: true });
    await expectServing();
  },
);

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
    hadRisen = [...machines].some((machine) => writeLevelIn(machine) === 6);
    await cluster.crash({ losesState });
    await expectServing();
  }
});
