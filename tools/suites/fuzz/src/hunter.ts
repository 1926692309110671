/**
 * A separate program that fuzzes one target, in which a bug may be planted, until the first finding, and prints the
 * result. It saves no regression file, because the bug is not real.
 */
import { runCampaign } from "./campaign.ts";
import type { HuntOutcome } from "./canary-hunt.ts";
import { Coverage } from "./coverage.ts";
import { loadTarget, targetPlaces } from "./discovery.ts";
import { hangsUncounted } from "./uncounted-hang.ts";

const [name = "", seconds = "", seed = ""] = process.argv.slice(2);
const place = targetPlaces().find((candidate) => candidate.name === name);
if (place === undefined) throw new Error(`no target is called ${name}`);
const coverage = new Coverage();
coverage.start();
const { findings, executions, elapsedMs } = await runCampaign(await loadTarget(place), {
  seed: Number(seed),
  durationMs: Number(seconds) * 1_000,
  nowMs: cpuTimeMs,
  regressions: [],
  coverage,
  hangsUncounted: (input) => hangsUncounted(place, input),
  isMinimizing: false,
  findingsMax: 1,
});
const [finding] = findings;
const outcome: HuntOutcome =
  finding === undefined
    ? { kind: "missed", executions }
    : { kind: "found", finding: finding.kind, executions, elapsedMs };
console.log(JSON.stringify(outcome));

/** A hunt counts CPU time, so that it tries as many inputs on a busy machine as on an idle one. */
function cpuTimeMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}
