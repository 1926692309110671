/** The part of commander's `Command` that is needed here. */
interface FlagParser {
  readonly commands: readonly FlagParser[];
  readonly options: readonly { name(): string; attributeName(): string }[];
  on(event: string, listener: (text: unknown) => void): unknown;
  getOptionValue(name: string): unknown;
}

/**
 * Warns when a repeated flag of the command or a subcommand replaces its earlier value. This is not an error, because
 * scripts and aliases override flags in that way. The warning has no values, which may be secret.
 */
export function warnOfReplacedFlags(command: FlagParser, warn: (message: string) => void): void {
  for (const option of command.options) {
    let earlier: { readonly text: string; readonly value: unknown } | undefined;
    // Commander has added its own listener before, so the value includes this use of the flag.
    command.on(`option:${option.name()}`, (text) => {
      const value = command.getOptionValue(option.attributeName());
      if (earlier !== undefined && earlier.text !== text && !continuesList(earlier.value, value)) {
        warn(`--${option.name()} is given more than once, and only its last value is used`);
      }
      earlier = typeof text === "string" ? { text, value } : undefined;
    });
  }
  for (const child of command.commands) warnOfReplacedFlags(child, warn);
}

function continuesList(before: unknown, after: unknown): boolean {
  return Array.isArray(before) && Array.isArray(after) && before.every((item, index) => item === after[index]);
}
