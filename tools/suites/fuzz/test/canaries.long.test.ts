/** One planted bug of each kind is found; `canaries.exhaustive.test.ts` looks for all of them. */
import { describe, expect, test } from "vitest";
import { huntCanary } from "../src/canary-hunt.ts";
import { loadTarget, targetPlaces } from "../src/discovery.ts";

const SECONDS = 60;
const SEED = 1;

/** Kind of finding, target, and a part of the name of the planted bug. */
const QUICK = [
  ["crash", "tls/protocol-name"],
  ["form", "codec/base32"],
  ["hang", "operator/duration"],
  ["allocation", "protocol/admission-request"],
  ["prototype", "protocol/admission-request"],
] as const;

describe("a planted bug is found", () => {
  test.each(QUICK)("as %s in %s", async (kind, name) => {
    const place = targetPlaces().find((candidate) => candidate.name === name);
    if (place === undefined) throw new Error(`there is no target ${name}`);
    const { canaries } = await loadTarget(place);
    const outcomes = [];
    for (const canary of canaries) {
      const outcome = await huntCanary(place, canary, { seconds: SECONDS, seed: SEED });
      expect(outcome.kind, canary.name).toBe("found");
      outcomes.push(outcome.kind === "found" ? outcome.finding : "missed");
      if (outcomes.at(-1) === kind) break;
    }
    expect(outcomes).toContain(kind);
  });
});
