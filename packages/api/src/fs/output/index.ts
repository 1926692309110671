/** The former place of `@aspenjs/runtime/output`. */
export {
  writeOutputFile,
  findOutputTarget,
  stageOutputDirectory,
  stageOutputFile,
  type TreeFile,
  type OutputFile,
  type OutputFileOptions,
  type OutputTarget,
  type StagedDirectoryOptions,
  type StagedFileOptions,
  type StagedOutput,
} from "@aspenjs/runtime/output";
