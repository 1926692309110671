/** `ASPEN_FLIPS=500` runs that many trials and prints what they cost. `ASPEN_FLIPS_SEED` chooses other bits. */
import { cpSync, readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { amount } from "@aspenjs/helpers/amount";
import { expect, test } from "vitest";
import { edit, flip, followAdvice, STATE, writeSample } from "./damaged-node.ts";
import { scratchDirectory } from "./places.ts";

const { ASPEN_FLIPS, ASPEN_FLIPS_SEED = 1 } = process.env;
const TRIALS = Number(ASPEN_FLIPS ?? amount({ small: 3, large: 30 }));
const kindOf = (file: string): string => file.replace(/\/(content\/|snapshots\/)?[^.]*\d[^.]*/, "/$1*");

/** Most bits of a file are unused zeros or values, so every third flip is among the first bytes of a page. */
function chooseByte(bytes: Buffer, below: (bound: number) => number): number {
  const isStructure = below(3) === 0;
  const pageBytes = bytes.toString("latin1", 0, 6) === "SQLite" ? bytes.readUInt16BE(16) : bytes.length;
  for (;;) {
    const at = below(bytes.length);
    if (isStructure) return Math.min(bytes.length - 1, at - (at % pageBytes) + below(at < pageBytes ? 112 : 16));
    if (bytes.subarray(Math.max(0, at - 8), at + 8).some((byte) => byte !== 0)) return at;
  }
}

test(
  "after a flipped bit in any file of a lone node, all is right that was not reported lost",
  { timeout: 120_000 + 10_000 * TRIALS },
  async () => {
    const root = await scratchDirectory();
    const sample = await writeSample(root);
    const directory = join(root, "trial");
    const files = readdirSync(sample.stopped, { recursive: true, encoding: "utf8" })
      .filter((file) => {
        const stats = statSync(join(sample.stopped, file));
        return stats.isFile() && stats.size > 0;
      })
      .sort((left, right) => kindOf(left).localeCompare(kindOf(right)));
    const random = new SeededRandom(Number(ASPEN_FLIPS_SEED));
    const costs: Record<string, { flips: number; recoveries: number; lostKeys: number[] }> = {};
    for (let trial = 0; trial < TRIALS; trial += 1) {
      rmSync(directory, { recursive: true, force: true });
      cpSync(sample.stopped, directory, { recursive: true });
      const file = trial % 3 === 0 ? STATE : (files[random.below(files.length)] as string);
      let place = "";
      edit(join(directory, file), (bytes) => {
        const [at, mask] = [chooseByte(bytes, (bound) => random.below(bound)), 1 << random.below(8)];
        place = `${file}, byte ${at} ^ ${mask}`;
        flip(bytes, at, mask);
      });
      const outcome = await followAdvice(sample, directory).catch((error: unknown) => ({
        isRecovered: false,
        lost: [],
        unreported: [String(error)],
      }));
      expect.soft(outcome.unreported, `${place}: ${outcome.unreported[0]}`).toEqual([]);
      const cost = (costs[kindOf(file)] ??= { flips: 0, recoveries: 0, lostKeys: [] });
      cost.flips += 1;
      cost.recoveries += Number(outcome.isRecovered);
      if (outcome.lost.length > 0) cost.lostKeys.push(outcome.lost.length);
    }
    if (ASPEN_FLIPS === undefined) return;
    for (const [kind, cost] of Object.entries(costs)) process.stdout.write(`${kind} ${JSON.stringify(cost)}\n`);
  },
);
