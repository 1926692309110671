import { test } from "vitest";
import { runWithFaults } from "./faults.ts";

// With the last seed, a deposed leader offers a snapshot to a follower of its successor.
test.each([1, 2, 3, 1081020458])(
  "all nodes have each acknowledged command once, and no refused one (seed %i)",
  runWithFaults,
);
