import { expect, test } from "vitest";
import { judgeReads } from "./judge-reads.ts";
import { READ_CANARIES } from "./read-canaries.ts";

test.each(READ_CANARIES)("the checker finds a stale read if $name", async ({ phases, ...canary }) => {
  const { verdict, phase } = await judgeReads(canary);
  expect(verdict).toBe("violation");
  expect(phases).toContain(phase);
});
