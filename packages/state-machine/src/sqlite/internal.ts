// For the other packages of Aspen. Any release may change or remove these names.
export { FileLock } from "./file-lock.ts";
export type { BootstrapState } from "../bootstrap-state.ts";
export { SqliteStateBuilder } from "./sqlite-state-builder.ts";
export { stateFileNames } from "./migrations/change-files.ts";
export { MemoryQueries } from "./queries/memory-queries.ts";
export { FINAL_DAMAGE } from "./damage-record.ts";
export { foldWal, salvageMembership, salvageState } from "./salvage-state.ts";
