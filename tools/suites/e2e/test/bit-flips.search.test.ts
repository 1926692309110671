import { searchSeeds } from "@aspenjs/seeds";
import { expect, test } from "vitest";
import { FlipBench } from "../src/bit-flips/flip-bench.ts";

const FLIPS_PER_SEED = 10;

test("a flipped bit in a data directory gives right answers or a refusal", async () => {
  const bench = await FlipBench.create();
  try {
    await bench.prepare();
    await searchSeeds(async (seed) => {
      for (let flip = 0; flip < FLIPS_PER_SEED; flip += 1) {
        const { verdict, refusal = "", description } = await bench.flip(seed * FLIPS_PER_SEED + flip);
        expect(verdict, description).not.toBe("wrong");
        expect(refusal, description).not.toMatch(/^hang:/);
      }
    });
  } finally {
    await bench.close();
  }
}, 600_000);
