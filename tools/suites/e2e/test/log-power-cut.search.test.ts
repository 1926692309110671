/**
 * Cuts the power of a machine that writes a log, at many instants of a recorded run. One writer is killed, and the next one
 * continues: what only the memory of the system had is lost as well.
 */
import { cp, mkdir, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { openSegmentLogStore } from "@aspenjs/log-store/segments";
import type { WriterMessage } from "@aspenjs/log-store/testing";
import { searchSeeds } from "@aspenjs/seeds";
import { expect, test } from "vitest";
import {
  countUnacknowledged,
  type CrashExpectation,
} from "../../../../packages/log-store/src/testing/crash/crash-run.ts";
import { readWholeLog } from "../../../../packages/log-store/src/testing/log-workload.ts";
import { ModelLog } from "../../../../packages/log-store/src/testing/model-log.ts";
import type { DiskCall } from "../src/power-cut/disk-call.ts";
import { DiskModel, writeImage, type DiskImage } from "../src/power-cut/disk-model.ts";
import { runTracedWriter, type Timed } from "../src/power-cut/writer-run.ts";

const WRITER = fileURLToPath(new URL("./programs/log-writer.ts", import.meta.url));
const MESSAGES_MAX = 150;
const CUTS = 40;

interface Run {
  readonly seed: number;
  readonly start: ModelLog;
  readonly messages: readonly (WriterMessage & Timed)[];
}

async function readLog(directory: string): Promise<ModelLog> {
  const opened = await openSegmentLogStore({ directory, storeId: "power-cut", mustExist: true });
  if (opened.kind === "fault") throw new Error(opened.fault.message);
  const { store } = opened;
  const log = ModelLog.of(store.state, readWholeLog(store));
  await store.close();
  return log;
}

/** The log must be that of the newest writer that had opened it, with what that one had acknowledged. */
function expectationAt(runs: readonly Run[], cutMicros: number): CrashExpectation | undefined {
  const hasOpened = ({ messages }: Run): boolean => (messages[0]?.atMicros ?? Infinity) <= cutMicros;
  const run = runs.findLast(hasOpened);
  if (run === undefined) return undefined;
  const acknowledgedCount = run.messages.filter(({ atMicros }) => atMicros <= cutMicros).length - 1;
  return { start: run.start, seed: run.seed, acknowledgedCount };
}

async function cutPower(seed: number, root: string): Promise<void> {
  const random = new SeededRandom(seed);
  const directory = join(root, "log");
  await mkdir(directory);
  const disk = await DiskModel.of(directory);
  const followed = await DiskModel.of(directory);
  const calls: DiskCall[] = [];
  const runs: Run[] = [];
  for (const writerSeed of [2 * seed + 1, 2 * seed + 2]) {
    const before = join(root, `before-${writerSeed}`);
    await cp(directory, before, { recursive: true });
    const start = runs.length === 0 ? new ModelLog() : await readLog(before);
    const run = await runTracedWriter<WriterMessage>({
      command: [process.execPath, ...process.execArgv, WRITER, directory, String(writerSeed)],
      messageCount: 2 + random.below(MESSAGES_MAX),
      folder: directory,
      traceFile: join(root, `${writerSeed}.trace`),
    });
    runs.push({ seed: writerSeed, start, messages: run.messages });
    calls.push(...run.calls);
    if (runs.length === 1) {
      followed.load(calls);
      followed.playUntil(Number.MAX_SAFE_INTEGER);
      // A call in which the writer was killed may have had a part of its effect, which no model knows.
      const real = (await DiskModel.of(directory)).live();
      if (!isSameImage(followed.live(), real)) break;
    }
  }
  disk.load(calls);
  const firstMicros = runs[0]?.messages[0]?.atMicros ?? 0;
  const lastMicros = runs.at(-1)?.messages.at(-1)?.atMicros ?? 0;
  const steps = disk.stepMicros.filter((atMicros) => atMicros >= firstMicros && atMicros <= lastMicros);
  const instants = Array.from({ length: CUTS }, () => steps[random.below(steps.length)] ?? lastMicros);
  for (const [cut, cutMicros] of instants.toSorted((left, right) => left - right).entries()) {
    disk.playUntil(cutMicros);
    const image = join(root, `cut-${cut}`);
    await writeImage(disk.afterCut({ random, keptPerMille: [0, 500, 950][cut % 3] ?? 0 }), image);
    const expectation = expectationAt(runs, cutMicros);
    if (expectation === undefined) continue;
    countUnacknowledged(await readLog(image), expectation, `seed ${seed}, cut ${cut}`);
    await rm(image, { recursive: true });
  }
}

/** The log has files only. */
function isSameImage(left: DiskImage, right: DiskImage): boolean {
  const isSame = ([name, bytes = new Uint8Array()]: readonly [string, Uint8Array | undefined]): boolean =>
    Buffer.from(bytes).equals(right.get(name) ?? new Uint8Array());
  return left.size === right.size && [...left].every(isSame);
}

test("after a power cut at any instant the log has every acknowledged operation, and none in part", async () => {
  const { seedCount } = await searchSeeds(async (seed) => {
    const root = await mkdtemp(join(tmpdir(), "aspen-log-power-"));
    try {
      await cutPower(seed, root);
    } finally {
      await rm(root, { recursive: true, maxRetries: 5 });
    }
  });
  expect(seedCount).toBeGreaterThan(0);
});
