import { encodeValueBlob } from "@aspenjs/kv/internal";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { AspenClient } from "@aspenjs/client";
import { afterEach, beforeEach, expect, test } from "vitest";
import { MemoryCluster } from "./memory-cluster.ts";

const film = new SeededRandom(1).bytes(50_000);
/** It reads as a reference to a large value. */
const text = encodeValueBlob({ hash: "a".repeat(64), byteLength: 7 });
let cluster: MemoryCluster;
let client: AspenClient;

beforeEach(async () => {
  cluster = new MemoryCluster();
  await cluster.formWith({ config: { inlineValueBytesMax: 10_000 } }, 1, 2, 3);
  client = await cluster.connect();
});
afterEach(() => cluster.close());

const isSame = (value: Uint8Array | undefined, expected: Uint8Array): boolean =>
  value !== undefined && Buffer.compare(value, expected) === 0;

test("DK1: large values and all keys of users are exported", async () => {
  const values = { "app/film": film, "app/a\0b": Buffer.from("x"), "app/text": text };
  for (const [key, value] of Object.entries(values)) await client.store.write({ kind: "set", key, value });
  await client.documents.create("shared", { exportedPrefixes: ["app/"] });
  const shared = client.documents.open("shared");
  await cluster.eventually(async () => {
    for (const [key, value] of Object.entries(values)) expect(isSame((await shared.get(key))?.value, value)).toBe(true);
  });
  const [status] = await client.documents.list();
  expect(status?.transfer).toMatchObject({ changedKeys: 3, unfitKeys: 0 });
});

test("DK4: imported values that are large are stored as such", async () => {
  await client.documents.create("other", { prefixes: ["in/"] });
  const other = client.documents.open("other");
  await other.put("in/film", film);
  await other.put("in/text", text);
  await cluster.eventually(async () => {
    expect(isSame((await client.store.get({ key: "in/film" })).entry?.value, film)).toBe(true);
    expect(isSame((await client.store.get({ key: "in/text" })).entry?.value, text)).toBe(true);
  });
  const { entries } = await client.store.scan({ range: { kind: "prefix", prefix: "in/" } });
  expect(entries.map(({ blob }) => blob?.byteLength)).toEqual([film.byteLength, text.byteLength]);
  expect(await client.documents.originOf("in/film")).toMatchObject({ document: "other", isCurrent: true });
});
