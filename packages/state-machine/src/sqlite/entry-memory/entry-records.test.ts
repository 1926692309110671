import { expect, test } from "vitest";
import { NASTY_KEYS } from "../../testing/index.ts";
import { CacheMemory } from "./cache-memory.ts";
import { EntryRecords, recordBytes } from "./entry-records.ts";
import { hashOf } from "./key-hash.ts";

test.each([
  ["no keys", []],
  ["keys of any characters", ["é", "", ...NASTY_KEYS]],
  ["short and long keys", Array.from({ length: 100 }, (_, index) => `${index}`.padEnd((index * 37) % 100, "x"))],
  ["more keys than it decodes together", Array.from({ length: 3_000 }, (_, index) => `${index}`.padStart(40, "x"))],
])("`keysAt` returns %s", (_, keys) => {
  const records = new EntryRecords(new CacheMemory(1_048_576, 65_536));
  const positions = keys.map((key) => {
    const entry = { key, value: new Uint8Array([65]), createRevision: 1, modRevision: 1, version: 1 };
    const position = records.memory.take(recordBytes(entry), hashOf(key), () => expect.unreachable());
    records.add(position, entry, 0);
    return position;
  });
  expect(records.keysAt(positions)).toEqual(keys);
});
