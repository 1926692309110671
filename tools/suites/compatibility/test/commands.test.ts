import { readFileSync } from "node:fs";
import { Command } from "commander";
import { afterEach, expect, test, vi } from "vitest";
import { runProgram } from "../../../../apps/cli/src/program.ts";
import { readCommandLine } from "../../../../apps/node/src/command-line.ts";
import { programFile } from "./programs.ts";

/** The changelog has a step for each of these. */
const REMOVED = ["aspen kv get: --compatible", "aspen-node compact: --upgrade"];

afterEach(() => {
  vi.restoreAllMocks();
});

const output = { write: () => Promise.resolve(), columns: 80, hasColor: false };
/** As much of one as the program needs before it parses anything. */
const host = { terminal: { output, errors: output } } as unknown as Parameters<typeof runProgram>[1];

/** The command that the program was about to parse its arguments with. */
async function commandOf(method: "parse" | "parseAsync", run: () => unknown): Promise<Command> {
  const parse = vi.spyOn(Command.prototype, method).mockImplementation(() => {
    throw new Error("captured");
  });
  await Promise.resolve()
    .then(run)
    .catch(() => {});
  return parse.mock.contexts[0] as Command;
}

function withSubcommands(command: Command, path = command.name()): [string, Command][] {
  const underEachName = (child: Command) =>
    [child.name(), ...child.aliases()].flatMap((name) => withSubcommands(child, `${path} ${name}`));
  return [[path, command], ...command.commands.flatMap(underEachName)];
}

/** What a script that was written for these words would miss; parameters may have been renamed. */
function missingFrom(command: Command, words: readonly string[]): string[] {
  const flags = command.options.flatMap(({ long, short }) => [long, short]);
  const parameters = words.filter((word) => !word.startsWith("-"));
  const now = command.registeredArguments;
  const isCallable =
    now.length >= parameters.length &&
    now.filter(({ required }) => required).length <= parameters.filter((name) => !/\?…?$/.test(name)).length;
  return [
    ...words.filter((word) => word.startsWith("-") && !flags.includes(word)),
    ...(isCallable ? [] : [`parameters ${parameters.join(" ")}`]),
  ];
}

test("every command of the last release still takes its arguments and flags", async () => {
  const recorded = readFileSync(programFile("commands.json"), "utf8");
  const released = Object.entries(JSON.parse(recorded) as Record<string, string>);
  const aspen = await commandOf("parseAsync", () => runProgram([], host));
  const aspenNode = await commandOf("parse", () => readCommandLine(["node", "aspen-node"]));
  const today = new Map([...withSubcommands(aspen), ...withSubcommands(aspenNode)]);
  const missing = released.flatMap(([path, words]) => {
    const command = today.get(path);
    if (command === undefined) return [path];
    return missingFrom(
      command,
      words.split(" ").filter((word) => word !== ""),
    ).map((word) => `${path}: ${word}`);
  });
  expect(released.length).toBeGreaterThan(30);
  expect(missing).toEqual(REMOVED);
});
