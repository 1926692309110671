/** Checks whether identity, log and state belong together. */
import type { LogExamination } from "@aspenjs/log-store/segments";
import { isSameLogId, type LogId } from "@aspenjs/ports";
import type { SnapshotExamination, StateExamination } from "@aspenjs/state-machine/sqlite";
import type { DataPaths } from "../../data-paths.ts";
import { unreadableFinding, type Finding } from "./finding.ts";
import type { IdentityRecord } from "../directory/identity-record.ts";

/** Stands for the examination of a part that the user's own backend stores, and that therefore was not read. */
export const FOREIGN = { kind: "foreign" } as const;

export interface ExaminedParts {
  readonly paths: Pick<DataPaths, "log" | "state">;
  /** The node's identity, or `undefined` if it is missing or damaged. */
  readonly identity: Pick<IdentityRecord, "storeId" | "isLogExpected"> | undefined;
  readonly log: LogExamination | typeof FOREIGN;
  readonly state: StateExamination | typeof FOREIGN;
  readonly snapshots: Pick<SnapshotExamination, "latestEnd">;
}

type IntactLog = Extract<LogExamination, { kind: "intact" }>;

export function fitFindings(parts: ExaminedParts): readonly Finding[] {
  const { log, state } = parts;
  return [
    ...logFindings(parts),
    ...stateFindings(parts),
    ...(log.kind === "intact" ? boundaryFindings(parts, log, state) : []),
  ];
}

function logFindings({ paths, identity, log, state }: ExaminedParts): readonly Finding[] {
  const path = paths.log;
  switch (log.kind) {
    case "foreign":
      return [{ severity: "omission", kind: "foreignPart", part: "log" }];
    case "missing": {
      const isExpected = identity?.isLogExpected ?? state.kind !== "missing";
      if (isExpected) return [{ severity: "damage", kind: "logMissing", path }];
      return identity === undefined ? [] : [{ severity: "notice", kind: "neverStarted" }];
    }
    case "intact": {
      const isOfAnotherNode = identity !== undefined && identity.storeId !== log.storeId;
      return isOfAnotherNode ? [{ severity: "damage", kind: "logOfAnotherNode", path }] : [];
    }
    case "damaged":
      return [{ severity: "damage", kind: "logDamaged", path, problem: log.problem }];
    case "unreadable":
      return [unreadableFinding(path, log.problem)];
  }
}

function stateFindings({ paths, log, state }: ExaminedParts): readonly Finding[] {
  const path = paths.state;
  switch (state.kind) {
    case "foreign":
      return [{ severity: "omission", kind: "foreignPart", part: "state" }];
    case "missing":
    case "intact":
      return [];
    case "damaged": {
      const isRepeatable = log.kind === "intact" && log.state.purged.index === 0;
      return [{ severity: "damage", kind: "stateDamaged", path, problem: state.problem, isRepeatable }];
    }
    case "unreadable":
      return [unreadableFinding(path, state.problem)];
    case "noRoom": {
      const { neededBytes, availableBytes } = state;
      return [{ severity: "omission", kind: "noRoomForCopy", path, neededBytes, availableBytes }];
    }
  }
}

/**
 * Checks that the state ends where the log can continue it, as Raft does when it starts (`recover` of `@aspenjs/raft`).
 */
function boundaryFindings(
  { paths, snapshots }: ExaminedParts,
  log: IntactLog,
  state: ExaminedParts["state"],
): readonly Finding[] {
  const { purged, last, committed } = log.state;
  if (state.kind === "missing") {
    if (purged.index > 0) return [{ severity: "damage", kind: "entriesMissing", applied: 0, purged: purged.index }];
    return last.index === 0 ? [] : [{ severity: "notice", kind: "stateMissing", path: paths.state }];
  }
  if (state.kind !== "intact") return [];
  const applied = state.lastApplied;
  if (applied.index < purged.index) {
    return [{ severity: "damage", kind: "entriesMissing", applied: applied.index, purged: purged.index }];
  }
  if (termAt(log, applied) === applied.term) return [];
  // The state is ahead of the log. Raft applies only entries that are durable in the log, so this is damage unless a
  // snapshot was just installed.
  const { latestEnd } = snapshots;
  const isInstalled = applied.index > committed && latestEnd !== undefined && isSameLogId(latestEnd, applied);
  if (isInstalled) return [{ severity: "notice", kind: "snapshotJustInstalled", applied }];
  return [{ severity: "damage", kind: "logBehindState", applied, last }];
}

/** Returns the term of the log's entry at this index, or `undefined` if the log ends before it. */
function termAt({ state, termRuns }: IntactLog, { index }: LogId): number | undefined {
  if (index > state.last.index) return undefined;
  if (index === state.purged.index) return state.purged.term;
  return termRuns.findLast((run) => run.firstIndex <= index)?.term;
}
