import { test } from "vitest";
import { compareHashes, edgeLengths } from "./hashes.ts";

test("W1: hashes equal those of two other implementations at 10,000 lengths", () => {
  const largePowers = Array.from({ length: 8 }, (_, index) => 2 ** (19 + index));
  const largeLengths = largePowers.flatMap((power) => [power - 1, power, power + 1]);
  compareHashes([...edgeLengths(10_000 - largeLengths.length, 300_000), ...largeLengths]);
});
