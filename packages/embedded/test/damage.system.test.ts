import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { examineDataDirectory, prepareRecovery } from "@aspenjs/data-directory/fs";
import { withChecksum } from "@aspenjs/runtime/internal/fs";
import { amount } from "@aspenjs/helpers/amount";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import type { AspenClient } from "../src/index.ts";
import {
  edit,
  flip,
  followAdvice,
  JOB_COUNT,
  recover,
  start,
  STATE,
  writeSample,
  type Sample,
} from "./damaged-node.ts";
import { scratchDirectory } from "./places.ts";

const PAGE_BYTES = 16_384;
const root = mkdtempSync(join(tmpdir(), "aspen-damage-"));
let sample: Sample;
beforeAll(async () => void (sample = await writeSample(root)));
afterAll(() => rmSync(root, { recursive: true }));

type Damage = (path: string) => void;

/** Flips bits wherever the text is. In the state, the copy in the history stays, which follows its key more closely. */
const inText =
  (text: string, mask: number, key?: string): Damage =>
  (path) =>
    edit(path, (bytes) => {
      for (let at = -1; (at = bytes.indexOf(text, at + 1)) >= 0;) {
        if (key === undefined || at - bytes.lastIndexOf(key, at) > key.length + 6) flip(bytes, at + 2, mask);
      }
    });
const atByte =
  (at: number, mask: number): Damage =>
  (path) =>
    edit(path, (bytes) => flip(bytes, at, mask));
const zeros =
  (from: number, length: number): Damage =>
  (path) =>
    edit(path, (bytes) => bytes.fill(0, from, from + length));

async function damaged(ending: string, damage: Damage, source = sample.stopped) {
  const directory = await scratchDirectory();
  cpSync(source, directory, { recursive: true });
  const file =
    readdirSync(directory, { recursive: true, encoding: "utf8" }).find((name) => new RegExp(`${ending}$`).test(name)) ??
    "";
  damage(join(directory, file));
  return { directory, file };
}

const DOCUMENT = "documents/.*sqlite";

const DAMAGES: readonly [string, string, Damage, number][] = [
  ["an old log entry", "segment", inText("value-5-", 7), 0],
  ["a missing log", "segment", rmSync, 0],
  ["one bit of a value", STATE, inText("value-500-", 1), 0],
  ["three bits of a value", STATE, inText("value-500-", 7), 1],
  ["a key with a time to live", STATE, inText("passing-77", 7), 1],
  ["the header and schema of the state", STATE, zeros(0, PAGE_BYTES), 0],
  ["the write version of the state", STATE, atByte(18, 4), 0],
  ["the schema format of the state", STATE, atByte(47, 1), 0],
  ["the root of the entries", STATE, zeros(PAGE_BYTES, PAGE_BYTES), 0],
  ["the applied position", STATE, zeros(8 * PAGE_BYTES, PAGE_BYTES), 0],
  ["the identity", "identity.json", atByte(60, 128), 0],
  ["the version of the directory", "identity.json", atByte(15, 4), 0],
  ["a missing identity", "identity.json", rmSync, 0],
  ["the secret", "cluster.secret", atByte(3, 128), 0],
  ["the catalog of blobs", "catalog.sqlite", zeros(0, 8_192), 0],
  ["the write version of the catalog", "catalog.sqlite", atByte(18, 4), 0],
  ["the format of the catalog", "catalog.sqlite", atByte(61, 4), 0],
  ["a page of the catalog that only writes use", "catalog.sqlite", atByte(12_294, 32), 0],
  ["the list of documents", STATE, inText("notes", 7), 0],
  ["a large value", "data", atByte(70_000, 1), 1],
  ["the header of a document", DOCUMENT, zeros(0, 100), 0],
  ["the schema format of a document", DOCUMENT, atByte(47, 1), 0],
  ["the format of a document", DOCUMENT, atByte(61, 4), 0],
  ["an entry of a document", DOCUMENT, inText("text-7-", 7), 1],
];
/** Every third row still reaches the log, the state, the identity, the catalog of blobs and a document. */
const CHOSEN = amount({ small: DAMAGES.filter((_, row) => row % 3 === 0), large: DAMAGES });

test.each(CHOSEN)("damage costs only what is reported: %s", async (_name, ending, damage, lostCount) => {
  const { directory } = await damaged(ending, damage);
  const { lost, unreported } = await followAdvice(sample, directory);
  expect(unreported).toEqual([]);
  expect(lost).toHaveLength(lostCount);
});

test.each([
  ["damaged", atByte(100, 1)],
  ["missing", rmSync],
  ["short", truncateSync],
])("a node rebuilds a hash tree that is %s", async (_name, damage) => {
  const { directory } = await damaged("outboard", damage);
  expect(await followAdvice(sample, directory)).toMatchObject({ isRecovered: false, lost: [] });
});

test.each([
  [1, []],
  [7, ["late7"]],
])("a killed node keeps the entries after one with the flipped bits %i", async (mask, keys) => {
  const { directory } = await damaged("segment", inText("recent-7-", mask), sample.killed);
  const { lost, notes } = await followAdvice(sample, directory);
  expect(lost).toEqual(keys);
  expect(/log entries (\d+) to \1 are lost/.test(notes)).toBe(keys.length > 0);
});

test("a state file that was cut short keeps its first keys, and the others are counted", async () => {
  const { directory } = await damaged(STATE, (path) =>
    truncateSync(path, readFileSync(path).lastIndexOf("value-700-")),
  );
  const { lost, unreported, notes } = await followAdvice(sample, directory);
  const counts = Array.from(notes.matchAll(/(\d+) keys from/g), ([, count]) => Number(count));
  expect(counts.reduce((sum, count) => sum + count, 0)).toBeGreaterThanOrEqual(unreported.length);
  expect(lost).not.toContain("k0");
});

test.each([STATE, "segment", "identity.json", "catalog.sqlite", "outboard", DOCUMENT])(
  "a recovery keeps the original %s, and leaves nothing damaged",
  async (ending) => {
    const { directory, file } = await damaged(ending, zeros(0, 20));
    const original = readFileSync(join(directory, file));
    await (await prepareRecovery({ directory })).discard();
    await recover(directory);
    expect(original.equals(readFileSync(join(directory, "before-recovery", file)))).toBe(true);
    expect(
      (await examineDataDirectory({ directory })).findings.filter(({ severity }) => severity !== "notice"),
    ).toEqual([]);
  },
);

test("writes of a damaged key are refused for good, and all others take effect once", async () => {
  const { directory } = await damaged(STATE, inText("value-500-", 1, "k500"));
  for (const round of [1, 2]) {
    await using aspen = await start(directory);
    const writes = [
      aspen.put("a", "1"),
      aspen.put("k500", "again"),
      aspen.put("b", "1"),
      aspen.delete("k500"),
      aspen.put("c", "1", { ttlMs: 1e7 }),
    ];
    const outcomes = await Promise.all(
      writes.map((write) =>
        write.then(
          () => "done",
          (error: { code: string }) => error.code,
        ),
      ),
    );
    expect(outcomes).toEqual(["done", "corrupt", "done", "corrupt", "done"]);
    for (const key of ["a", "b", "c"]) expect((await aspen.store.get({ key })).entry?.version).toBe(round);
  }
  await recover(directory);
  await using aspen = await start(directory);
  expect(await aspen.get("k500")).toMatch(/^value-500-/);
  await aspen.put("k500", "again");
});

test("a key with a flipped bit still expires", async () => {
  const directory = await scratchDirectory();
  {
    await using aspen = await start(directory);
    await aspen.put("other", "1");
    await aspen.put("sign-in", "passing", { ttlMs: 2_000 });
  }
  inText("passing", 1, "sign-in")(join(directory, STATE));
  await using aspen = await start(directory);
  await expect.poll(() => aspen.get("sign-in")).toBeUndefined();
  await aspen.put("other", "2");
});

test("a complete log rebuilds the state", async () => {
  const directory = await scratchDirectory();
  {
    await using aspen = await start(directory);
    await aspen.put("key", "value");
  }
  zeros(0, statSync(join(directory, STATE)).size)(join(directory, STATE));
  expect(await recover(directory)).toMatchObject({ keyCount: 1, lostKeys: [] });
});

test("a queue runs the jobs that are left", async () => {
  const { directory } = await damaged(STATE, inText("job-7-", 7));
  expect((await recover(directory)).lostKeys).toHaveLength(1);
  await using aspen = await start(directory);
  const done = new Set();
  await using _worker = aspen.queue("mail").work(async (job) => void done.add(job));
  await aspen.queue("mail").untilEmpty();
  expect(done.size).toBe(JOB_COUNT - 1);
});

describe("a log with gets of a time to live", () => {
  const killed = join(root, "killed-with-ttl-steps");
  const TTL_MS = 6e6;
  const LEFT = expect.closeTo(TTL_MS, -6);
  const ttlsOf = (aspen: AspenClient) => Promise.all(["0", "1", "2"].map((key) => aspen.ttl(key)));
  const putWithStep = async ({ store }: AspenClient, key: string) => {
    const success = [
      { kind: "set", key, value: Buffer.from(`timed-${key}-`), ttlMs: TTL_MS },
      { kind: "get", key, onlyTtl: true },
    ] as const;
    const { results } = await store.write({ kind: "transaction", compares: [], success, failure: [] });
    expect(results[1]).toMatchObject({ ttlMs: LEFT });
  };

  beforeAll(async () => {
    const directory = join(root, "with-ttl-steps");
    await using aspen = await start(directory);
    for (const key of ["0", "1", "2"]) await putWithStep(aspen, key);
    await aspen.put("last", "1");
    cpSync(directory, killed, { recursive: true });
  });

  test.each([
    ["one bit of such an entry", "segment", inText("timed-1-", 1), LEFT],
    ["three bits of such an entry", "segment", inText("timed-1-", 7), undefined],
    ["the state", STATE, zeros(0, PAGE_BYTES), LEFT],
  ])("is recovered after damage to %s", async (_name, ending, damage, ttlMs) => {
    const { directory } = await damaged(ending, damage, killed);
    const { damage: notes = [] } = await recover(directory);
    expect(/log entries (\d+) to \1 are lost/.test(notes.join())).toBe(ttlMs === undefined);
    await using aspen = await start(directory);
    expect(await ttlsOf(aspen)).toEqual([LEFT, ttlMs, LEFT]);
    await vi.waitFor(() => putWithStep(aspen, "3"), 30_000);
  });

  test.each([3, 4])("gets its version at the next start if a power cut has left version %i", async (version) => {
    const { directory, file } = await damaged(
      "identity.json",
      (path) => {
        const { checksum: _, ...identity } = JSON.parse(readFileSync(path, "utf8"));
        writeFileSync(path, JSON.stringify(withChecksum({ ...identity, version })));
      },
      killed,
    );
    {
      await using aspen = await start(directory);
      expect(await ttlsOf(aspen)).toEqual([LEFT, LEFT, LEFT]);
    }
    expect(JSON.parse(readFileSync(join(directory, file), "utf8")).version).toBe(6);
  });
});
