import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { searchSeeds } from "@aspenjs/seeds";
import { expect, test } from "vitest";
import { checkLinearizability } from "../src/check-linearizability.ts";
import { createMapModel } from "../src/models/map/map-model.ts";
import { createTransactionHistories } from "./histories/transaction-histories.ts";

const OPERATIONS = 10_000;

test("histories of 10,000 operations get the right verdict within the default limits", async () => {
  const model = createMapModel();
  await searchSeeds((seed) => {
    const { good, withStaleRead, withTornRead } = createTransactionHistories(new SeededRandom(seed), OPERATIONS);
    expect(checkLinearizability(model, good).kind).toBe("linearizable");
    expect(checkLinearizability(model, withStaleRead, { shrinkStepsMax: 0 }).kind).toBe("violation");
    expect(checkLinearizability(model, withTornRead, { shrinkStepsMax: 0 }).kind).toBe("violation");
  });
});
