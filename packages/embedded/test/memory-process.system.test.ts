import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, test } from "vitest";

const ENTRY = new URL("../src/index.ts", import.meta.url).href;

/** Each await would end the process with code 13 if nothing kept it alive, and nothing is closed. */
const PROGRAM = `
import { mock } from "node:test";
import { openMemory } from ${JSON.stringify(ENTRY)};

const running = await openMemory({ realTime: true });
const watch = await running.watch();
await running.put("brief", "v", { ttlMs: 100 });
await running.put("long", "v", { ttlMs: 3_600_000 });
for await (const { kind } of watch) if (kind === "delete") break;

mock.timers.enable();
const still = await openMemory();
await still.put("a", "v", { lease: await still.lease() });
await still.mirror();
await still.clock.advance(20_000);
const lost = await still.connect();
await lost.mirror();
lost.disconnect();
await lost.get("a", { deadlineMs: 50 }).catch(() => console.log("late"));
console.log(await still.get("a"));
`;

test("a program that closes nothing runs to its end and exits, also under the fake timers of node:test", async () => {
  const flags = ["--conditions=@aspenjs/source", "--input-type=module", "--eval", PROGRAM];
  const { stdout } = await promisify(execFile)(process.execPath, flags, { timeout: 120_000 });
  expect(stdout).toBe("late\nv\n");
});
