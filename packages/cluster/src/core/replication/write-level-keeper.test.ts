import { WRITE_LEVEL_KEY, writeLevelFeatures } from "@aspenjs/kv/internal";
import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { createMemoryStateMachine } from "@aspenjs/state-machine/memory";
import { expect, test } from "vitest";
import { limits } from "../../limits.ts";
import { createAspenNode } from "../../node/add-consensus.ts";
import { LeaderTerm } from "./leader-terms.ts";
import { WriteLevelKeeper } from "./write-level-keeper.ts";

const recordOf = (nodeId) => ({ nodeId, peerId: `peer-${nodeId}`, addresses: [] });

/** The keeper of node 1, which supports level 8. `supported` has the levels of the other nodes that respond. */
function createScene(level = 6) {
  const clock = createVirtualClock();
  const scene = { level, supported: new Map(), nodes: [1, 2, 3].map(recordOf), commit: async () => {}, entries: [] };
  const deps = {
    state: {
      machine: {
        get: (key) => (key === WRITE_LEVEL_KEY ? { value: Uint8Array.of(scene.level) } : undefined),
        scan: () => ({ entries: scene.entries }),
      },
      freshen: async () => {},
      async propose(action) {
        await scene.commit();
        scene.level = action.level;
      },
    },
    raft: { view: { membership: { membership: scene } } },
    peers: {
      async listFeatures({ nodeId }) {
        if (!scene.supported.has(nodeId)) throw new AspenError("unavailable", "the node is down");
        return writeLevelFeatures(scene.supported.get(nodeId));
      },
    },
    localPeerId: "peer-1",
    levelMax: 8,
    clock,
    logger: SILENT_LOGGER,
  };
  const keeper = new WriteLevelKeeper(deps);
  /** Returns the level at which a new leader begins to serve, and after how long. */
  async function open() {
    const startMs = clock.nowMs();
    const opened = keeper
      .raiseBeforeServing(deps.state, new LeaderTerm(clock))
      .then(() => [scene.level, clock.nowMs() - startMs]);
    await clock.advance(10_000);
    return opened;
  }
  const lead = () => keeper.raiseInTerm(new LeaderTerm(clock));
  return Object.assign(scene, { keeper, clock, open, lead, nextTry: () => clock.advance(limits.writeLevelPeriodMs) });
}

test("KWL2: a later level is used once every member has said that it supports it", async () => {
  const scene = createScene();
  scene.supported.set(2, 8);
  await scene.lead();
  const levels = [scene.level];
  for (const supported of [6, 7, 9]) {
    scene.supported.set(3, supported);
    await scene.nextTry();
    levels.push(scene.level);
  }
  expect(levels).toEqual([6, 6, 7, 8]);
});

test("KWL2: a node that joins while the members are asked keeps the level down", async () => {
  const scene = createScene();
  scene.supported.set(2, 8).set(3, 8);
  const raising = scene.lead();
  scene.nodes = [...scene.nodes, recordOf(4)];
  await raising;
  expect(scene.level).toBe(6);
});

test.each([
  { name: "a lone member raises the level at once", level: 6, count: 1, others: [], expected: [8, 0] },
  { name: "members that all respond raise the level at once", level: 6, others: [8, 8], expected: [8, 0] },
  { name: "a silent member is awaited for 2 s", level: 6, others: [8], expected: [6, 2_000] },
  { name: "a silent member is not awaited beside one that lacks the level", level: 6, others: [6], expected: [6, 0] },
  { name: "a silent member does not hold a new cluster back", level: 0, others: [8], expected: [8, 0] },
  { name: "a member that lacks the level holds a new cluster back", level: 0, others: [6], expected: [6, 0] },
  { name: "a cluster with keys is not new", level: 0, entries: [{}], others: [8], expected: [6, 2_000] },
])("KWL4: before the first leader serves, $name", async ({ level, count = 3, entries = [], others, expected }) => {
  const scene = Object.assign(createScene(level), { entries });
  scene.nodes.length = count;
  others.forEach((supported, index) => scene.supported.set(index + 2, supported));
  expect(await scene.open()).toEqual(expected);
});

test("KWL4: the first leader serves as soon as a late member has responded", async () => {
  const scene = createScene();
  scene.supported.set(2, 8);
  scene.clock.setTimer(490, () => scene.supported.set(3, 8));
  expect(await scene.open()).toEqual([8, 500]);
});

test("KWL4: a leader does not wait for a silent member after a failover, or in its second term", async () => {
  const [follower, first] = [createScene(), createScene()];
  follower.keeper.noteLeader();
  await first.open();
  expect([await follower.open(), await first.open()]).toEqual([
    [6, 0],
    [6, 0],
  ]);
});

test("KWL1: after a full disk has prevented the required level, it is raised although members are down", async () => {
  const scene = createScene(2);
  scene.commit = () => Promise.reject(new AspenError("disk_full", "the disk is full"));
  await scene.lead();
  scene.commit = async () => {};
  await scene.nextTry();
  expect(scene.level).toBe(6);
});

test.each([
  ["the required level", 0, 5],
  ["the level of the cluster", 7, 6],
])("KWL3: a node that lacks %s cannot join", async (_name, level, supported) => {
  const scene = createScene(level);
  scene.supported.set(4, supported).set(5, supported + 1);
  expect(await scene.keeper.checkNewMember(recordOf(4))).toThrow(`node 4 supports only write level ${supported}`);
  expect(await scene.keeper.checkNewMember(recordOf(5))).not.toThrow();
});

test("KWL3: a node cannot join while a level that it lacks is being proposed", async () => {
  const scene = createScene();
  scene.supported.set(2, 8).set(3, 8).set(4, 6);
  const assertSupported = await scene.keeper.checkNewMember(recordOf(4));
  scene.commit = () => Promise.reject(new AspenError("timeout", "the outcome is unknown"));
  await scene.lead();
  expect(assertSupported).toThrow("Upgrade it first");
});

test.each(["firstDeadlines", "appliesBatches", "scanSystem"])("a state machine without %s is refused", async (name) => {
  const { firstDeadlines, appliesBatches, scanSystem } = createMemoryStateMachine();
  const stateMachine = { firstDeadlines, appliesBatches, scanSystem, [name]: undefined };
  await expect(createAspenNode({ stateMachine })).rejects.toMatchObject({
    code: "unsupported",
    message: expect.stringContaining(`write level 7, and lacks ${name}`),
  });
});
