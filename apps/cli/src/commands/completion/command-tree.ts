import type { Command, Option } from "commander";
import { KV_COMMANDS } from "../../invocation/command-words.ts";

/** A command in the tree of commands, with the subcommands and options that a shell can complete after it. */
export interface CommandPlace {
  /**
   * Each way to type the command, with a space before every word, as in ` kv get`. The program itself has the empty
   * path.
   */
  readonly paths: readonly string[];
  readonly commands: readonly Suggestion[];
  readonly options: readonly SuggestedOption[];
}

export interface Suggestion {
  readonly name: string;
  readonly summary: string;
}

export interface SuggestedOption {
  readonly flags: readonly string[];
  readonly summary: string;
  readonly takesValue: boolean;
  /** The values that the option accepts. The list is empty if the value is free text or a file. */
  readonly choices: readonly string[];
}

const HELP: SuggestedOption = { flags: ["--help"], summary: "print the help", takesValue: false, choices: [] };

export function commandPlaces(program: Command): readonly CommandPlace[] {
  const globalOptions = program.options.map(suggestedOption);
  const visit = (command: Command, paths: readonly string[]): readonly CommandPlace[] => [
    {
      paths,
      commands: command.commands.map((child) => ({ name: child.name(), summary: child.summary() })),
      options: [...(command === program ? [] : command.options.map(suggestedOption)), ...globalOptions, HELP],
    },
    ...command.commands.flatMap((child) => visit(child, childPaths(paths, child))),
  ];
  return visit(program, [""]);
}

/** Returns each way to type a subcommand. Those of `kv` can also be typed without `kv`, as in `aspen get`. */
function childPaths(paths: readonly string[], child: Command): readonly string[] {
  const names = [child.name(), ...child.aliases()];
  const isShort = paths[0] === " kv";
  return names.flatMap((name) => [
    ...paths.map((path) => `${path} ${name}`),
    ...(isShort && KV_COMMANDS.has(name) ? [` ${name}`] : []),
  ]);
}

function suggestedOption({ short, long, description, argChoices, required, optional }: Option): SuggestedOption {
  return {
    flags: [long, short].filter((flag) => flag !== undefined && flag !== null),
    summary: description,
    takesValue: required || optional,
    choices: argChoices ?? [],
  };
}
