import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { killWriters } from "./killed-writer.ts";

test("DS2: SIGKILL at any instant loses nothing that was acknowledged", async () => {
  await searchSeeds((seed) => killWriters(seed, 4));
});
