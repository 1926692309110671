/** Nodes that share one log, each with a real state in memory. */
import { createMemoryDestination } from "@aspenjs/data-directory";
import { backupName, changesAmong, secretFileName, writeSmallFile } from "@aspenjs/data-directory/internal";
import { encodeLogCommand, readChangeFile } from "@aspenjs/protocol/internal";
import { AspenError, SILENT_LOGGER } from "@aspenjs/runtime";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { createMemoryStateMachine, MemoryStateDisk } from "@aspenjs/state-machine/memory";
import { stateMachineLimits } from "@aspenjs/state-machine";
import { expect, test } from "vitest";
import { ChangeShipper } from "./change-shipper.ts";

const seriesId = "a".repeat(16);
const { signal } = new AbortController();
const down = () => Promise.reject(new AspenError("unavailable", "down"));

async function cluster(limits = {}) {
  const memory = createMemoryDestination();
  const destination = { ...memory };
  const time = { ms: 0 };
  const clock = { wallMs: () => time.ms, defer: setImmediate };
  const ledger = { seriesId, verified: undefined };
  const nodes = [];
  async function propose(action) {
    const command = encodeLogCommand({ logTimeMs: time.ms, action });
    const results = await Promise.all(
      nodes.map(async ({ machine, shipper }) => {
        const index = machine.appliedState.lastApplied.index + 1;
        const outcome = await machine.apply([{ term: 1, index, payload: { kind: "command", command } }]);
        shipper.noteApplied();
        return outcome.results[0];
      }),
    );
    return results[0];
  }
  for (const seed of [1, 2]) {
    const machine = createMemoryStateMachine({ disk: new MemoryStateDisk({ ...stateMachineLimits, ...limits }) });
    const keyring = { refresh() {}, names: { accepted: ["b".repeat(32)], retired: [], isConfigured: true } };
    const shipper = new ChangeShipper({
      ...{ destination, clock, keyring, random: new SeededRandom(seed), logger: SILENT_LOGGER, raft: { view: {} } },
      state: { machine, propose },
      ledger: () => ledger,
    });
    nodes.push({ machine, shipper });
  }
  const [leader, follower] = nodes.map(({ shipper }) => shipper);
  async function backUp(number: number) {
    await leader.beginBackup(seriesId, number, signal);
    ledger.verified = { name: backupName(seriesId, number, 0) };
  }
  const put = (key: string, more = {}) => propose({ kind: "set", key, value: Uint8Array.of(1), ...more });
  const files = async () => changesAmong(await memory.list("", signal));
  const contents = async () =>
    Promise.all(
      (await files()).map(async (file) =>
        (await Array.fromAsync(readChangeFile(memory.read(file.name, signal), file))).at(-1),
      ),
    );
  const keys = async () =>
    (await contents()).map(({ revisions }) => revisions.flatMap(({ puts }) => puts.map(({ key }) => key)).join(""));
  await backUp(1);
  const advance = () => leader.advance(signal, signal);
  return { leader, follower, destination, memory, time, put, propose, backUp, advance, files, contents, keys };
}

test("KAC1: a follower continues at the cursor without a majority, with the same chain hash as the leader", async () => {
  const { follower, put, advance, files, keys } = await cluster();
  await put("a");
  await advance();
  await put("b");
  await follower.store(signal);
  await follower.store(signal);
  await advance();
  const [first, ...overlapping] = await files();
  expect(await keys()).toEqual(["a", "b", "b"]);
  expect(overlapping).toMatchObject([1, 2].map(() => ({ from: first.to, to: overlapping[0].to })));
});

test("KAC2: a file that has failed is not counted, and the next one has its changes", async () => {
  const { follower, destination, memory, put, advance, keys } = await cluster();
  await put("a");
  destination.write = down;
  await expect(advance()).rejects.toThrow("down");
  destination.write = memory.write;
  await put("b");
  await follower.store(signal);
  expect(await keys()).toEqual(["ab"]);
});

test("KAC3: the files after the start of a backup have its number, and continue the chain", async () => {
  const { leader, put, backUp, advance, files } = await cluster();
  await put("a");
  await advance();
  await put("b");
  await backUp(2);
  await advance();
  const [first, second] = await files();
  expect([first.backupNumber, second.backupNumber, second.from, leader.needsBackup]).toEqual([1, 2, first.to, false]);
});

test("an idle cluster comes to rest, and has no gap after its history has expired", async () => {
  const { leader, follower, time, put, advance, keys } = await cluster();
  await put("a");
  await advance();
  await leader.read();
  expect([leader.hasWork, leader.unstoredSinceMs, follower.unstoredSinceMs]).toEqual([false, undefined, undefined]);
  time.ms = 86_400_000;
  await put("b");
  await follower.store(signal);
  expect([await keys(), follower.hasBase]).toEqual([["a", "b"], true]);
});

test("memory is bounded while the destination is down, and a gap asks for a full backup", async () => {
  const { leader, follower, destination, memory, put, backUp, advance, files } = await cluster({
    historyRevisionsMax: 5,
  });
  destination.write = down;
  for (let n = 0; n < 40; n += 1) {
    await put("a", { value: new Uint8Array(1_000_000) });
    await leader.read();
  }
  expect(leader.refresh().pending).toHaveLength(17);
  // A stop must know of the gap before it has stored anything, because the backup needs the other members.
  expect([leader.needsBackup, leader.hasBase, follower.hasBase]).toEqual([true, false, false]);
  destination.write = memory.write;
  await backUp(2);
  await put("b");
  await advance();
  const [before, after] = await files();
  expect([leader.needsBackup, leader.hasBase, after.from.hash === before.to.hash]).toEqual([false, true, false]);
});

test("a file has the time of each revision, and the leases of its keys", async () => {
  const { time, put, advance, contents } = await cluster();
  for (time.ms of [1_000, 2_000]) await put(`key/${time.ms}`, { ttlMs: 60_000 });
  time.ms = 3_000;
  await advance();
  const lease = { ttlMs: 60_000, isOwnedByKey: true };
  expect(await contents()).toMatchObject([
    { revisions: [{ wallMs: 1_000 }, { wallMs: 2_000 }], leases: [lease, lease] },
  ]);
});

test("a node adds no changes to the series of another secret", async () => {
  const { follower, memory, put, advance, keys } = await cluster();
  await writeSmallFile(
    memory,
    secretFileName({ seriesId, secretName: "c".repeat(32), status: "configured" }),
    undefined,
    signal,
  );
  await put("a");
  await expect(advance()).rejects.toThrow("another secret");
  await expect(follower.store(signal)).rejects.toThrow("another secret");
  expect(await keys()).toEqual([]);
});

const raise = (level: number) => ({ kind: "raiseWriteLevel", level });

test("a touch is stored as a key and its deadline, without the value", async () => {
  const { leader, time, put, propose, advance, contents } = await cluster();
  await propose(raise(7));
  await put("session", { ttlMs: 5_000 });
  await advance();
  time.ms = 2_000;
  await propose({
    kind: "transaction",
    compares: [],
    success: [{ kind: "touch", key: "session", ttlMs: 5_000 }],
    failure: [],
  });
  await leader.read();
  expect(leader.hasWork).toBe(true);
  await advance();
  expect((await contents()).flatMap(({ revisions }) => revisions)).toMatchObject([
    { puts: [{ key: "session", expiry: { ttlMs: 5_000, deadlineMs: 5_000 } }], touches: [] },
    { puts: [], touches: [{ key: "session", deadlineMs: 7_000 }] },
  ]);
});

test("a revision from below write level 7 has the same chain hash and lease when it is read after the raise", async () => {
  const { leader, follower, memory, put, propose, files, contents } = await cluster();
  await propose(raise(6));
  await put("session", { ttlMs: 5_000 });
  await leader.store(signal);
  await propose(raise(7));
  await follower.store(signal);
  const [first, second] = await contents();
  expect(first.leases).toEqual([{ leaseId: first.revisions[0].puts[0].leaseId, ttlMs: 5_000, isOwnedByKey: true }]);
  expect(second).toEqual(first);
  const formatOf = async ({ name }) =>
    Buffer.concat(await Array.fromAsync(memory.read(name, signal))).toString("latin1", 14, 15);
  expect((await Promise.all((await files()).map(formatOf))).sort()).toEqual(["1", "2"]);
});

test("KAC5: one full backup is due when the cluster reaches write level 7, whichever node leads", async () => {
  const { leader, follower, put, propose, backUp, advance } = await cluster();
  await propose(raise(6));
  expect(leader.needsBackup).toBe(false);
  await propose(raise(7));
  await put("a");
  await advance();
  expect([leader.needsBackup, follower.needsBackup, leader.hasBase]).toEqual([true, true, true]);
  await backUp(2);
  await put("b");
  await advance();
  expect([leader.needsBackup, follower.needsBackup]).toEqual([false, false]);
});
