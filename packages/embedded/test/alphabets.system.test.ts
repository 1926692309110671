/** Keys in many alphabets pass through the encoders of requests, the log, the state and responses. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { openForTest, scratchDirectory } from "./places.ts";

const ALL_KEYS = { kind: "prefix", prefix: "" } as const;
const NAMES = ["André", "Ελένη", "Иван", "Անի", "שרה", "ليلى", "प्रिया", "小明", "🌲"];
/** Each name ends texts of many lengths, because the encoder of Node.js divides a text into chunks by its length. */
const TEXTS = NAMES.flatMap((name) => Array.from({ length: 300 }, (_, length) => "a".repeat(length) + name)).toSorted(
  (left, right) => Buffer.compare(Buffer.from(left), Buffer.from(right)),
);

test("keys of every alphabet and length are stored, watched, and found after a restart", async () => {
  const directory = join(await scratchDirectory(), "data");
  const aspen = await openForTest({ directory });
  await using watch = await aspen.store.watch({ filter: ALL_KEYS });
  await Promise.all(TEXTS.map((key) => aspen.put(key, key)));
  const watched: string[] = [];
  for await (const { changes } of watch) {
    watched.push(...changes.map(({ entry }) => entry.key));
    if (watched.length >= TEXTS.length) break;
  }
  expect(watched.toSorted()).toEqual(TEXTS.toSorted());
  await aspen.close();

  const reopened = await openForTest({ directory });
  expect(await Promise.all(TEXTS.map((key) => reopened.get(key)))).toEqual(TEXTS);
  const { entries } = await reopened.store.scan({ range: ALL_KEYS, limit: 10_000, keysOnly: true });
  expect(entries.map(({ key }) => key)).toEqual(TEXTS);
});

test("SQL returns texts of every alphabet and length from values whose keys are ASCII", async () => {
  const aspen = await openForTest({ directory: join(await scratchDirectory(), "data") });
  await Promise.all(TEXTS.map((text, place) => aspen.put(String(place).padStart(4, "0"), text)));
  const { rows } = await aspen.sql.query({ sql: "SELECT CAST(value AS TEXT) FROM kv ORDER BY key" });
  expect(rows.flat()).toEqual(TEXTS);
});
