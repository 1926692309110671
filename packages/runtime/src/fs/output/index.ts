/**
 * Writes files and directories to the paths that users name, as `cp` and `curl -o` do.
 * @packageDocumentation
 */
export { EarlySyncs } from "./early-syncs.ts";
export { writeOutputFile } from "./output-file.ts";
export { findOutputTarget } from "./output-target.ts";
export { stageOutputDirectory } from "./staged-directory.ts";
export { stageOutputFile } from "./staged-file.ts";

export type { OutputFile, OutputFileOptions } from "./output-file.ts";
export type { OutputTarget } from "./output-target.ts";
export type { StagedOutput } from "./staged-file.ts";
export { writePrivateOutput } from "./private-output.ts";
