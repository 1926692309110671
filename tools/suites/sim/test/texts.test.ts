import { expect, test } from "vitest";
import { simulateTexts } from "../src/simulations/yjs/simulate-texts.ts";

test("compactions and power cuts lose no edit of a shared text, and a seed repeats exactly", async () => {
  const first = await simulateTexts(1);
  expect(first.violation).toBeUndefined();
  expect(await simulateTexts(1)).toEqual(first);
});
