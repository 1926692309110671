/** The leader's work on virtual time, with a replicated state of only the ledger and the cursor. */
import { setImmediate } from "node:timers/promises";
import { createMemoryDestination } from "@aspenjs/data-directory";
import { listSeries, restorableSeries } from "@aspenjs/data-directory/internal";
import {
  BACKUP_LEDGER_KEY,
  BackupWriter,
  decodeBackupLedger,
  encodeBackupHead,
  encodeBackupLedger,
  encodeRestoreNote,
} from "@aspenjs/protocol/internal";
import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { createVirtualClock, SeededRandom } from "@aspenjs/runtime/deterministic";
import { sleep } from "@aspenjs/runtime/internal";
import { beforeEach, expect, test } from "vitest";
import { LeaderTerm } from "../../../core/replication/leader-terms.ts";
import { BackgroundFaults } from "../../../tasks/background-faults.ts";
import { AutomaticBackups } from "./automatic-backups.ts";
import { planRestore } from "./restore-plan.ts";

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
const [A, B, C] = ["a", "b", "c"].map((digit) => digit.repeat(32));
const holding = (name: string, isConfigured = true) => ({ accepted: [name], retired: [], isConfigured });

/** Returns the number of the backup that empty instances would restore, or why they wait. */
async function restoredBy(secrets, damaged = []) {
  const damage = new Map(damaged.map(({ name }) => [name, "cut"]));
  const view = { location: "there", all: await list(), livenessOf: () => "ended", secrets, mayRestore: true, damage };
  const plan = planRestore(view);
  return plan.kind === "restore" ? plan.backup.number : plan.reason;
}

/** Makes the destination refuse to overwrite files. @returns the rejected names */
function lock(destination) {
  const refused = [];
  destination.write = async (name, ...rest) => {
    if ((await memory.list(name, rest[1])).length === 0) return memory.write(name, ...rest);
    refused.push(name);
    throw failure("forbidden");
  };
  return refused;
}

const archiving = (isArchived) => (name, signal) =>
  memory.read(name, isArchived(name) ? AbortSignal.abort(failure("forbidden")) : signal);

async function removeFiles(pattern: RegExp) {
  const { signal } = new AbortController();
  for (const { name } of await memory.list("", signal)) if (pattern.test(name)) await memory.remove(name, signal);
}

function start({
  disk = {},
  clusterId = "first",
  leads = true,
  wallAheadMs = 0,
  takeMs = 500,
  secrets = holding(A),
  ...settings
} = {}) {
  let onRotation;
  const keyring = {
    names: secrets,
    get preferred() {
      return { name: keyring.names.accepted[0] };
    },
    refresh() {},
    onRotationChanged: (listener) => (onRotation = listener),
  };
  const rotate = (accepted, retired = []) => {
    keyring.names = { ...secrets, accepted, retired };
    onRotation();
  };
  const destination = { ...memory };
  const warnings = [];
  const faults = new BackgroundFaults(SILENT_LOGGER);
  const slotOf = (key) => ({ "": "entry", "/cursor": "cursor", "/restored": "note" })[key.split(BACKUP_LEDGER_KEY)[1]];
  const machine = {
    get: (key) => disk[slotOf(key)],
    get revision() {
      return disk.revision ?? 1;
    },
    firstRevision: 1,
    logTimeMs: 0,
    changesFrom: (revision) => ({ kind: "changes", revisions: [{ revision, changes: [] }] }),
  };
  const propose = async ({ key, value }) => {
    if (disk.isHandingOver) throw new AspenError("unavailable", "no", { details: { reason: "transferring" } });
    disk.revision = machine.revision + 1;
    disk[slotOf(key)] = { value, modRevision: disk.revision };
    return { kind: "written", result: { kind: "compare", outcome: "ok" } };
  };
  const replacement = {
    isReplaced: false,
    standingOf: () => (replacement.isReplaced ? "replaced" : "serving"),
    noteSuccessors: async () => void (replacement.isReplaced = true),
    noteRecorded() {},
  };
  const backups = new AutomaticBackups({
    ...{ clock, random, faults, nodeId: 1, logClock: clock, logger: SILENT_LOGGER, identity: { clusterId } },
    backups: { destination, everyMs: MINUTE, keep: 2, ...settings },
    config: {},
    transport: { connectedPeers: [] },
    state: { machine, propose },
    raft: { view: { last: { index: 1 }, leader: 1, role: leads ? "leader" : "follower" } },
    directory: { membership: { nodes: [{ nodeId: 1 }] } },
    keyring,
    replacement,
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
  const close = () => backups.stop("requested").then(() => backups.close("requested"));
  const stop = (waitMs = 4_000) => Promise.all([close(), pass(waitMs)]);
  return { backups, close, disk, destination, warnings, faults, stop, rotate, replacement };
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
  expect((await list())[0].heartbeats).toEqual([]);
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

test("a leader that hands over its leadership does not warn, and makes the backup if it stays", async () => {
  const disk = { isHandingOver: true };
  const { warnings } = start({ disk });
  await pass(2_000);
  disk.isHandingOver = false;
  await pass(MINUTE / 2);
  expect([await numbers(), warnings]).toEqual([["1"], []]);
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
  expect(await list()).toMatchObject([{ record: {}, backups: [{ number: 2 }], heartbeats: [{}] }]);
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

test("when the old cluster returns, it is replaced, and makes no backup", async () => {
  const old = start({ everyMs: 60 * MINUTE, keep: 1 });
  await old.stop();
  const restored = start({ disk: { ...old.disk }, clusterId: "second", keep: 1 });
  await pass(1.5 * MINUTE);
  expect([restorableSeries(await list(), holding(A)).length, restored.warnings]).toEqual([1, []]);
  const returned = start({ disk: old.disk, everyMs: 60 * MINUTE, keep: 1 });
  await pass(MINUTE);
  expect([restorableSeries(await list(), holding(A)).length, await numbers()]).toEqual([1, ["1", "3"]]);
  expect([returned.replacement.isReplaced, restored.replacement.isReplaced]).toEqual([true, false]);
  expect(restored.warnings).toEqual([expect.stringMatching(/^ASPEN_OTHER_CLUSTER .*has replaced runs again/)]);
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

test("a node stops in time although the destination does not respond", async () => {
  const { destination, close } = start();
  await pass(50_000);
  const stall = (...values) => sleep(clock, 1e9, values.at(-1)).then(() => values.at(-1).throwIfAborted());
  Object.assign(destination, { list: stall, write: stall, remove: stall });
  await pass(20_000);
  const [stopped, passed] = [close().then(() => "stopped"), pass(4_000)];
  const first = await Promise.race([stopped, passed]);
  // The time must pass to its end. Otherwise its loop would run for ever, beside the later tests of this process.
  await passed;
  expect(first).toBe("stopped");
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
  Object.assign(destination, { remove: async () => {}, write: async () => {} });
  await stop();
  const counts = [];
  for (let life = 0; life < 4; life += 1) {
    await start({ disk, clusterId: "second" }).stop(MINUTE / 2);
    counts.push((await list()).length);
  }
  expect(counts).toEqual([1, 1, 1, 2]);
});

test("a node renews its heartbeat file without a warning while its state cannot be read", async () => {
  const first = start();
  await first.stop();
  const { disk, warnings } = start({ disk: first.disk, leads: false });
  await pass(1_000);
  const [before] = (await list())[0].heartbeats;
  Object.defineProperty(disk, "entry", { get: () => AbortSignal.abort(failure()).throwIfAborted() });
  await pass(MINUTE);
  expect([warnings, (await list())[0].heartbeats[0].text === before.text]).toEqual([[], false]);
});

test("a cluster that starts empty beside the backups of another secret warns, and each restores its own", async () => {
  await start().stop();
  const { warnings } = start({ clusterId: "second", secrets: holding(B), restore: "none" });
  await pass(3.5 * MINUTE);
  expect(warnings).toEqual([expect.stringMatching(/^ASPEN_OTHER_CLUSTER .*with another secret/)]);
  expect([await restoredBy(holding(A)), await restoredBy(holding(B))]).toEqual([1, 4]);
  expect(await restoredBy(holding(C))).toContain('"aspen-node restore there/NAME --data-dir DIR"');
});

const WAITS = expect.stringContaining('"aspen-node restore there --data-dir DIR"');
const RETIRED = expect.stringContaining("has retired the secret");

test.each([
  ["a configured secret", true, /^$/, [1, WAITS, WAITS]],
  ["a configured secret, whose record is lost", true, /json$/, [1, WAITS, WAITS]],
  ["a generated secret", false, /^$/, [1, WAITS, 1]],
  ["a cluster that wrote no secret files", true, /configured$/, [1, WAITS, 1]],
  ["a cluster that wrote no secret files, whose record is lost", true, /(configured|json)$/, [WAITS, WAITS, 1]],
])(
  "KAR5: the same, another and a generated secret meet a series of %s",
  async (_name, isConfigured, lost, expected) => {
    await start({ secrets: holding(A, isConfigured) }).stop();
    await removeFiles(lost);
    const instances = [holding(A), holding(B), holding(C, false)];
    expect(await Promise.all(instances.map((secrets) => restoredBy(secrets)))).toEqual(expected);
  },
);

test.each([true, false])("a series that has once had a configured secret keeps it (first: %s)", async (isFirst) => {
  const disk = {};
  for (const isConfigured of [isFirst, !isFirst]) await start({ disk, secrets: holding(A, isConfigured) }).stop();
  expect([await numbers(), await restoredBy(holding(B, false))]).toEqual([["1"], WAITS]);
});

test("a rotation counts at once, also during an upload and in a bucket that rejects overwrites", async () => {
  const { destination, rotate, warnings } = start({ takeMs: 20_000 });
  const refused = lock(destination);
  await pass(MINUTE + 1_000);
  rotate([B, A]);
  await pass(1);
  expect([await restoredBy(holding(A)), await restoredBy(holding(B))]).toEqual([1, 1]);
  rotate([B], [A]);
  await pass(1);
  expect([await restoredBy(holding(A)), await restoredBy(holding(B))]).toEqual([RETIRED, 1]);
  await pass(2.5 * MINUTE);
  expect([await numbers(), refused, warnings]).toEqual([["4 3"], [], []]);
});

test.each(["stops", "restarts"])("a rotation during an outage counts when the node %s", async (event) => {
  const { destination, rotate, stop, disk } = start();
  await pass(1_000);
  destination.list = () => Promise.reject(failure());
  rotate([B], [A]);
  await pass(1);
  if (event === "stops") destination.list = memory.list;
  await stop();
  if (event === "restarts") await start({ disk, secrets: { ...holding(B), retired: [A] } }).stop();
  expect([await restoredBy(holding(A)), await restoredBy(holding(B))]).toEqual([RETIRED, 1]);
});

test("a rotation covers the ancestor, which has the latest backup of a restored cluster", async () => {
  const old = start();
  await old.stop();
  const ledger = decodeBackupLedger(old.disk.entry.value);
  const origin = ledger.begun.name;
  const value = encodeBackupLedger({ ...ledger, seriesId: "2".repeat(16), origin, replaces: [origin] });
  const note = { value: encodeRestoreNote({ origin, momentMs: 0, firstRevision: 1 }) };
  const { rotate } = start({ disk: { entry: { value, modRevision: 1 }, note } });
  await pass(1_000);
  rotate([B], [A]);
  await pass(1_000);
  expect([await numbers(), await restoredBy(holding(A)), await restoredBy(holding(B))]).toEqual([
    ["", "1"],
    RETIRED,
    1,
  ]);
  await pass(MINUTE);
  const own = (await list()).find(({ id }) => id === "2".repeat(16)).backups;
  expect([await restoredBy(holding(B)), await restoredBy(holding(B), own)]).toEqual([2, 1]);
  await removeFiles(/^aspen-2{16}/);
  expect(await restoredBy(holding(A))).toEqual(RETIRED);
});

test.each([
  ["was restored by command", "second", 2],
  ["runs on a copy of the disk", "first", expect.stringContaining("aspen-node restore")],
])("a cluster with another secret that %s leaves the series alone", async (_name, clusterId, restoredByOld) => {
  const original = start();
  await pass(1.5 * MINUTE);
  await original.stop();
  const [before] = await list();
  const copy = start({ disk: { ...original.disk }, clusterId, secrets: holding(B) });
  await pass(2 * MINUTE);
  // The disk remembers the original's secret, and lists it as retired from the next rotation on.
  copy.rotate([C], [A, B]);
  await pass(2.5 * MINUTE);
  await copy.stop();
  const all = await list();
  expect(all.find(({ id }) => id === before.id)).toEqual(before);
  expect([await restoredBy(holding(A)), await restoredBy(holding(C))]).toEqual([restoredByOld, 5]);
  const own = all.find(({ id }) => id !== before.id).backups;
  expect(await restoredBy(holding(C), own)).toMatch(
    /older ones belong to another secret.*"aspen-node restore there --data-dir/,
  );
  await start({ disk: original.disk, everyMs: 60 * MINUTE }).stop();
  expect(await restoredBy(holding(A))).toEqual(expect.any(Number));
});

test("a record that can be neither read nor written again is named, and backups and restores go on", async () => {
  const { destination, warnings } = start();
  await pass(1_000);
  lock(destination);
  destination.read = archiving((name) => name.endsWith(".json"));
  await pass(3.5 * MINUTE);
  expect([await numbers(), warnings]).toEqual([["4 3"], [expect.stringMatching(/aspen-\w+\.json is unusable/)]]);
  const all = await listSeries(destination, new AbortController().signal);
  expect(restorableSeries(all, holding(A))).toMatchObject([{ record: undefined }]);
});

test("a damaged record is written again", async () => {
  start();
  await pass(1_000);
  const [{ id, record }] = await list();
  await memory.write(`aspen-${id}.json`, ReadableStream.from([Uint8Array.of(1)]), new AbortController().signal);
  await pass(MINUTE / 2);
  expect(await list()).toMatchObject([{ record }]);
});

test.each([".json", ".marker"])("a rival's %s that cannot be read is named, and stops only removals", async (end) => {
  start({ everyMs: 60 * MINUTE });
  await pass(1_000);
  const [{ id }] = await list();
  const { destination, warnings } = start({ clusterId: "second", secrets: holding(B), restore: "none" });
  destination.read = archiving((name) => name.includes(id) && name.endsWith(end));
  // A marker counts only if its node has no life files.
  await memory.write(`aspen-${id}.1.marker`, ReadableStream.from([Uint8Array.of(1)]), new AbortController().signal);
  destination.list = async (...values) =>
    (await memory.list(...values)).filter(({ name }) => !name.includes(`life-${id}`));
  await pass(3.5 * MINUTE);
  expect(await numbers()).toEqual(["1", "4 3 2 1"]);
  expect(warnings).toContainEqual(expect.stringMatching(`${id}.*${end} cannot be read`));
});

test("an idle node needs few requests, and writes no file twice", async () => {
  const { destination, stop } = start({ everyMs: 120 * MINUTE });
  const refused = lock(destination);
  await pass(MINUTE);
  const calls = [];
  for (const [method, call] of Object.entries(destination).filter(([, each]) => typeof each === "function")) {
    destination[method] = (...values) => (calls.push(method), call(...values));
  }
  await pass(60 * MINUTE);
  const counts = Object.entries(Object.groupBy(calls, String)).map(([method, { length }]) => [method, length]);
  // With two followers, each of which writes and removes as much, that makes 1,560 in an hour.
  expect(Object.fromEntries(counts)).toEqual({ list: 480, write: 180, remove: 180 });
  await stop();
  expect([refused, await memory.list("aspen.life", new AbortController().signal)]).toEqual([[], []]);
});

test("in a bucket that locks every file, a node shows that it runs, and that it has stopped", async () => {
  const { destination, warnings, stop } = start({ everyMs: 60 * MINUTE });
  destination.remove = () => Promise.reject(failure("forbidden"));
  destination.write = async (name, ...rest) =>
    (await memory.list(name, rest[1])).length === 0
      ? memory.write(name, ...rest)
      : Promise.reject(failure("forbidden"));
  const texts = new Set();
  for (let poll = 0; poll < 6; poll += 1) {
    await pass(21_000);
    for (const { text } of (await list())[0].heartbeats) texts.add(text);
  }
  await stop();
  expect([texts.size, (await list())[0].heartbeats, warnings]).toEqual([6, [], []]);
});

test("a node that starts again ends the life files of its crashed process", async () => {
  const crashed = start();
  await pass(1_000);
  Object.assign(crashed.destination, { remove: async () => {}, write: async () => {} });
  await crashed.stop();
  expect((await list())[0].heartbeats).toHaveLength(1);
  const { stop } = start({ disk: crashed.disk });
  await pass(1_000);
  await stop();
  expect((await list())[0].heartbeats).toEqual([]);
});
