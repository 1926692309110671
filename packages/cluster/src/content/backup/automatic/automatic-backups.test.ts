/** The leader's work on virtual time, with a replicated state of one key. */
import { setImmediate } from "node:timers/promises";
import { AspenError, SILENT_LOGGER } from "@aspenjs/api";
import { createMemoryDestination } from "@aspenjs/data-directory";
import { listSeries, restorableSeries } from "@aspenjs/data-directory/internal";
import { BackupWriter, encodeBackupHead } from "@aspenjs/protocol/internal";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { sleep } from "@aspenjs/runtime/internal";
import { beforeEach, expect, test } from "vitest";
import { LeaderTerm } from "../../../core/replication/leader-terms.ts";
import { BackgroundFaults } from "../../../tasks/background-faults.ts";
import { AutomaticBackups } from "./automatic-backups.ts";

const MINUTE = 60_000;
const COUNTS =
  "revision logTimeMs entryCount keyCount entryBytes leaseCount blobCount blobBytes documentCount documentBytes";
const HEAD = {
  ...Object.fromEntries(COUNTS.split(" ").map((name) => [name, 0])),
  clusterId: "c",
  release: "r",
  lastApplied: { term: 1, index: 1 },
};
let clock, random, memory;
beforeEach(
  () => void ([clock, random, memory] = [createVirtualClock(), new SeededRandom(1), createMemoryDestination()]),
);

async function pass(delayMs: number) {
  let isOver = false;
  clock.setTimer(delayMs, () => (isOver = true));
  for (await setImmediate(); !isOver; await setImmediate()) clock.runNext();
}
const list = () => listSeries(memory, new AbortController().signal);
const numbers = async () => (await list()).map(({ backups }) => backups.map(({ number }) => number).join(" ")).sort();
const failure = (code = "unavailable") => new AspenError(code, "no");

function start({ disk = {}, clusterId = "first", leads = true, wallAheadMs = 0, takeMs = 500, ...settings } = {}) {
  const destination = { ...memory };
  const warnings = [];
  const faults = new BackgroundFaults(SILENT_LOGGER);
  const propose = async ({ value }) => {
    disk.entry = { value, modRevision: (disk.entry?.modRevision ?? 0) + 1 };
    return { kind: "written", result: { kind: "compare", outcome: "ok" } };
  };
  const backups = new AutomaticBackups({
    ...{ clock, random, faults, nodeId: 1, logClock: clock, logger: SILENT_LOGGER, identity: { clusterId } },
    backups: { destination, everyMs: MINUTE, keep: 2, ...settings },
    state: { machine: { get: () => disk.entry }, propose },
    raft: { view: { leader: 1, role: leads ? "leader" : "follower" } },
    directory: { membership: { nodes: [{ nodeId: 1 }] } },
    keyring: { preferred: { name: settings.secretName ?? "secret" } },
    warnings: { emit: ({ code, message }) => warnings.push(`${code} ${message}`) },
    handOverMsLeft: () => 20_000,
    isForming: () => false,
    wallMs: () => clock.wallMs() + wallAheadMs,
    async *takeBackup(createdMs) {
      const writer = new BackupWriter();
      yield writer.part("head", encodeBackupHead({ ...HEAD, createdMs }));
      await sleep(clock, takeMs);
      yield writer.end();
    },
  });
  backups.start();
  if (leads) backups.lead(new LeaderTerm(clock));
  const stop = (waitMs = 4_000) => Promise.all([backups.stop("requested"), pass(waitMs)]);
  return { backups, disk, destination, warnings, faults, stop };
}

test("leaders that live for a moment make one backup for each period, whatever their clocks say", async () => {
  const disk = {};
  for (let life = 0; life < 20; life += 1) {
    const node = start({ disk, wallAheadMs: (life % 2) * 1e12 });
    await node.stop();
    await pass(8_000);
    expect(node.warnings).toEqual([]);
  }
  expect(await numbers()).toEqual(["4 3"]);
  expect((await list())[0].markers).toEqual([]);
});

test.each([
  ["is full", () => Promise.reject(failure("disk_full"))],
  ["damages files", (name, _content, signal) => memory.write(name, ReadableStream.from([Uint8Array.of(1)]), signal)],
  ["forgets files", async () => {}],
])("a destination that %s causes one warning, and no good backup is removed", async (_name, write) => {
  const { backups, destination, warnings, faults } = start();
  await pass(1.5 * MINUTE);
  let sweepCount = 0;
  destination.removeUnfinished = async () => void (sweepCount += 1);
  destination.write = (name, ...rest) => (name.endsWith(".backup") ? write : memory.write)(name, ...rest);
  await pass(4.5 * MINUTE);
  expect([await numbers(), backups.status.ageMs, faults.failing.length]).toEqual([["2 1"], 5 * MINUTE, 1]);
  expect(warnings).toEqual([expect.stringMatching(/^ASPEN_BACKUP .*is tried again/)]);
  expect(sweepCount).toBeGreaterThan(0);
  destination.write = memory.write;
  await pass(MINUTE);
  expect([await numbers(), faults.failing]).toEqual([[expect.stringMatching(/^\d+ 2$/)], []]);
});

test("the next leader verifies a backup that was only uploaded, and only then removes an old one", async () => {
  const first = start({ keep: 1 });
  await pass(MINUTE / 2);
  first.destination.read = (name, signal) =>
    memory.read(name, name.endsWith(".backup") ? AbortSignal.abort(failure()) : signal);
  await pass(MINUTE);
  await first.stop();
  expect(await numbers()).toEqual(["2 1"]);
  await start({ disk: first.disk, keep: 1 }).stop();
  expect(await numbers()).toEqual(["2"]);
});

test("a destination that forbids removals gets backups all the same", async () => {
  const { destination, warnings } = start();
  destination.remove = () => Promise.reject(failure("forbidden"));
  await pass(3.5 * MINUTE);
  expect([await numbers(), warnings]).toEqual([["4 3 2 1"], [expect.stringContaining("cannot be removed")]]);
});

test("a destination that was emptied gets a backup before the period ends", async () => {
  const { destination } = start({ everyMs: 60 * MINUTE });
  await pass(MINUTE);
  Object.assign(destination, (memory = createMemoryDestination()));
  await pass(MINUTE);
  expect(await list()).toMatchObject([{ record: {}, backups: [{ number: 2 }], markers: [{}] }]);
});

test("a drill writes nothing to the destination of its original, even after that has stopped", async () => {
  const original = start();
  await pass(MINUTE / 2);
  const drill = start({ disk: { ...original.disk }, clusterId: "drill" });
  await pass(MINUTE);
  await original.stop();
  await pass(3 * MINUTE);
  expect([await numbers(), original.warnings]).toEqual([["2 1"], []]);
  expect(drill.warnings).toEqual([expect.stringContaining("destination of its own")]);
  Object.assign(drill.destination, (memory = createMemoryDestination()));
  await pass(MINUTE);
  expect(await numbers()).toEqual(["1"]);
});

test("when the old cluster returns, both warn, and a restore has to ask", async () => {
  const old = start({ everyMs: 60 * MINUTE, keep: 1 });
  await old.stop();
  const restored = start({ disk: { ...old.disk }, clusterId: "second", keep: 1 });
  await pass(1.5 * MINUTE);
  expect([restorableSeries(await list(), "secret").length, restored.warnings]).toEqual([1, []]);
  const returned = start({ disk: old.disk, everyMs: 60 * MINUTE, keep: 1 });
  await pass(MINUTE);
  expect([restorableSeries(await list(), "secret").length, await numbers()]).toEqual([2, ["2 1", "3"]]);
  expect(returned.warnings).toEqual([expect.stringMatching(/^ASPEN_OTHER_CLUSTER .*from this one/)]);
  expect(restored.warnings).toEqual([expect.stringMatching(/^ASPEN_OTHER_CLUSTER .*has run again/)]);
});

test.each([
  ["a copy of an earlier volume", (disk) => ({ disk })],
  ["a cluster that was started empty", () => ({ restore: "none" })],
])("%s pushes no backup out", async (_name, optionsOf) => {
  const original = start();
  await pass(MINUTE / 2);
  const copy = { ...original.disk };
  await pass(MINUTE);
  await original.stop();
  start(optionsOf(copy));
  await pass(5.5 * MINUTE);
  expect(await numbers()).toEqual(["2 1", "6 5"]);
});

test("a follower warns if its leader makes no backups", async () => {
  const { warnings } = start({ leads: false });
  await pass(4 * MINUTE);
  expect(warnings).toEqual([]);
  await pass(2 * MINUTE);
  expect(warnings).toEqual([expect.stringContaining("no backup for 5 minutes")]);
});

test("a node stops in time although the destination does not answer", async () => {
  const { destination, backups } = start();
  await pass(50_000);
  const stall = (...values) => sleep(clock, 1e9, values.at(-1)).then(() => values.at(-1).throwIfAborted());
  Object.assign(destination, { list: stall, write: stall, remove: stall });
  await pass(20_000);
  expect(await Promise.race([backups.stop("requested").then(() => "stopped"), pass(4_000)])).toBe("stopped");
});

test("instances that live shorter than a backup takes complete it when they stop, or else warn", async () => {
  const disk = {};
  for (let life = 0; life < 3; life += 1) await start({ disk, takeMs: 10_000 }).stop(MINUTE);
  expect(await numbers()).toEqual(["3 1"]);
  const slow = start({ takeMs: 30_000, restore: "none" });
  await slow.stop(MINUTE);
  expect(slow.warnings).toEqual([expect.stringContaining("raise handOverMs")]);
});

test("after a crash and a restore by command, short-lived instances go on with the backups", async () => {
  const { disk, destination, stop } = start();
  await pass(1_000);
  destination.remove = async () => {};
  await stop();
  const counts = [];
  for (let life = 0; life < 4; life += 1) {
    await start({ disk, clusterId: "second" }).stop(MINUTE / 2);
    counts.push((await list()).length);
  }
  expect(counts).toEqual([1, 1, 1, 2]);
});

test("a node renews its marker without a warning while its state cannot be read", async () => {
  const first = start();
  await first.stop();
  const { disk, warnings } = start({ disk: first.disk, leads: false });
  await pass(1_000);
  const [before] = (await list())[0].markers;
  Object.defineProperty(disk, "entry", { get: () => AbortSignal.abort(failure()).throwIfAborted() });
  await pass(MINUTE);
  expect([warnings, (await list())[0].markers[0].text === before.text]).toEqual([[], false]);
});

test("a cluster that starts empty beside the backups of another secret warns that a restore may ask", async () => {
  await start().stop();
  const { warnings } = start({ clusterId: "second", secretName: "other", restore: "none" });
  await pass(MINUTE);
  expect(warnings).toEqual([expect.stringMatching(/^ASPEN_OTHER_CLUSTER .*a restore may have to ask/)]);
});
