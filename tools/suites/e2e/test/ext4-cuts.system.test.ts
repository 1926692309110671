import { searchSeed } from "@aspenjs/seeds";
import { amount } from "@aspenjs/helpers/amount";
import { expect, test } from "vitest";
import { CutCluster } from "../src/ext4-cuts/cut-cluster.ts";
import { loopDiskProblem } from "../src/ext4-cuts/loop-disks.ts";

const ROUNDS = amount({ small: 1, large: 3 });
/** A round whose seed is a multiple of three also cuts the power during the start. */
const FIRST_SEED = searchSeed - (searchSeed % 3);

const problem = loopDiskProblem();
if (problem !== undefined) console.log(`power cuts on ext4 skipped: ${problem}`);

test.skipIf(problem !== undefined)(
  "after a power cut of all nodes on ext4, every node starts and has every acknowledged write",
  async () => {
    const cluster = await CutCluster.create();
    try {
      await cluster.form(searchSeed);
      for (let round = 0; round < ROUNDS; round += 1) {
        expect((await cluster.round(FIRST_SEED + round)).keys).toBeGreaterThan(0);
      }
    } catch (error) {
      throw new Error(`seed ${searchSeed}: ${String(error)}\n${cluster.logs}`, { cause: error });
    } finally {
      await cluster.close();
    }
  },
  600_000,
);
