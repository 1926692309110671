import { ratio, SeededRandom } from "@aspenjs/runtime/deterministic";
import type { NodeConfig } from "@aspenjs/cluster";
import { GENERAL_FAULTS, LEASE_FAULTS } from "../faults/fault-catalogue.ts";
import { drawFaultPlan, type PlannedFault } from "../faults/fault-plan.ts";
import type { RouteQuality } from "../network/network-conditions.ts";
import { assertRunChoices, FAULT_POINTS, parseRunOptions } from "./parse-run-options.ts";
import { SESSION_IDLE_MS_MAX, type RunChoices, type RunOptions } from "./run-options.ts";

const DRIFT = "clock-drift";
const FLOOD = "flood";
const ISOLATED_LEADER = "isolate-leader";
const FLOOD_CHANCE = ratio(1, 16);

/** Leaves time to initialize the cluster before the first fault. */
const FIRST_FAULT_MS = 3_000;
const CHAOS_MS = 40_000;
const LEASE_FAULT_PAUSE_MS = 8_000;
/** The longest everyday phase (few calls, one fault at a time). In most runs an unused session expires during it. */
const EVERYDAY_MS_MAX = 3 * SESSION_IDLE_MS_MAX;
const EVERYDAY_PAUSE_MS = 25_000;
/** Each kind of fault is used in only three of four runs, so that faults are less often masked by other faults. */
const FAULT_CHANCE = ratio(3, 4);
/** In half of the runs one kind of fault is much more frequent than the others. */
const FOCUS_CHANCE = ratio(1, 2);
const FOCUS_WEIGHT = 6;
/**
 * The settings for leader leases: the nodes' allowance for clock drift, and the drift rate that it covers. Take a
 * leader whose clock is slow by p and a voter whose clock is fast by p. During the voter's longest promise not to vote,
 * E, the two clocks diverge by E * 2p / (1 + p). Each allowance is two ticks more than that.
 */
const LEASES = [
  { driftMs: 100, ppmMax: 50_000 },
  { driftMs: 300, ppmMax: 180_000 },
] as const;

/**
 * Derives the cluster, workload and faults of a run from a seed. What is given in the choices stays fixed.
 * @throws AspenError `invalid_request` for choices that an artifact could not contain
 */
export function drawRunOptions(seed: number, choices: RunChoices = {}): RunOptions {
  assertRunChoices(seed, choices);
  return parseRunOptions(draw(seed, choices));
}

function draw(seed: number, choices: RunChoices): RunOptions {
  const random = new SeededRandom(seed).child("options");
  const lease = random.chance(ratio(1, 3)) ? random.pick(LEASES) : undefined;
  const chaosMs = choices.chaosMs ?? CHAOS_MS;
  const hasMixedLeases = random.child("process settings").chance(ratio(1, 2));
  const isAllowed = (name: string): boolean => choices.faults?.includes(name) ?? true;
  const allowed = GENERAL_FAULTS.filter(({ name }) => isAllowed(name));
  const present = allowed.filter(() => random.chance(FAULT_CHANCE));
  // With leader leases, the fault made more frequent is the critical one: a leader that is cut off without noticing.
  const candidates = lease === undefined ? present : present.filter(({ name }) => name === ISOLATED_LEADER);
  const focus = candidates.length > 0 && random.chance(FOCUS_CHANCE) ? random.pick(candidates) : undefined;
  const faults = present.map((fault) => (fault === focus ? { ...fault, weight: fault.weight * FOCUS_WEIGHT } : fault));
  const pauseMs = 500 + random.below(4_000);
  const planRandom = random.child("plan");
  const period = { startMs: FIRST_FAULT_MS, endMs: FIRST_FAULT_MS + chaosMs };
  const leaseFaults = lease === undefined ? [] : LEASE_FAULTS.filter(({ name }) => isAllowed(name));
  const everydayRandom = random.child("everyday");
  const everydayMs = choices.everydayMs ?? everydayRandom.between(SESSION_IDLE_MS_MAX, EVERYDAY_MS_MAX);
  return {
    seed,
    nodeCount: choices.nodeCount ?? (random.below(2) === 0 ? 3 : 5),
    clientCount: choices.clientCount ?? random.between(2, 5),
    lockHolderCount: random.below(4),
    watcherCount: random.below(3),
    groupCount: random.between(1, 3),
    thinkMsMax: random.pick([1_000, 2_000, 4_000]),
    config: {
      ...drawConfig(random.child("config"), lease?.driftMs, hasMixedLeases),
      isClockUnreliable: random.child("clocks").below(3) === 0,
    },
    processSettings: lease !== undefined && hasMixedLeases ? mixedLeases(lease.driftMs) : [],
    driftPpmMax: lease?.ppmMax,
    quality: drawQuality(random.child("quality")),
    pace: { syncUsMin: 100, syncUsMax: 200 + random.below(20_000), workUsMax: random.pick([0, 3_000, 40_000]) },
    historyRevisionsMax: random.pick([4, 16, 64]),
    chaosMs,
    hasFaultPoints: isAllowed(FAULT_POINTS),
    plan: [
      ...(lease === undefined || !isAllowed(DRIFT) ? [] : [permanentDrift(planRandom, chaosMs)]),
      ...(isAllowed(FLOOD) && planRandom.chance(FLOOD_CHANCE) ? [singleFlood(planRandom, chaosMs)] : []),
      ...drawFaultPlan(planRandom, { ...period, faults, pauseMs }),
      ...drawFaultPlan(random.child("lease-plan"), { ...period, faults: leaseFaults, pauseMs: LEASE_FAULT_PAUSE_MS }),
    ],
    everydayMs,
    mishaps: drawFaultPlan(everydayRandom, {
      faults: [...faults, ...leaseFaults],
      startMs: 0,
      endMs: everydayMs,
      pauseMs: EVERYDAY_PAUSE_MS,
    }),
  };
}

/** Plans clock drift for the whole phase of faults, which every run with leader leases gets. */
function permanentDrift(random: SeededRandom, chaosMs: number): PlannedFault {
  return { atMs: FIRST_FAULT_MS, name: DRIFT, durationMs: chaosMs, seed: random.below(2 ** 32) };
}

function singleFlood(random: SeededRandom, chaosMs: number): PlannedFault {
  return { atMs: FIRST_FAULT_MS + random.below(chaosMs), name: FLOOD, durationMs: 3_000, seed: random.below(2 ** 32) };
}

/**
 * Returns the mix of settings that nodes may have during a rolling restart that changes leases or election timeouts.
 */
function mixedLeases(leaseDriftMs: number): readonly Partial<NodeConfig>[] {
  return [
    { leaseDriftMs, electionMsMin: 500, electionMsMax: 1_000 },
    { leaseDriftMs },
    { leaseDriftMs, electionMsMin: 1_500, electionMsMax: 3_000 },
    { electionMsMin: 500, electionMsMax: 1_000 },
  ];
}

function drawConfig(
  random: SeededRandom,
  leaseDriftMs: number | undefined,
  hasMixedLeases: boolean,
): Partial<NodeConfig> {
  return {
    tickMs: leaseDriftMs === undefined ? random.pick([10, 20, 40]) : 10,
    ...(leaseDriftMs === undefined || hasMixedLeases ? {} : { leaseDriftMs }),
    failoverMsMax: random.pick([0, 60, 120]),
    compactionEntries: random.between(5, 120),
    retainedEntriesMin: random.pick([0, 0, 3, 40]),
    messageEntriesMax: random.pick([1, 2, 1_000]),
    inflightMessagesMax: random.pick([1, 3, 32]),
    isPromotingLearners: random.chance(ratio(1, 3)),
    // The smaller sizes let watch queues fill up. Values are so small that the usual size fills only in a flood.
    watchQueueBytesMax: random.pick([1_048_576, 4_096, 256]),
    // Ordinary clients reach the small limits. Most runs keep the usual ones, which a flood of large writes needs.
    proposalsMax: random.pick([8_192, 8_192, 8_192, 12, 4]),
    readsMax: random.pick([65_536, 65_536, 65_536, 12, 4]),
  };
}

function drawQuality(random: SeededRandom): RouteQuality {
  const delayUsMin = 50 + random.below(3_000);
  return {
    delayUsMin,
    delayUsMax: delayUsMin + random.below(20_000),
    slow: ratio(random.below(3), 100),
    slowUsMax: 1 + random.below(150_000),
    loss: ratio(random.below(2), 1_000),
    corruption: ratio(0, 1),
    bytesPerMs: 0,
  };
}
