import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { convergeAfterHistory } from "./convergence.ts";

const HISTORIES = 2_000;

test(`DE3, DG2: copies are equal after each of ${HISTORIES} histories of up to five authors`, async () => {
  for (let seed = 1; seed <= HISTORIES; seed += 1) await convergeAfterHistory(seed);
});

test("DE3, DG2: copies are equal after new histories too", async () => {
  await searchSeeds(convergeAfterHistory);
});
