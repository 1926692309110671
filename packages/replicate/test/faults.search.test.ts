import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { runWithFaults } from "./faults.ts";

test("all nodes have each acknowledged command once, and no refused one", () => searchSeeds(runWithFaults));
