/** A bank loses all its disks 40 times under load, and comes back from SeaweedFS. Each test prints its figures. */
import { setTimeout as delay } from "node:timers/promises";
import { startSeaweedFs, type SeaweedFs } from "@aspenjs/helpers/seaweedfs";
import { SerialQueue } from "@aspenjs/runtime/internal";
import { beforeAll, expect, test } from "vitest";
import { quantile } from "../../../../bench/src/harness/statistics.ts";
import { createBank } from "./bank.ts";

const STOP_COUNT = 20;
/** A restore after a kill waits for 75 s, so several banks share that wait. Only one of them has a load at a time. */
const KILLED_BANKS = [{}, {}, { everyMs: 7_000 }, { everyMs: 11_000 }];
const KILLS_OF_A_BANK = 5;
const LOSS_MS_MAX = 10_000;
/** A restore that waits for the signs of life of a cluster takes longer than this. */
const SILENCE_MS = 75_000;
const TEST_MS_MAX = 2_400_000;

let server: SeaweedFs;
beforeAll(async () => {
  server = await startSeaweedFs();
  return () => server.stop();
}, 600_000);

test("20 clean stops with deleted disks lose no acknowledged write", { timeout: TEST_MS_MAX }, async () => {
  // Some stops come during the first backup of a restored cluster, and some during a later one.
  const loadsMs = [4_000, 300, 6_500, 1_500, 5_200];
  // The instances close at once, or one after the other, so that the last one has no majority.
  const gapsMs = [0, 0, 150, 1_500];
  const figures = { closeMs: [] as number[], openMs: [] as number[], writes: [] as number[] };
  await using bank = await createBank(server, "stops", { everyMs: 5_000 });
  await bank.openEmpty();
  for (let stop = 0; stop < STOP_COUNT; stop += 1) {
    await bank.startLoad();
    await delay(loadsMs[stop % loadsMs.length]);
    const { closeMs, warnings } = await bank.close(gapsMs[stop % gapsMs.length] ?? 0);
    const openMs = await bank.openEmpty();
    const { kept, lost } = await bank.audit();
    const problems = warnings.filter(({ code }) => code !== "ASPEN_RESTORED");
    expect({ lost, problems }, `stop ${stop}`).toEqual({ lost: [], problems: [] });
    expect(openMs, `stop ${stop}`).toBeLessThan(SILENCE_MS);
    expect(kept.length, `stop ${stop}`).toBeGreaterThanOrEqual(3);
    figures.closeMs.push(closeMs);
    figures.openMs.push(openMs);
    figures.writes.push(kept.length);
  }
  print(figures);
});

test("20 kills of all instances lose at most 10 s each", { timeout: TEST_MS_MAX }, async () => {
  const figures = { lossMs: [] as number[], openMs: [] as number[], writesPerSecond: [] as number[] };
  const turns = new SerialQueue();
  let killCount = 0;
  const run = async (periods: (typeof KILLED_BANKS)[number], place: number): Promise<void> => {
    await using bank = await createBank(server, `kills-${place}`, periods);
    await bank.openEmpty();
    for (let round = 0; round < KILLS_OF_A_BANK; round += 1) {
      const killedMs = await turns.run(async () => {
        await bank.startLoad();
        // The load outlasts the allowed loss, and the kills are spread over the 4 s from one file of changes to the next.
        await delay(LOSS_MS_MAX + 2_000 + 200 * killCount++);
        const nowMs = Date.now();
        await bank.kill();
        return nowMs;
      });
      const openMs = await bank.openEmpty();
      const { kept, lost } = await bank.audit();
      const firstLostMs = Math.min(killedMs, ...lost.map(({ acknowledgedMs }) => acknowledgedMs));
      // The restored state is one that the bank has had, so it has no write that was sent after a lost one was done.
      expect(kept.filter(({ sentMs }) => sentMs > firstLostMs)).toEqual([]);
      figures.lossMs.push(killedMs - firstLostMs);
      figures.openMs.push(openMs);
      const writes = [...kept, ...lost];
      figures.writesPerSecond.push(
        (1_000 * writes.length) / (killedMs - Math.min(...writes.map(({ sentMs }) => sentMs))),
      );
    }
  };
  // Every bank comes to its end first, so that a failure leaves no processes behind.
  const runs = KILLED_BANKS.map(run);
  await Promise.allSettled(runs);
  print(figures);
  await Promise.all(runs);
  expect(Math.max(...figures.lossMs)).toBeLessThanOrEqual(LOSS_MS_MAX);
});

function print(figures: Readonly<Record<string, readonly number[]>>): void {
  const lines = Object.entries(figures).map(([name, values]) => {
    const [least, median, most] = [0, 0.5, 1].map((share) => Math.round(quantile(values, share)));
    return `${name}: ${median} (${least} to ${most})`;
  });
  console.log(lines.join("\n"));
}
