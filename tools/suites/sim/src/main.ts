import { CommanderError } from "commander";
import { createCommandLine } from "./command-line.ts";

const USAGE_EXIT_CODE = 2;

try {
  await createCommandLine().parseAsync();
} catch (error) {
  if (!(error instanceof CommanderError)) throw error;
  process.exitCode = error.exitCode === 0 ? 0 : USAGE_EXIT_CODE;
}
