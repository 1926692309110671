import { test } from "vitest";
import { CURRENT, expectUndisturbedService } from "./visitors.ts";

test.each([
  ["on one node", [CURRENT]],
  ["at a follower of three", [CURRENT, CURRENT, CURRENT]],
])(
  "a service %s is not disturbed by processes that open its directory",
  (_, nodes) => expectUndisturbedService({ nodes, visitors: [CURRENT], visitCount: 5, processCount: 1 }),
  180_000,
);
