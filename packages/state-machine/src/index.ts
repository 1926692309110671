/**
 * How a replica of the key-value store applies the committed log: the code that all backends share. The backends are in
 * `./sqlite` and `./memory`.
 * @packageDocumentation
 */
export { decodeEntries } from "./decoded-entry.ts";
export { canonicalChunks, readCanonicalState } from "./snapshots/canonical-state.ts";
export { ChangeHistory } from "./history/change-history.ts";
export { isSameSnapshot } from "./snapshots/snapshot-meta.ts";
export { ReplicaState, SAVED_STATE_EMPTY } from "./replica-state.ts";
export { SessionTable } from "./sessions/session-table.ts";
export { stateMachineLimits } from "./limits.ts";

export type { CanonicalState } from "./snapshots/canonical-state.ts";
export type { DecodedEntry, DecodedPayload, DecodeEntriesOutcome } from "./decoded-entry.ts";
export type { SavedSession, SessionResult } from "./sessions/session-row.ts";
export type { SavedState } from "./replica-state.ts";
export type { SavedChanges } from "./history/change-row.ts";
export type { HistoryLimits, SessionLimits, StateLimits } from "./limits.ts";
export * from "./deprecated.ts";
