import { searchSeeds } from "@aspenjs/seeds";
import { expect, test } from "vitest";
import { killWriters } from "./programs/kill-writers.ts";

const KILLS_PER_SEED = 20;

test.each(["lmdb", "segments"] as const)(
  "%s: SIGKILL at any instant loses no acknowledged operation, and leaves none in part",
  async (kind) => {
    let acknowledgedCount = 0;
    const { seedCount } = await searchSeeds(async (seed) => {
      acknowledgedCount += (await killWriters({ seed, killCount: KILLS_PER_SEED, kind })).acknowledgedCount;
    });
    expect(acknowledgedCount).toBeGreaterThan(seedCount * KILLS_PER_SEED);
  },
);
