/** The offline recovery of a node that was killed while batches of writes were only in its log. */
import { cpSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, assert, beforeAll, expect, test } from "vitest";
import type { AspenClient } from "../src/index.ts";
import { edit, flip, recover, start } from "./damaged-node.ts";
import { scratchDirectory } from "./places.ts";

const BATCHES = ["a", "b", "c"];
const KEYS_PER_BATCH = 10;
const root = mkdtempSync(join(tmpdir(), "aspen-recovered-batches-"));
const killed = join(root, "killed");
let content: ReadonlyMap<string, string>;

beforeAll(async () => {
  const running = join(root, "running");
  await (await start(running)).close();
  await using aspen = await start(running);
  await aspen.put("single", "value-single-");
  const before = await aspen.store.get({ key: "single" });
  for (const name of BATCHES) {
    await Promise.all([
      ...Array.from({ length: KEYS_PER_BATCH }, (_, n) => aspen.put(`${name}/${n}`, `value-${name}${n}-`)),
      aspen.put(`${name}/0`, "replaced"),
      aspen.delete(`${name}/1`),
      aspen.put(`${name}/passing`, "for an hour", { ttlMs: 3_600_000 }),
    ]);
  }
  const { appliedIndex } = await aspen.store.get({ key: "single" });
  assert.equal(appliedIndex - before.appliedIndex, BATCHES.length, "the writes of each tick share a log entry");
  content = await contentOf(aspen);
  cpSync(running, killed, { recursive: true });
});
afterAll(() => rmSync(root, { recursive: true }));

async function contentOf({ store }: AspenClient): Promise<ReadonlyMap<string, string>> {
  const { entries } = await store.scan({ range: { kind: "prefix", prefix: "" } });
  return new Map(
    entries.map(({ key, value, version, leaseId, expiry }) => [
      key,
      [Buffer.from(value), version, (leaseId ?? expiry) !== undefined].join(),
    ]),
  );
}

/** Three flipped bits are more than the log can correct. */
function destroyEntryWith(text: string, directory: string): void {
  const segment = readdirSync(directory, { recursive: true, encoding: "utf8" }).find((name) =>
    name.endsWith("segment"),
  );
  edit(join(directory, segment ?? ""), (bytes) => flip(bytes, bytes.indexOf(text) + 2, 7));
}

test.each([
  ["no entry is damaged", undefined, undefined],
  ["an entry before them is lost", "value-single-", "single"],
  ["one of them is lost", "value-b5-", "b/"],
])("a recovery applies every readable batch in order when %s", async (_name, damagedText, lostPrefix) => {
  const directory = await scratchDirectory();
  cpSync(killed, directory, { recursive: true });
  if (damagedText !== undefined) destroyEntryWith(damagedText, directory);
  const { damage = [] } = await recover(directory);
  if (damagedText === undefined) expect(damage).toEqual([]);
  else expect(damage.join("\n")).toMatch(/log entries (\d+) to \1 are lost/);
  await using aspen = await start(directory);
  const kept = [...content].filter(([key]) => lostPrefix === undefined || !key.startsWith(lostPrefix));
  expect(await contentOf(aspen)).toEqual(new Map(kept));
});
