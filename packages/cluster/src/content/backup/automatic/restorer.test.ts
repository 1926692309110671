/** Cases that the simulation of restores reaches rarely or never. */
import { setImmediate } from "node:timers/promises";
import { createMemoryDestination } from "@aspenjs/data-directory";
import { backupName, lifeName, listSeries, writeSmallFile } from "@aspenjs/data-directory/internal";
import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { sleep } from "@aspenjs/runtime/internal";
import { expect, test } from "vitest";
import { limits } from "../../../limits.ts";
import { HeartbeatWriter } from "./heartbeat-writer.ts";
import { Restorer } from "./restorer.ts";

const SERIES = "a".repeat(16);
const BACKUP = backupName(SERIES, 1, 0);
const { signal } = new AbortController();
const lifeFile = (seriesId: string, count = 1) => lifeName({ seriesId, nodeId: 2, process: "0" }, count, "serving");

async function start(files: string[], { stageMs = 10_000, role = "initiator" } = {}) {
  const clock = createVirtualClock();
  const memory = createMemoryDestination();
  const destination = { ...memory };
  const write = (name) => writeSmallFile(memory, name, undefined, signal);
  for (const name of files) await write(name);
  const calls = [];
  const staged = { commit: async () => calls.push("commit"), discard: async () => calls.push("discard") };
  const deps = {
    ...{ clock, signal, nodeId: 1, random: new SeededRandom(1), logger: SILENT_LOGGER, transport: { addresses: [] } },
    raft: { view: { last: { index: 0 }, hardState: { term: 3 } }, isReceivingSnapshot: () => false },
    state: { machine: { appliedState: { lastApplied: { index: 0 } } } },
    keyring: { names: { accepted: ["secret"], retired: [], isConfigured: false } },
    backups: {
      destination,
      restore: "latest",
      async stage({ replay }) {
        await replay.run({ revision: 1, logTimeMs: 0, createdMs: 0 }, [], { change: async () => {} });
        await sleep(clock, stageMs);
        return staged;
      },
      onRestartNeeded: () => calls.push("restart"),
    },
  };
  const heartbeatWriter = new HeartbeatWriter(deps, destination);
  const restorer = new Restorer({ ...deps, heartbeatWriter });
  restorer.start(() => role);
  async function pass(delayMs: number) {
    let isOver = false;
    clock.setTimer(delayMs, () => (isOver = true));
    for (await setImmediate(); !isOver; await setImmediate()) clock.runNext();
  }
  return { ...deps, restorer, heartbeatWriter, memory, destination, calls, write, pass };
}

const forbid = () => Promise.reject(new AspenError("forbidden", "no"));

test.each([
  [false, ["restart"]],
  [true, ["discard"]],
])(
  "a heartbeat file that cannot be removed stops a long restore only if it changes (%s)",
  async (changes, expected) => {
    const { destination, calls, write, pass } = await start([BACKUP, lifeFile(SERIES)], {
      stageMs: 60_000,
    });
    destination.remove = forbid;
    await pass(100_000);
    if (changes) await write(lifeFile(SERIES, 2));
    await pass(40_000);
    expect(calls).toEqual(expected);
  },
);

test("a claim that cannot be removed does not delay the step back from a damaged backup", async () => {
  const { backups, destination, calls, pass } = await start([BACKUP, backupName(SERIES, 2, 0)]);
  const { stage } = backups;
  destination.remove = forbid;
  backups.stage = async () => {
    backups.stage = stage;
    calls.push("damage");
    throw new AspenError("corrupt", "damaged");
  };
  await pass(11_000);
  expect(calls).toEqual(["damage", "restart"]);
});

test("a marker that cannot be read holds up a restore, and is named", async () => {
  const marker = `aspen-${SERIES}.2.marker`;
  const { destination, memory, restorer, calls, pass } = await start([BACKUP, marker]);
  destination.read = (name) => memory.read(name, AbortSignal.abort(new AspenError("forbidden", "archived")));
  await pass(200_000);
  expect([calls, restorer.blockingReason]).toEqual([[], expect.stringContaining(`${marker} cannot be read`)]);
});

test("a node shows its new series and its stop although no file can be removed", async () => {
  const { destination, heartbeatWriter } = await start([]);
  destination.remove = forbid;
  for (const seriesId of [SERIES, "b".repeat(16)]) await heartbeatWriter.set({ seriesId, state: "serving" });
  const running = async () =>
    (await listSeries(destination, signal)).map(({ id, heartbeats }) => [id, heartbeats.length]);
  expect(await running()).toEqual([["b".repeat(16), 1]]);
  await heartbeatWriter.set(undefined);
  expect(await running()).toEqual([]);
});

test.each(["serving", "stopped"] as const)("a node removes the marker of its %s process of 0.8.0", async (state) => {
  const life = lifeName({ seriesId: SERIES, nodeId: 1, process: "0" }, 1, state);
  const { memory, heartbeatWriter } = await start([life, `aspen-${SERIES}.1.marker`]);
  expect((await listSeries(memory, signal)).flatMap(({ heartbeats }) => heartbeats)).toHaveLength(
    state === "serving" ? 1 : 0,
  );
  await heartbeatWriter.set({ seriesId: SERIES, state: "serving" });
  const names = (await memory.list("", signal)).map(({ name }) => name);
  expect([names, names.includes(life)]).toEqual([[expect.stringMatching(/\.serving$/)], false]);
});

test("a listing that overlaps a renewal finds the node, although it misses the new and the removed file", async () => {
  const { memory, heartbeatWriter, pass } = await start([]);
  const renew = () => pass(20_000).then(() => heartbeatWriter.set({ seriesId: SERIES, state: "serving" }));
  await renew();
  await renew();
  // A directory is listed in two steps: first the names, and then the size of each file that is still there.
  const list = async (prefix) => {
    const before = await memory.list(prefix, signal);
    await renew();
    return (await memory.list(prefix, signal)).filter(({ name }) => before.some((file) => file.name === name));
  };
  expect(await listSeries({ ...memory, list }, signal)).toMatchObject([{ heartbeats: [{ state: "serving" }] }]);
});

test("a listing that arrives late does not decide a restore, because another node may have restored meanwhile", async () => {
  const { destination, memory, clock, calls, write, pass } = await start([BACKUP]);
  await pass(5_000);
  destination.list = async (prefix) => (await Promise.all([memory.list(prefix, signal), sleep(clock, 90_000)]))[0];
  await pass(85_000);
  destination.list = memory.list;
  await write(lifeFile("b".repeat(16)));
  await pass(20_000);
  expect(calls).toEqual(["discard"]);
});

const ARRIVALS = {
  "has a log entry": ({ raft }) => (raft.view.last.index = 1),
  "follows a leader": ({ raft }) => (raft.view.leader = 2),
  "receives a snapshot": ({ raft }) => (raft.isReceivingSnapshot = () => true),
  "has installed a snapshot": ({ state }) => (state.machine.appliedState.lastApplied.index = 1),
};

test.each(Object.entries(ARRIVALS))(
  "a node that %s keeps its cluster id, and abandons a restore",
  async (_name, arrive) => {
    const node = await start([BACKUP]);
    await node.pass(5_000);
    expect(node.restorer.mayLearnAgain("learned")).toBe(true);
    arrive(node);
    await node.pass(20_000);
    expect([node.restorer.mayLearnAgain("learned"), node.calls]).toEqual([false, ["discard"]]);
  },
);

test.each([
  ["has only the term of a lost leader", "commit"],
  ["has a log entry", "discard"],
  ["follows a leader", "discard"],
])("KAR4: a staged restore is committed only if the stopped node is still empty: it %s", async (name, expected) => {
  const node = await start([BACKUP]);
  await node.pass(20_000);
  ARRIVALS[name]?.(node);
  await node.restorer.commit();
  expect(node.calls).toEqual(["restart", expected]);
});

test("an agreement to bootstrap a cluster binds until its initiator can no longer succeed", async () => {
  const { restorer, write, pass } = await start([], { role: "participant" });
  await pass(2 * limits.foundingMs);
  await write(BACKUP);
  await pass(limits.foundingMs - 1);
  expect(restorer.mayLearnAgain("digest")).toBe(false);
  await pass(2_000);
  expect(restorer.mayLearnAgain("digest")).toBe(true);
});
