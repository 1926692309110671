import { createHash } from "node:crypto";
import { limits } from "@aspenjs/kv";
import {
  CHANGE_CURSOR_KEY,
  changeFileBytes,
  decodeRestoreNote,
  encodeChangeCursor,
  encodeRevision,
} from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { beforeEach, expect, test } from "vitest";
import { createMemoryDestination } from "../../index.ts";
import { backupName, backupOfName } from "../destination-files.ts";
import { changeName, changesOfName } from "./change-names.ts";
import { forkedFilesOf } from "./fork-check.ts";
import { isTooNewError, Replay } from "./replay.ts";
import { RestoredLeases } from "./restored-leases.ts";

const seriesId = "a".repeat(16);
const ROOT = { revision: 10, hash: "0".repeat(16) };
const { signal } = new AbortController();
let destination;
beforeEach(() => void (destination = createMemoryDestination()));

/**
 * Makes a history from revision 11 on, and revision N is made at N seconds. Each step is like `a=1 -b c=2@7 d=3~900 e~950`,
 * where `@` gives a lease, and `~` the deadline of a write or a touch.
 */
function history(...steps: string[]) {
  const revisions = [ROOT];
  for (const step of steps) {
    const revision = revisions.at(-1).revision + 1;
    const words = step.split(" ");
    const puts = words.flatMap((word) => {
      const [key, text, lease] = word.replace(/~.*/, "").split(/[=@]/);
      const expiry = word.includes("~") ? { ttlMs: 500, deadlineMs: Number(word.split("~")[1]) } : undefined;
      const entry = { key, value: Buffer.from(text ?? ""), createRevision: 1, modRevision: revision, version: 1 };
      return text === undefined ? [] : { ...entry, leaseId: lease && Number(lease), expiry };
    });
    const deletedKeys = words.flatMap((word) => (word.startsWith("-") ? word.slice(1) : []));
    const touches = words.flatMap((word) => {
      const [, key, deadline] = /^(\w+)~(\d+)$/.exec(word) ?? [];
      return key === undefined ? [] : { key, deadlineMs: Number(deadline) };
    });
    const time = { wallMs: revision * 1_000, logTimeMs: revision };
    revisions.push(encodeRevision(revisions.at(-1), { revision, puts, deletedKeys, touches }, time));
  }
  /** Stores the revisions after `first` up to `last`, and returns the name of the file. */
  return async (first: number, last: number, more = {}) => {
    const [from, ...stored] = revisions.slice(first - ROOT.revision, last - ROOT.revision + 1);
    const name = changeName({ seriesId, backupNumber: 1, from, to: stored.at(-1), momentMs: last * 1_000 }, "00");
    await destination.write(name, changeFileBytes({ from, revisions: stored, leases: [], blobs: [], ...more }), signal);
    return name;
  };
}

async function restore({ revision = 10, entries = [], leases = [], cursor = {}, ...options } = {}) {
  const replay = new Replay({ destination, backup: backupOfName(backupName(seriesId, 1, 0)), signal, ...options });
  const value = encodeChangeCursor({ ...ROOT, seriesId, readRevision: 10, backupNumber: 1, baseNumber: 1, ...cursor });
  replay.noteEntries([{ key: CHANGE_CURSOR_KEY, value }]);
  const state = new Map(entries.map((entry) => [entry.key, entry]));
  const blobs = [];
  const restoredLeases = await replay.run({ revision, logTimeMs: 0, createdMs: 10_000 }, leases, {
    addBlob: async (_blob, content) => void blobs.push(Buffer.concat(await Array.fromAsync(content)).toString()),
    async change(puts, deletedKeys) {
      for (const key of deletedKeys) state.delete(key);
      for (const entry of puts) state.set(entry.key, entry);
    },
    async update(keys, rewrite) {
      for (const key of keys) if (state.has(key)) state.set(key, rewrite(state.get(key)));
    },
    leaseKeyCounts: async () =>
      [...Map.groupBy(state.values(), ({ leaseId }) => leaseId)].flatMap(([id, { length }]) =>
        id ? [[id, length]] : [],
      ),
  });
  const pairs = [...state.values()].map((entry) => `${entry.key}=${Buffer.from(entry.value ?? "").toString()}`);
  return {
    ...replay.outcome,
    keys: pairs.sort().join(" "),
    leases: restoredLeases,
    entries: Object.fromEntries(state),
    blobs,
    end: decodeRestoreNote(replay.noteEntry(99).value).end,
  };
}

const bytesOf = async (name) =>
  Buffer.concat(await Array.fromAsync(destination.read(name, signal), (chunk) => Buffer.from(chunk)));
const replace = (name, bytes) => destination.write(name, ReadableStream.from([bytes]), signal);
const STEPS = ["a=1 b=1", "a=2", "-b c=3", "a=4", "d=5"];

test("KBC1: overlapping files give each revision once, and those in the backup not again", async () => {
  const store = history(...STEPS);
  await Promise.all([store(10, 12), store(10, 13), store(12, 14), store(13, 14), store(14, 15)]);
  expect(await restore()).toMatchObject({ keys: "a=4 c=3 d=5", revision: 15, momentMs: 15_000, problem: undefined });
  expect(await restore({ revision: 13 })).toMatchObject({ keys: "a=4 d=5", logTimeMs: 15 });
});

test("KBC2: a file that is cut anywhere, or has any bit flipped, ends the restore before it", async () => {
  const store = history(...STEPS);
  const [, name] = await Promise.all([store(10, 12), store(12, 14), store(14, 15)]);
  const bytes = await bytesOf(name);
  for (let at = 0; at < bytes.length; at += 1) {
    for (const damaged of [bytes.subarray(0, at), bytes.with(at, bytes[at] ^ (1 << (at % 8)))]) {
      await replace(name, damaged);
      const problem = expect.stringMatching(`^${name} is damaged .* up to 1970-01-01T00:00:15.000Z`);
      expect(await restore()).toMatchObject({ keys: "a=2 b=1", momentMs: 12_000, problem });
    }
  }
});

test("a missing file ends the restore before it, and a file with the content of another one does too", async () => {
  const store = history(...STEPS);
  const [, middle, last] = await Promise.all([store(10, 12), store(12, 14), store(14, 15)]);
  await replace(middle, await bytesOf(last));
  expect(await restore()).toMatchObject({
    revision: 12,
    problem: expect.stringContaining("other changes than its name"),
  });
  await destination.remove(middle, signal);
  expect(await restore()).toMatchObject({ revision: 12, problem: expect.stringContaining("is missing") });
});

test("an overlapping file stands in for a damaged one", async () => {
  const store = history(...STEPS);
  await Promise.all([store(10, 12), store(10, 14)]);
  await replace(await store(12, 15), Uint8Array.of(1));
  expect(await restore()).toMatchObject({ keys: "a=4 c=3", revision: 14, problem: expect.stringContaining("damaged") });
});

test("a fault of one transfer loses nothing, and a file that cannot be read fails the restore", async () => {
  await history(...STEPS)(10, 15);
  const memory = destination;
  let readCount = 0;
  destination = {
    ...memory,
    read: (...values) => ((readCount += 1) === 1 ? [Uint8Array.of(1)] : memory.read(...values)),
  };
  expect(await restore()).toMatchObject({ revision: 15, problem: undefined });
  destination.read = (name) => memory.read(name, AbortSignal.abort(new AspenError("forbidden", "archived")));
  await expect(restore()).rejects.toMatchObject({ code: "forbidden" });
});

test.each([
  [11, 12],
  [12, 12],
  [14, 12],
  [14, 15],
])("KBC3: a copy's file up to %i contradicts a file up to %i, until one is chosen", async (copyEnd, end) => {
  const store = history(...STEPS);
  const own = await store(10, end);
  if (end < 15) await store(end, 15);
  const other = await history("a=9", ...STEPS.slice(1))(10, copyEnd);
  expect(forkedFilesOf(await restore().catch((error) => error))).toContain(other);
  expect(forkedFilesOf(await restore({ atMs: 11_000 }).catch((error) => error))).toContain(other);
  expect(await restore({ lastName: other })).toMatchObject({ revision: copyEnd, problem: undefined });
  expect(await restore({ lastName: own })).toMatchObject({ revision: end, problem: undefined });
});

test("a time ends the restore within a file, and a backup with a later change is refused", async () => {
  const store = history(...STEPS);
  await Promise.all([store(10, 14), store(14, 15)]);
  expect(await restore({ atMs: 12_999 })).toMatchObject({ keys: "a=2 b=1", momentMs: 12_000, problem: undefined });
  expect(await restore({ atMs: 10_500 })).toMatchObject({ keys: "", momentMs: 10_000 });
  expect(isTooNewError(await restore({ atMs: 12_000, revision: 13 }).catch((error) => error))).toBe(true);
});

test("the restored cluster may continue the changes only if none were left out", async () => {
  const store = history(...STEPS);
  expect((await restore()).end).toEqual(ROOT);
  const [, last] = await Promise.all([store(10, 12), store(12, 15)]);
  expect((await restore()).end).toEqual(changesOfName(last).to);
  expect((await restore({ atMs: 12_000 })).end).toBeUndefined();
  await replace(last, Uint8Array.of(1));
  expect((await restore()).end).toBeUndefined();
});

test("a backup whose cursor belongs to another series gets no changes", async () => {
  await history(...STEPS)(10, 15);
  expect(await restore({ cursor: { seriesId: "b".repeat(16) } })).toMatchObject({
    keys: "",
    problem: expect.any(String),
  });
});

test("a lease lasts while it has keys, and one that the file lacks gets the shortest time", async () => {
  const lease = (leaseId, isOwnedByKey = false, ttlMs = 9_000) => ({ leaseId, ttlMs, isOwnedByKey });
  await history("-lock", "ttl=1@4 x=1@5 y=1@5", "short=1@6")(10, 13, { leases: [lease(4, true), lease(5)] });
  const entries = [
    { key: "lock", leaseId: 1 },
    { key: "kept", leaseId: 2 },
  ];
  const { leases } = await restore({ entries, leases: [lease(1), lease(2, true), lease(3)] });
  expect(leases).toEqual([lease(2, true), lease(3), lease(4, true), lease(5), lease(6, false, 100)]);
});

test("leases that no file has become times to live only if a state cannot hold that many leases", () => {
  const keyCounts = Array.from({ length: limits.leasesMax + 1 }, (_, at) => [at + 1, 1] as const);
  const kinds = (counts) => new Set(new RestoredLeases([], []).settle(counts).map(({ isOwnedByKey }) => isOwnedByKey));
  expect([kinds(keyCounts.slice(1)), kinds(keyCounts)]).toEqual([new Set([false]), new Set([true])]);
});

test("KBC4: a key has the deadline of its last write or touch up to the restored moment", async () => {
  await history(
    "a=1~600 b=1~600 c=1~600",
    "a~700 b~700 c~700 old~700",
    "b=2 -c",
    "a~800",
  )(10, 14, { hasDeadlines: true });
  const old = { key: "old", value: Buffer.from("0"), modRevision: 3, expiry: { ttlMs: 400, deadlineMs: 450 } };
  const { entries, keys } = await restore({ entries: [old] });
  expect(keys).toBe("a=1 b=2 old=0");
  expect(entries.old).toEqual({ ...old, expiry: { ttlMs: 400, deadlineMs: 700 } });
  expect([entries.a.expiry, entries.a.modRevision, entries.b.expiry]).toEqual([
    { ttlMs: 500, deadlineMs: 800 },
    11,
    undefined,
  ]);
  expect((await restore({ atMs: 13_000 })).entries.a.expiry.deadlineMs).toBe(700);
  expect((await restore({ atMs: 11_000 })).entries.a.expiry.deadlineMs).toBe(600);
});

test("a touch gives a key from below write level 7 an expiry in place of its lease", async () => {
  const lease = (leaseId) => ({ leaseId, ttlMs: 1_000 * leaseId, isOwnedByKey: true });
  const store = history("b=1@2", "a~7000 b~8000");
  await store(10, 11, { leases: [lease(2)] });
  await store(11, 12, { hasDeadlines: true });
  const backup = {
    entries: [
      { key: "a", leaseId: 1 },
      { key: "c", leaseId: 3 },
    ],
    leases: [lease(1), lease(3)],
  };
  const { entries, leases } = await restore(backup);
  expect(entries.a).toEqual({ key: "a", expiry: { ttlMs: 1_000, deadlineMs: 7_000 } });
  expect([entries.b.leaseId, entries.b.expiry]).toEqual([undefined, { ttlMs: 2_000, deadlineMs: 8_000 }]);
  expect(leases).toEqual([lease(3)]);
});

test("an intact file of a later format fails the restore, and does not count as damage", async () => {
  const name = await history(...STEPS)(10, 12, { hasDeadlines: true });
  const bytes = await bytesOf(name);
  expect(bytes.toString("latin1", 0, 16)).toBe("aspen-changes 2\n");
  bytes.write("3", 14);
  await replace(name, bytes);
  expect(await restore()).toMatchObject({ revision: 10, problem: expect.stringContaining("damaged") });
  const headEnd = 21 + bytes.readUint32BE(17);
  createHash("sha256").update(bytes.subarray(0, headEnd)).digest().copy(bytes, headEnd, 0, 8);
  await replace(name, bytes);
  await expect(restore()).rejects.toMatchObject({ code: "unsupported", message: expect.stringContaining("format 3") });
});

test("a large value comes before its change, and damage within it counts against its file", async () => {
  const content = {
    blobs: [{ hash: "c".repeat(64), byteLength: 6 }],
    readBlob: () => ["abc", "def"].map((text) => Buffer.from(text)),
  };
  const name = await history(...STEPS)(10, 12, content);
  expect(await restore()).toMatchObject({ blobs: ["abcdef"], revision: 12 });
  const bytes = await bytesOf(name);
  await replace(name, bytes.subarray(0, bytes.indexOf("def")));
  expect(await restore()).toMatchObject({ blobs: [], revision: 10, problem: expect.stringContaining("incomplete") });
});

test("a file of format 2 is read", async () => {
  const name = await history("a=1~600 -b c~700")(10, 11, { hasDeadlines: true });
  expect([name, (await bytesOf(name)).toString("base64")]).toMatchInlineSnapshot(`
    [
      "aspen.aaaaaaaaaaaaaaaa-0000000001-0000000000000010-0000000000000000-0000000000000011-12d7971c62b993cd-19700101t000011000z-00.changes",
      "YXNwZW4tY2hhbmdlcyAyCgAAAAATggpwMDAwMDAwMDAwMDAwMDAwMNnP68VM9JVeAQAAACGCGSr4C4MLgWFigYJhYxkCvIGIYWFBMQELAfYZAfQZAliG3EzUBWOEuAYAAAAg0QGNRr+YKCTCJQORiFLvd6lC1A+EN8peih0JA9zZkLckskMVKPXbPQ==",
    ]
  `);
});

test("a file of format 1 is read", async () => {
  const name = await history("a=1@7 -b")(10, 11, { leases: [{ leaseId: 7, ttlMs: 5_000, isOwnedByKey: true }] });
  expect([name, (await bytesOf(name)).toString("base64")]).toMatchInlineSnapshot(`
    [
      "aspen.aaaaaaaaaaaaaaaa-0000000001-0000000000000010-0000000000000000-0000000000000011-71938398c1eebda3-19700101t000011000z-00.changes",
      "YXNwZW4tY2hhbmdlcyAxCgAAAAATggpwMDAwMDAwMDAwMDAwMDAwMAzt2VWKHnLTAgAAAAeBgwcZE4j14Z5qeJOWRh0BAAAAFIIZKvgLgguBYWKBhmFhQTEBCwEHyAILk8C+ps8GAAAAIMiwF3XEswQG58Ilm5QJ4k6MB95qsmsOwCW7AKbCqmLeO8EHyjlePs4=",
    ]
  `);
  expect(changesOfName(name)).toMatchObject({ seriesId, backupNumber: 1, from: ROOT, momentMs: 11_000 });
});
