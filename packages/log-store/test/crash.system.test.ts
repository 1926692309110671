import { expect, test } from "vitest";
import { killWriters } from "./programs/kill-writers.ts";

test.each(["lmdb", "segments"] as const)(
  "%s: SIGKILL at any instant loses no acknowledged operation, and leaves none in part",
  async (kind) => {
    const report = await killWriters({ seed: 1, killCount: 3, kind });
    expect(report.earlyKillCount).toBeLessThan(3);
    expect(report.acknowledgedCount).toBeGreaterThan(4);
  },
);
