/**
 * The key-value state machine on SQLite, with one file for the state and one for the latest snapshot.
 * @packageDocumentation
 */
export { compactSqliteState } from "./compact-sqlite-state.ts";
export { examineSnapshots } from "./snapshots/examine-snapshots.ts";
export { examineSqliteState } from "./examine-sqlite-state.ts";
export { openSqliteStateMachine } from "./open-sqlite-state-machine.ts";

export type { CompactSqliteStateOutcome } from "./compact-sqlite-state.ts";
export type { FlushBounds } from "./flush-bounds.ts";
export type { SnapshotExamination } from "./snapshots/examine-snapshots.ts";
export type { ExamineSqliteStateOptions, StateExamination, StateExaminationStep } from "./examine-sqlite-state.ts";
export type { OpenSqliteStateMachineOutcome, SqliteStateMachineOptions } from "./open-sqlite-state-machine.ts";
