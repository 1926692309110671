import { readFileSync } from "node:fs";
import { findChangedArgument } from "@aspenjs/runtime/internal/fs";
import { printableLines, UsageError, warnOfReplacedFlags } from "@aspenjs/operator/internal";
import type { Command } from "commander";
import { withoutToken } from "@aspenjs/runtime/internal";
import { errorMessage } from "./error-message.ts";
import { exitCodeOf, type ExitCode } from "./exit-code.ts";
import { Program } from "./invocation/aspen-command.ts";
import { answerUnknownCommand, answerUnknownOption, commandNameOf, completeWords } from "./invocation/command-words.ts";
import { addGlobalOptions } from "./invocation/global-options.ts";
import { discreetHost } from "./terminal/discreet-host.ts";
import type { Host } from "./terminal/host.ts";

const EXIT_CODE_HELP = `
Exit codes: 0 success, 1 failure, 2 usage error, 3 not found or condition false, 4 unavailable or timeout`;

/**
 * The loaders of all top-level commands, in the order of the help. For a fast start, only the command that the command
 * line names is loaded, unless all are needed, as for the help.
 */
export const COMMANDS: Readonly<Record<string, () => Promise<Command>>> = {
  up: async () => (await import("./commands/up/up.ts")).upCommand(),
  tui: async () => (await import("./commands/tui/tui.ts")).tuiCommand(),
  kv: async () => (await import("./commands/kv/kv.ts")).kvCommand(),
  blob: async () => (await import("./commands/blob/blob.ts")).blobCommand(),
  doc: async () => (await import("./commands/doc/doc.ts")).docCommand(),
  "peer-cluster": async () => (await import("./commands/peer-cluster/peer-cluster.ts")).peerClusterCommand(),
  sql: async () => (await import("./commands/sql/sql.ts")).sqlCommand(),
  lease: async () => (await import("./commands/lease/lease.ts")).leaseCommand(),
  lock: async () => (await import("./commands/coordination/lock.ts")).lockCommand(),
  elect: async () => (await import("./commands/coordination/elect.ts")).electCommand(),
  queue: async () => (await import("./commands/coordination/queue/queue.ts")).queueCommand(),
  service: async () => (await import("./commands/coordination/service.ts")).serviceCommand(),
  log: async () => (await import("./commands/log/log.ts")).logCommand(),
  cluster: async () => (await import("./commands/cluster/cluster.ts")).clusterCommand(),
  backup: async () => (await import("./commands/backup/backup.ts")).backupCommand(),
  health: async () => (await import("./commands/health/health.ts")).healthCommand(),
  metrics: async () => (await import("./commands/metrics/metrics.ts")).metricsCommand(),
  doctor: async () => (await import("./commands/doctor/doctor.ts")).doctorCommand(),
  completion: async () => (await import("./commands/completion/completion.ts")).completionCommand(),
};

/** Runs a command line. All output has been written when this resolves. */
export async function runProgram(userArguments: readonly string[], given: Host): Promise<ExitCode> {
  const host = discreetHost(given, userArguments);
  const program = new Program(host);
  try {
    assertUnchangedArguments(userArguments);
    const words = completeWords(userArguments);
    program.words = words;
    await defineProgram(program, words);
    warnOfReplacedFlags(program, (message) => void host.terminal.errors.write(`aspen: warning: ${message}\n`));
    await program.parseAsync(words, { from: "user" });
    return program.exitCode;
  } catch (error) {
    const message = errorMessage(error, program.invocation?.ticketSource);
    if (message !== "") await host.terminal.errors.write(message);
    return exitCodeOf(error);
  }
}

/**
 * Refuses an argument that was not valid UTF-8, because Node.js has replaced its invalid bytes.
 * @throws UsageError
 */
function assertUnchangedArguments(words: readonly string[]): void {
  const changed = findChangedArgument(words);
  if (changed === undefined) return;
  throw new UsageError(
    `the argument "${changed}" is not valid UTF-8; pass binary data by standard input, as in "aspen kv put KEY < FILE"`,
  );
}

async function defineProgram(program: Program, words: readonly string[]): Promise<void> {
  program
    .description("The command line of Aspen, a replicated key-value store.")
    .version(ownVersion(), "--version", "print the release")
    .notes(EXIT_CODE_HELP)
    .examples(
      ["aspen up", "runs three nodes, with their data in .aspen"],
      ["aspen kv put greeting hello", "in another terminal"],
      "aspen kv get greeting",
      "aspen cluster status",
    );
  addGlobalOptions(program);
  const name = commandNameOf(words) ?? "";
  // `aspen completion` loads all commands, because its script has to list them.
  const load = name === "completion" ? undefined : COMMANDS[name];
  const loading = load === undefined ? Object.values(COMMANDS).map((loadOther) => loadOther()) : [load()];
  program.subcommands(...(await Promise.all(loading)));
  configureOutput(program, program.host, words);
}

/** Sends the help and the usage errors of the command and all its subcommands to the host's terminal. */
function configureOutput(command: Command, host: Host, words: readonly string[]): void {
  const { output, errors } = host.terminal;
  command
    .exitOverride()
    .configureHelp({ showGlobalOptions: true, commandDescription: descriptionOf, minWidthToWrap: 20 })
    .configureOutput({
      writeOut: (text) => void output.write(text),
      writeErr: (text) => void errors.write(text),
      outputError: (text, write) => write(printableLines(usageErrorText(text, command, words))),
      getOutHelpWidth: () => output.columns,
      getErrHelpWidth: () => errors.columns,
      getOutHasColors: () => output.hasColor,
      getErrHasColors: () => errors.hasColor,
    })
    .showHelpAfterError(`(try "${pathOf(command)} --help")`);
  for (const child of command.commands) configureOutput(child, host, words);
}

/**
 * Joins the lines of a command's description, so that the help can wrap it at the width of the terminal. Only empty and
 * indented lines keep their line breaks.
 */
function descriptionOf(command: Command): string {
  return command.description().replaceAll(/(?<!\n)\n(?=\S)/g, " ");
}

function usageErrorText(text: string, command: Command, words: readonly string[]): string {
  const message = withoutToken(text).replace(/^error: /, "aspen: invalid_request: ");
  const [, unknown = "", name = ""] = /unknown (command|option) '([^']*)'/.exec(message) ?? [];
  const group = pathOf(command).split(" ").slice(1).join(" ");
  const answer = unknown === "command" ? answerUnknownCommand(group, name, words) : answerUnknownOption(name);
  if (answer !== undefined) return `${message.split("\n")[0]}; use: ${answer}\n`;
  // An unknown short option may be meant as a value, as in `kv put name -x`. Negative numbers need no `--`.
  return message.replace(/(unknown option '-[^-'][^']*')/, "$1; put -- before arguments that start with a dash");
}

function pathOf(command: Command): string {
  return command.parent === null ? command.name() : `${pathOf(command.parent)} ${command.name()}`;
}

function ownVersion(): string {
  const manifest: unknown = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8"));
  const hasVersion = typeof manifest === "object" && manifest !== null && "version" in manifest;
  return hasVersion ? String(manifest.version) : "unknown";
}
