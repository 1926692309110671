/** Writes while every thread of the pool waits for a pipe, and prints how many keys a new start finds. */
import { execFileSync } from "node:child_process";
import { openSync, read, writeSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { open } from "../../src/index.ts";

execFileSync("mkfifo", ["pipe"]);
const pipe = openSync("pipe", "r+");
const aspen = await open({ directory: "data" });
await aspen.put("first", "value");
for (let thread = 0; thread < 4; thread += 1) read(pipe, Buffer.alloc(1), 0, 1, null, () => {});
try {
  // The log grows meanwhile, and the node wants to measure its free space.
  for (let index = 0; index < 100; index += 1) {
    await aspen.put(`key/${index}`, "x".repeat(10_000));
    await sleep(20);
  }
} finally {
  writeSync(pipe, "free");
}
await aspen.put("key/last", "value");
await aspen.close();
const again = await open({ directory: "data" });
console.log(await again.count("key/"));
await again.close();
