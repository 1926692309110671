import { nodeLimits } from "@aspenjs/ports/internal";
import { expect, test } from "vitest";
import { limits } from "./limits.ts";

test("the limits fit each other", () => {
  expect(
    limits.membershipNodesMax * (3 + limits.cellsPerBuffer * (1 + nodeLimits.nodeAddressesMax)) < limits.rowCellsMin,
    "any row has enough cells for the largest membership",
  ).toBe(true);
  expect(limits.membershipNodesMax >= 1, "a membership has at least one node").toBe(true);
});
