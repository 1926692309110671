import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { damageCopies } from "./damaged-copies.ts";

test("a file with bytes overwritten anywhere opens with a typed fault or with the whole log", async () => {
  await searchSeeds((seed) => damageCopies(seed, 10));
});
