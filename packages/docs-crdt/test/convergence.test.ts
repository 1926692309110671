import { amount } from "@aspenjs/helpers/amount";
import { test } from "vitest";
import { convergeAfterHistory } from "./convergence.ts";

test("DE3, DG2: copies are equal after any history of up to five authors, once they have met", async () => {
  const seedCount = amount({ small: 30, large: 150 });
  for (let seed = 1; seed <= seedCount; seed += 1) await convergeAfterHistory(seed);
});
