import { amount } from "@aspenjs/helpers/amount";
import { test } from "vitest";
import { cutPower } from "./power-cut.ts";

test("a power cut during a write leaves the log before it, and damage is never taken for a power cut", async () => {
  for (const seed of amount({ small: [1], large: [1, 2] })) await cutPower(seed);
});
