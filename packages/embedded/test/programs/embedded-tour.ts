// `tools/packaging/runtimes.ts` runs this on Bun and Deno. Argument: a data directory.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import process from "node:process";
import { open, openMemory } from "@aspenjs/embedded";

const options = { directory: process.argv[2] ?? "", deadlineMs: 120_000 };
const film = randomBytes(1_500_000);

for (const start of [() => openMemory(), () => open(options)]) {
  const aspen = await start();
  const watch = (await aspen.watch("greeting"))[Symbol.asyncIterator]();
  await aspen.put("greeting", "hello");
  const change = await watch.next();
  assert.ok(change.done !== true && change.value.key === "greeting");
  await aspen.bytes().put("film", film);
  const { rows } = await aspen.sql.query({ sql: "SELECT count(*) FROM kv" });
  assert.equal(Number(rows[0]?.[0]), 2);
  await aspen.close();
}

const again = await open(options);
assert.equal(await again.get("greeting"), "hello");
assert.ok(film.equals((await again.bytes().get("film")) ?? new Uint8Array()));
await again.backup(`${options.directory}.backup`);
await again.close();
console.log("done");
