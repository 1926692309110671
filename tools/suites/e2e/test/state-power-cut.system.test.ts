/**
 * Cuts the power while the state machine postpones its checkpoints. Several flushes are then only in SQLite's WAL, and
 * the Raft log may already have dropped their entries.
 */
import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { searchSeed } from "@aspenjs/seeds";
import { openSqliteStateMachine } from "@aspenjs/state-machine/sqlite";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect, onTestFinished, test } from "vitest";
import { DiskModel, writeImage } from "../src/power-cut/disk-model.ts";
import { runTracedWriter } from "../src/power-cut/writer-run.ts";

const WRITER = new URL("../../../../packages/state-machine/test/programs/postponing-child.ts", import.meta.url);
const FLUSHES = 10;
const CHECKPOINT_BYTES = 150_000;

async function expectDurable(directory: string, durableIndex: number): Promise<void> {
  const place = `seed ${searchSeed}, after flush ${durableIndex}`;
  const opened = await openSqliteStateMachine({ directory, maintenance: "inline" });
  if (opened.kind === "fault") throw new Error(`${place}: ${opened.fault.message}`);
  const { machine } = opened;
  try {
    const { index } = machine.appliedState.lastApplied;
    expect(index, place).toBeGreaterThanOrEqual(durableIndex);
    for (const key of "abcd") expect([...new Set(machine.get(key)?.value)], place).toEqual([index]);
  } finally {
    await machine.close();
  }
}

test("MQ2: a power cut while checkpoints are postponed keeps every entry that was called durable", async () => {
  const root = await mkdtemp(join(tmpdir(), "aspen-state-power-"));
  onTestFinished(() => rm(root, { recursive: true }));
  const folder = join(root, "state");
  await mkdir(folder);
  const disk = await DiskModel.of(folder);
  const { messages, calls } = await runTracedWriter<{ durableIndex: number; walBytes: number }>({
    command: [
      process.execPath,
      ...process.execArgv,
      fileURLToPath(WRITER),
      folder,
      `${FLUSHES}`,
      `${CHECKPOINT_BYTES}`,
    ],
    messageCount: Infinity,
    folder,
    traceFile: join(root, "trace"),
  });
  expect(messages).toHaveLength(FLUSHES);
  // The run must postpone a checkpoint, catch up on it, and postpone the next one in the emptied WAL.
  const phases = messages.map(({ walBytes }) => (walBytes >= CHECKPOINT_BYTES ? "postponed" : walBytes));
  expect(phases.join()).toMatch(/postponed,postponed,0,.*postponed/);
  disk.load(calls);
  const steps = disk.stepMicros;
  const random = new SeededRandom(searchSeed);
  for (const [order, { atMicros, durableIndex }] of messages.entries()) {
    const untilMicros = messages[order + 1]?.atMicros ?? atMicros;
    const following = [atMicros, ...steps.filter((step) => step > atMicros && step < untilMicros)];
    // The first cut loses all that is not synced. The second tears the next flush or its checkpoint.
    const cuts = [
      { cutMicros: atMicros, keptPerMille: 0 },
      { cutMicros: following[random.below(following.length)] ?? atMicros, keptPerMille: 500 },
    ];
    for (const { cutMicros, keptPerMille } of cuts) {
      disk.playUntil(cutMicros);
      const image = join(root, `cut-${order}-${keptPerMille}`);
      await writeImage(disk.afterCut({ random, keptPerMille, isLengthKept: true }), image);
      await expectDurable(image, durableIndex);
    }
  }
}, 300_000);
