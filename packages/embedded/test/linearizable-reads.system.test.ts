import { expect, test } from "vitest";
import { judgeReads } from "./judge-reads.ts";

const TIMEOUT = { timeout: 300_000 };

test(
  "ECR1: hits are linearizable beside transactions, expiry, eviction, and an instance that takes over",
  TIMEOUT,
  async () => {
    const { counts, ...outcome } = await judgeReads();
    expect(outcome).toMatchObject({ verdict: "linearizable", phase: "last", text: "" });
    for (const phase of ["alone", "last"]) {
      for (const kind of ["group hit", "expiring hit", "large hit", "large miss"]) {
        expect(counts[`${phase} ${kind}`] ?? 0, `${phase} ${kind}`).toBeGreaterThan(0);
      }
    }
    expect(Object.keys(counts).filter((name) => /^(transfer|following) .* hit$/.test(name))).toEqual([]);
  },
);
