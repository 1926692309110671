/** Gives a ticket or a secret to every command in every place, and looks for it in what the command says. */
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Command, type Argument, type Option } from "commander";
import { expect, onTestFinished, test } from "vitest";
import { linesRepeating, SAMPLE_SECRETS } from "@aspenjs/helpers/sample-secrets";
import { addGlobalOptions } from "../src/invocation/global-options.ts";
import { COMMANDS } from "../src/program.ts";
import { MemoryHost, textBytes } from "./memory-host.ts";

const { hex, base64, clientTicket, documentTicket } = SAMPLE_SECRETS;
const FILLERS = ["x", "1", "1s", "0".repeat(64), "/ip4/127.0.0.1/tcp/1"];
/** A command that waits, such as a watch, is interrupted this often. */
const INTERRUPT_MS = 100;

function fillerOf({ argChoices, parseArg }: Argument | Option): string {
  const isAccepted = (text: string): boolean => {
    try {
      parseArg?.(text, undefined);
      return true;
    } catch {
      return false;
    }
  };
  return argChoices?.[0] ?? FILLERS.find(isAccepted) ?? "x";
}

/** The command lines that have the word in one place, and valid words in the others where that is possible. */
function linesOf(command: Command, path: readonly string[], word: string): string[][] {
  const given = command.registeredArguments.map(fillerOf);
  const mandatory = command.options.flatMap((option) =>
    option.mandatory ? [option.long ?? "", fillerOf(option)] : [],
  );
  const required = given.filter((_, place) => command.registeredArguments[place]?.required);
  const flags = command.options.filter((option) => option.required || option.optional).map(({ long }) => long ?? "");
  const own = [
    ...given.map((_, place) => given.with(place, word)),
    [...given, word],
    [...required, `--${word}`],
    ...flags.map((flag) => [...required, flag, word]),
  ].map((words) => [...path, ...mandatory, ...words]);
  return [...own, ...command.commands.flatMap((child) => linesOf(child, [...path, child.name()], word))];
}

/** Results may show what the user has stored, so standard output counts only after a failure. */
async function leaksOf(secret: string, lines: readonly (readonly string[])[]): Promise<string[]> {
  const leaks: string[] = [];
  const root = await mkdtemp(join(tmpdir(), "aspen-secrets-"));
  onTestFinished(() => rm(root, { recursive: true }));
  for (const words of lines) {
    const workingDirectory = await mkdtemp(join(root, "run-"));
    if (words.includes("file")) await writeFile(join(workingDirectory, "file"), `${secret}\n`);
    const input = words.includes("-") || words.at(-1) === "txn" ? [textBytes(`${secret}\n`)] : [];
    const host = new MemoryHost({ workingDirectory, input });
    const interrupting = setInterval(() => host.interrupt(), INTERRUPT_MS);
    const { exitCode, output, errors } = await host.run(...words).finally(() => clearInterval(interrupting));
    const repeating = linesRepeating(secret, exitCode === 0 ? errors : errors + output);
    leaks.push(...repeating.map((line) => `aspen ${words.join(" ")}: ${line}`.replaceAll(secret, "SECRET")));
  }
  return leaks;
}

test.each(Object.entries(COMMANDS))("aspen %s repeats no ticket or secret", async (name, load) => {
  const command = await load();
  // No cluster may start.
  const end = name === "up" ? ["--nodes", "0"] : [];
  for (const secret of [hex, documentTicket]) {
    const lines = linesOf(command, [name], secret).map((words) => [...words, ...end]);
    expect(await leaksOf(secret, lines)).toEqual([]);
  }
});

test.each(Object.entries(SAMPLE_SECRETS))(
  "no global option, place of a ticket or input repeats a %s",
  async (_, secret) => {
    const program = new Command();
    addGlobalOptions(program);
    const lines = [
      ...linesOf(program, [], secret),
      ...linesOf(program, ["kv", "get", "x"], secret),
      ...[`--deadline=${secret}`, `--ticket=@${secret}`, `--ticket=env:${secret}`].map((word) => ["health", word]),
      ["doc", "join", secret, "notes.aspendoc"],
      ["help", secret],
      ["kv", "txn"],
      ["kv", "import", "file"],
      ["kv", "import", "-"],
      ["queue", "add", "x", "--file", "file"],
    ];
    expect(await leaksOf(secret, lines)).toEqual([]);
  },
);

test.each(["json", "jsonl"])("a report of a failure in %s repeats no ticket or secret", async (format) => {
  for (const secret of [base64, clientTicket]) {
    const lines = [
      ["doctor", "--data", secret],
      ["health", "--endpoint", secret],
      ["kv", "get", secret],
    ].map((words) => [...words, "-o", format]);
    expect(await leaksOf(secret, lines)).toEqual([]);
  }
});
