import { test } from "vitest";
import { runTopicFaults } from "./topic-faults.ts";

const SEEDS = Array.from({ length: 40 }, (_, index) => 100 + index);

test.each(SEEDS)("failovers lose, repeat and reorder no message, seed %i", (seed) => runTopicFaults(seed));
