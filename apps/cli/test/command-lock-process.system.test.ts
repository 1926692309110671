import { expect, test } from "vitest";
import { raceForLock } from "./lock-rivals.ts";

test("IL1: one of several processes takes over a stale lock", async () => {
  expect(await raceForLock(3)).toEqual(["conflict", "conflict", "locked"]);
});
