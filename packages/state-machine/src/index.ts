/**
 * How a replica of the key-value store applies the committed log: the code that all backends share. The backends are in
 * `./sqlite` and `./memory`.
 * @packageDocumentation
 */
export { canonicalChunks, decodeEntries, isSameSnapshot, readCanonicalState } from "./checked/checked-functions.ts";
export { ReplicaState } from "./checked/checked-replica-state.ts";
export { ChangeHistory, SessionTable } from "./checked/checked-tables.ts";
export { SAVED_STATE_EMPTY } from "./replica-state.ts";
export { stateMachineLimits } from "./limits.ts";

export type { CanonicalState } from "./snapshots/canonical-state.ts";
export type { DecodedEntry, DecodedPayload, DecodeEntriesOutcome } from "./decoded-entry.ts";
export type { SavedSession, SessionResult } from "./sessions/session-row.ts";
export type { SavedState } from "./replica-state.ts";
export type { SavedChanges } from "./history/change-row.ts";
export type { HistoryLimits, SessionLimits, StateLimits } from "./limits.ts";
