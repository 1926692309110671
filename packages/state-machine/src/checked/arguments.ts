/** The checks of the data that a user passes to this package. */
import { logChecks } from "@aspenjs/codec/internal";
import { limits } from "@aspenjs/kv";
import type { LogId } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import {
  A_BOOLEAN,
  anArray,
  anExactObject,
  anInteger,
  anObject,
  aNumber,
  aText,
  matching,
  optional,
  someBytes,
  tagged,
} from "@aspenjs/runtime/internal";
import { BLAKE3_BYTES } from "../snapshots/blake3.ts";

export const LOG = logChecks();
export const checkInteger = anInteger();
/** A bound on a number of items or bytes, or a time, which need not be finite. */
export const checkAmount = aNumber();
export const checkText = aText();
export const checkBytes = someBytes();
export const checkIterable = matching(
  "an array or another iterable",
  (value) => typeof value === "object" && value !== null && Symbol.iterator in value && !ArrayBuffer.isView(value),
);
const checkId = anInteger({ min: 1 });
export const checkDeadline = anInteger({ min: 1 });

export const checkScanQuery = anExactObject({
  range: tagged("kind", {
    prefix: anObject({ prefix: checkText }),
    range: anObject({ start: checkText, end: checkText }),
  }),
  limit: anInteger({ max: limits.scanLimitMax }),
  reverse: optional(A_BOOLEAN),
  keysOnly: optional(A_BOOLEAN),
  after: optional(checkText),
  logTimeMs: optional(checkAmount),
});

export const checkSnapshotMeta = anObject({
  lastIncluded: LOG.logId,
  membership: LOG.storedMembership,
  byteLength: checkInteger,
  digest: someBytes({ byteLength: BLAKE3_BYTES }),
});

export const checkKeyValueEntry = anObject({
  key: checkText,
  value: checkBytes,
  createRevision: checkInteger,
  modRevision: checkInteger,
  version: checkInteger,
  leaseId: optional(checkId),
  expiry: optional(
    anExactObject({
      ttlMs: anInteger({ min: limits.leaseTtlMsMin, max: limits.leaseTtlMsMax }),
      deadlineMs: checkDeadline,
    }),
  ),
});

export const checkSessionReference = anObject({
  sessionId: checkId,
  sequence: checkId,
  acknowledgedThrough: checkInteger,
  after: optional(anArray(checkInteger)),
});

export const checkSavedSessions = anArray(
  anObject({
    sessionId: checkId,
    lastUsedMs: checkInteger,
    acknowledgedThrough: checkInteger,
    results: anArray(anObject({ sequence: checkId, digest: checkInteger, row: checkBytes })),
  }),
);

export const checkSavedChanges = anArray(anObject({ revision: checkId, logTimeMs: checkInteger, content: checkBytes }));

export const checkSavedState = anObject({
  lastApplied: LOG.logId,
  membership: LOG.storedMembership,
  revision: checkInteger,
  logTimeMs: checkInteger,
  sessions: checkSavedSessions,
  leases: anObject({
    leases: anArray(anObject({ leaseId: checkId, ttlMs: checkId, deadlineMs: checkInteger, isOwnedByKey: A_BOOLEAN })),
    extendedAtMs: checkInteger,
  }),
  changes: checkSavedChanges,
});

const SESSION_LIMITS = {
  sessionsMax: aNumber({ min: 1 }),
  sessionIdleMsMax: checkAmount,
  sessionWindowMax: checkAmount,
  sessionResultBytesMax: checkAmount,
  sessionTableBytesMax: checkAmount,
};
const HISTORY_LIMITS = {
  historyRevisionsMax: checkAmount,
  historyBytesMax: checkAmount,
  historyAgeMsMax: checkAmount,
  historyPreviousBytesMax: checkAmount,
};
export const checkSessionLimits = optional(anObject(SESSION_LIMITS));
export const checkHistoryLimits = optional(anObject(HISTORY_LIMITS));
export const checkStateLimits = optional(anObject({ ...SESSION_LIMITS, ...HISTORY_LIMITS }));

/** The error for a call whose arguments have the right types, but do not fit the state. */
export function misfit(problem: string): AspenError {
  return new AspenError("invalid_request", problem, { details: { outcome: "not_applied" } });
}

/** Returns the error for entries that do not continue the log after `lastApplied`. */
export function orderError(lastApplied: LogId, entries: readonly LogId[]): AspenError | undefined {
  let before = lastApplied;
  for (const entry of entries) {
    if (entry.index !== before.index + 1 || entry.term < before.term) {
      const problem = `entry ${entry.index} of term ${entry.term} does not follow entry ${before.index} of term ${before.term}`;
      return misfit(`${problem}; apply the entries after \`lastApplied\`, each once and in order`);
    }
    before = entry;
  }
  return undefined;
}
