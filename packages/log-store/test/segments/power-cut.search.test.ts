import { searchSeeds } from "@aspenjs/seeds";
import { test } from "vitest";
import { cutPower } from "./power-cut.ts";

test("a power cut during a write leaves the log before it, and damage is never taken for a power cut", async () => {
  await searchSeeds(cutPower);
});
