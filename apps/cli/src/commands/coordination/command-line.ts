import { UsageError } from "@aspenjs/operator/internal";
import type { Command } from "commander";
import { programOf } from "../../invocation/aspen-command.ts";
import { assertProcessGroups } from "../../terminal/process-group.ts";

export type Words = readonly [string, ...string[]];

/**
 * Separates the arguments from the command to run, which follows `--`. Arguments that start with a dash follow a first
 * `--`, and the command then follows a second one.
 * @throws UsageError
 */
export function splitAtCommand(command: Command, countMax: number): { names: string[]; words: Words | undefined } {
  const line = programOf(command).words;
  const hasSeparator = line.includes("--");
  let behind = hasSeparator ? line.slice(line.indexOf("--") + 1) : undefined;
  let names = command.args.slice(0, command.args.length - (behind?.length ?? 0));
  if (names.length === 0 && behind !== undefined) {
    // Only names that start with a dash may follow `--`. Otherwise, if a script's variable for the name were unset, the
    // command to run would be taken for the name.
    if (behind[0]?.startsWith("-") !== true) throw new UsageError("specify a name before --");
    const second = behind.indexOf("--");
    names = second === -1 ? [...behind] : behind.slice(0, second);
    behind = second === -1 ? undefined : behind.slice(second + 1);
  }
  if (names.length > countMax) throw new UsageError(`put -- before the command to run: -- ${names[countMax]} …`);
  if (behind === undefined) return { names, words: undefined };
  const [program = "", ...rest] = behind;
  if (program === "") throw new UsageError("specify the command to run after --");
  assertProcessGroups();
  return { names, words: [program, ...rest] };
}

/** Escapes U+0000 in text for an environment variable, which cannot hold that character. */
export function variableText(text: string): string {
  return text.replaceAll("\0", String.raw`\u0000`);
}
