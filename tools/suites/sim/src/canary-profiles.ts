/**
 * Profiles for the planted bugs that the default run finds only rarely. A profile describes the runs that provoke a
 * bug. Unlike a seed that once found the bug, it stays true when the simulated code changes.
 */
import type { RunChoices, RunOptions } from "@aspenjs/simulation";

export interface Profile {
  /** Fixes options of the run, above all its faults. */
  readonly choices: RunChoices;
  /** Selects seeds by the options that they draw. The other seeds are not simulated, and cost no budget. */
  readonly suits: (options: RunOptions) => boolean;
}

/** A short run of three nodes, with only these faults. */
function profile(faults: readonly string[], suits: Profile["suits"] = () => true): Profile {
  return { choices: { nodeCount: 3, chaosMs: 20_000, everydayMs: 0, faults }, suits };
}

/** Whether the run has at least this many faults of one kind. */
function plans({ plan }: RunOptions, fault: string, countMin: number): boolean {
  return plan.filter(({ name }) => name === fault).length >= countMin;
}

const hasBusyClients = ({ thinkMsMax, clientCount }: RunOptions): boolean => thinkMsMax <= 1_000 && clientCount >= 4;

const compactsOften = ({ config: { compactionEntries = Infinity, retainedEntriesMin } }: RunOptions): boolean =>
  compactionEntries <= 30 && retainedEntriesMin === 0;

const FULL_WATCH_QUEUES = profile(
  ["flood"],
  (options) =>
    plans(options, "flood", 1) &&
    options.watcherCount >= 2 &&
    options.historyRevisionsMax >= 64 &&
    (options.config.watchQueueBytesMax ?? Infinity) <= 4_096,
);

export const PROFILES: Readonly<Record<string, Profile>> = {
  "any-asker-confirms": {
    choices: { ...profile(["isolate-leader"]).choices, nodeCount: 5 },
    suits: (options) => plans(options, "isolate-leader", 3),
  },
  "asker-reads-only-what-it-has": profile(["isolate-leader", "slow-disk"], (options) =>
    plans(options, "isolate-leader", 3),
  ),
  "joint-phase-skipped": profile(["change-membership", "split-cluster", "isolate-leader"], (options) =>
    plans(options, "change-membership", 10),
  ),
  "keep-alive-without-effect": profile(
    ["transfer-leadership", "slow-disk"],
    (options) => options.lockHolderCount >= 3 && plans(options, "transfer-leadership", 6),
  ),
  "lease-by-own-settings": profile(
    ["isolate-leader", "restart-voters"],
    (options) => options.processSettings.length > 0 && plans(options, "restart-voters", 2),
  ),
  // A renewal must still be on its way through the log when its lease is due.
  "lease-ended-unseen": profile(
    ["slow-disk", "bad-network"],
    (options) => options.lockHolderCount >= 3 && options.pace.workUsMax >= 40_000 && options.plan.length >= 12,
  ),
  "lease-ignores-drift": profile(
    ["isolate-leader", "clock-drift"],
    (options) =>
      (options.driftPpmMax ?? 0) >= 100_000 &&
      options.processSettings.length === 0 &&
      plans(options, "isolate-leader", 5),
  ),
  "lease-outlives-transfer": profile(["unheard-handover"], (options) => plans(options, "unheard-handover", 3)),
  "old-term-committed-by-counting": profile(
    ["duel"],
    (options) => options.config.messageEntriesMax === 1 && plans(options, "duel", 2),
  ),
  "promise-forgotten-at-restart": profile(["restart-voters"], (options) => plans(options, "restart-voters", 3)),
  "purged-beyond-durable-state": profile(
    ["power-cut", "power-cut-everywhere", "take-snapshot", "slow-disk"],
    (options) => compactsOften(options) && options.plan.length >= 12,
  ),
  "snapshot-never-tried-again": profile(
    ["isolate-node", "reset-connections", "state-disk-failure", "fault-points"],
    (options) => compactsOften(options) && options.plan.length >= 12,
  ),
  "watch-begins-behind-the-cluster": profile(
    ["slow-disk", "slow-link", "one-way-cut"],
    (options) => options.watcherCount >= 2 && options.historyRevisionsMax <= 4 && hasBusyClients(options),
  ),
  "watch-loses-what-does-not-fit": FULL_WATCH_QUEUES,
  "watch-without-catching-up": FULL_WATCH_QUEUES,
  "wiped-node-taken-back": profile(["machine-wiped"], (options) => plans(options, "machine-wiped", 1)),
};
