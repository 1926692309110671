// Earlier releases exported these names from `@aspenjs/state-machine/sqlite`.
export { /** @deprecated Internal. */ FileLock } from "./file-lock.ts";
export type { /** @deprecated Internal. */ BootstrapState as FoundingState } from "../bootstrap-state.ts";
export { /** @deprecated Internal. */ SqliteStateBuilder } from "./sqlite-state-builder.ts";
export { /** @deprecated Internal. */ stateFileNames } from "./compat/change-files.ts";
