import { expect, test } from "vitest";
import { killWriters } from "./programs/kill-writers.ts";

test("WK1, WK2: SIGKILL at any instant loses nothing that was acknowledged", async () => {
  expect(await killWriters(1, 3)).toBeGreaterThan(0);
});
