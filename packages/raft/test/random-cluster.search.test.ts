import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { executeRandomRun } from "./clusters/random-run.ts";

test("random runs keep R1 to R4, R6, R9, R10 and R13, and serve again after healing", async () => {
  await searchSeeds(executeRandomRun);
});
