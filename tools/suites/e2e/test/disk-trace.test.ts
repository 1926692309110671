import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readDiskTrace } from "../src/power-cut/disk-trace.ts";

const LINE = String.raw`write(1<\x70>, "\x7b\x7d\x0a", 3)`;
const REFUSED = "-1 EAGAIN (Resource temporarily unavailable)";

test.each(["3", "?", "0", REFUSED])("the last line of a killed writer counts, with the result %s", async (result) => {
  const folder = await mkdtemp(join(tmpdir(), "aspen-disk-trace-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const trace = [
    `7 0.000001 ${LINE} = ${REFUSED} <0.000001>`,
    `7 0.000002 ${LINE} = 3 <0.000001>`,
    `7 0.000003 ${LINE} = ${result} <0.000001>`,
    "7 0.000004 +++ killed by SIGKILL +++",
  ];
  await writeFile(join(folder, "trace"), trace.join("\n"));
  expect((await readDiskTrace(join(folder, "trace"), folder)).lineMicros).toEqual([2, 3]);
});
