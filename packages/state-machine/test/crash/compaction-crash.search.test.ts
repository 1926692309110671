import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { killCompactions } from "./killed-compactions.ts";

test("SIGKILL at any instant of a compaction leaves the whole state", () =>
  searchSeeds((seed) => killCompactions(seed, 10)));
