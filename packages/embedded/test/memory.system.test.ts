import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Worker } from "node:worker_threads";
import { expect, onTestFinished, test } from "vitest";
import { open } from "../src/index.ts";

const MIB = 1_048_576;

async function newDirectory(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "aspen-memory-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  return directory;
}

test("a node holds more data than its memory", async () => {
  const thread = new Promise<Worker>((resolve) => void process.once("worker", resolve));
  await using aspen = await open({ directory: await newDirectory() });
  const value = "v".repeat(64_000);
  let leastBytes = Infinity;
  for (let round = 0; round < 150; round += 1) {
    await Promise.all(Array.from({ length: 16 }, (_, index) => aspen.put(`${round}/${index}`, value)));
    // The other samples include more garbage.
    if (round >= 120) leastBytes = Math.min(leastBytes, (await (await thread).getHeapStatistics()).external_memory);
  }
  expect(leastBytes).toBeLessThan(140 * MIB);
  expect(await aspen.count("")).toBe(2_400);
}, 60_000);

test("too little memory is refused with the least that works", async () => {
  const opened = open({ directory: await newDirectory(), config: { memoryBytesMax: 256 } });
  await expect(opened).rejects.toMatchObject({ code: "invalid_request", message: expect.stringContaining("128 MiB") });
});
