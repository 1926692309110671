import { DRIFT_PPM_MAX } from "../machine/machine-clock.ts";
import { Answers } from "./clients/answers.ts";
import { LogOrder } from "./clients/log-order.ts";
import { StaleReads } from "./clients/stale-reads.ts";
import { TurnOrder } from "./clients/turn-order.ts";
import { WatchOrder } from "./clients/watch-order.ts";
import { CommittedEntries } from "./consensus/committed-entries.ts";
import { ElectionSafety } from "./consensus/election-safety.ts";
import { LeaderCompleteness } from "./consensus/leader-completeness.ts";
import { LeaderLeases } from "./consensus/leader-leases.ts";
import { LogMatching } from "./consensus/log-matching.ts";
import { NodeLogs } from "./consensus/node-logs.ts";
import { WipedDisk } from "./consensus/wiped-disk.ts";
import { AppliedHistory } from "./state/applied-history.ts";
import { ExactlyOnce } from "./state/exactly-once.ts";
import { LeaseSafety } from "./state/lease-safety.ts";
import { LogTime } from "./state/log-time.ts";
import { SessionLifetime } from "./state/session-lifetime.ts";
import { StateMachineSafety } from "./state/state-machine-safety.ts";

const CHECKSUM_INTERVAL = 16;

export interface CheckerOptions {
  /**
   * Whether a checksum describes the state at the moment of its request. That holds for a state in memory. On a real
   * disk, the checksum may include later entries.
   */
  readonly areChecksumsInstant: boolean;
  readonly onMismatch: (message: string) => void;
  /** How long an unused client session lasts, in log time (the clock that the leader stamps on log entries). */
  readonly sessionIdleMsMax: number;
  readonly nowUs: () => number;
  /** How far clocks may drift, in parts per million. Default: the drift that runs without leader leases allow. */
  readonly driftPpmMax?: number | undefined;
}

export type Checkers = ReturnType<typeof createCheckers>;

/** Creates the checkers that observe a run. They are called in this order, so each follows those that it reads from. */
export function createCheckers(options: CheckerOptions) {
  const { areChecksumsInstant, onMismatch, sessionIdleMsMax, nowUs, driftPpmMax = DRIFT_PPM_MAX } = options;
  const checksumInterval = areChecksumsInstant ? CHECKSUM_INTERVAL : undefined;
  const logs = new NodeLogs();
  const history = new AppliedHistory(sessionIdleMsMax);
  const answers = new Answers(history);
  return {
    logs,
    history,
    wipedDisk: new WipedDisk(),
    electionSafety: new ElectionSafety(),
    logMatching: new LogMatching(),
    committedEntries: new CommittedEntries(logs),
    leaderCompleteness: new LeaderCompleteness(logs),
    leaderLeases: new LeaderLeases({ driftPpmMax, nowUs }),
    stateMachineSafety: new StateMachineSafety({ history, checksumInterval, onMismatch }),
    leaseSafety: new LeaseSafety(),
    logTime: new LogTime(history, nowUs),
    exactlyOnce: new ExactlyOnce(history),
    sessionLifetime: new SessionLifetime(history, sessionIdleMsMax),
    answers,
    staleReads: new StaleReads(),
    turnOrder: new TurnOrder(history),
    logOrder: new LogOrder(),
    watchOrder: new WatchOrder(history, (us) => answers.revisionKnownBefore(us)),
  };
}
