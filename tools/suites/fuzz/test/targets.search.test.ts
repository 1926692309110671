/** Every target for an equal share of the time, with a new seed and without coverage. */
import { searchMs, searchSeed } from "@aspenjs/seeds";
import { expect, test } from "vitest";
import { runCampaign } from "../src/campaign.ts";
import { loadTarget, targetPlaces } from "../src/discovery.ts";
import { regressionsOf } from "../src/regressions.ts";
import { hangsUncounted } from "../src/uncounted-hang.ts";

const places = targetPlaces();
/** More than for one search, because the targets are many. */
const DURATION_MS = 5 * searchMs;

test.each(places)("$name: mutated inputs", async (place) => {
  const { findings, executions } = await runCampaign(await loadTarget(place), {
    seed: searchSeed,
    durationMs: DURATION_MS / places.length,
    regressions: regressionsOf(place).map(({ bytes }) => bytes),
    coverage: undefined,
    hangsUncounted: (input) => hangsUncounted(place, input),
    isMinimizing: true,
    findingsMax: 1,
  });
  const [finding] = findings;
  if (finding !== undefined) {
    const hex = Buffer.from(finding.input.subarray(0, 512)).toString("hex");
    const command = `pnpm tool fuzz ${place.name} --seed ${searchSeed}`;
    throw new Error(`${finding.kind}: ${finding.message}\ninput: ${hex}\nsearch on: ${command}`);
  }
  expect(executions).toBeGreaterThan(0);
});
