import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { backendsAgree, replayRestoresState } from "./random-logs.ts";

test("SQLite and memory agree on random logs, also after restarts and power cuts", () =>
  searchSeeds(async (seed) => {
    await backendsAgree(seed, 5);
    await replayRestoresState(seed, 5);
  }));
