import { UsageError } from "@aspenjs/operator/internal";
import type { Command } from "commander";

/**
 * Refuses options that this use of the command would ignore, unless they only restate their default.
 * @param names the options as commander names them, such as `dataDir`. Global options are included
 * @param reason completes the sentence "--flag has no effect …"
 * @throws UsageError
 */
export function refuseOptions(command: Command, names: readonly string[], reason: string): void {
  for (const option of command.options) {
    const name = option.attributeName();
    if (!names.includes(name) || command.getOptionValueSource(name) !== "cli") continue;
    if (command.getOptionValue(name) !== option.defaultValue) {
      throw new UsageError(`${option.long} has no effect ${reason}`);
    }
  }
  if (command.parent !== null) refuseOptions(command.parent, names, reason);
}
