import { withoutOwnSecrets, withoutToken } from "@aspenjs/runtime/internal";
import { addRelayCommand, type RelayCommand } from "./run-relay.ts";
import { createRequire } from "node:module";
import { fittedHelp, parseDate, printableLines, UsageError, warnOfReplacedFlags } from "@aspenjs/operator/internal";
import { Command, InvalidArgumentError, Option } from "commander";
import { FILE_VARIABLE } from "./configuration/environment.ts";
import { checkSetting, combineSettings, type ParsedSettings } from "./configuration/parsed-settings.ts";
import type { RestoreRequest } from "./restore.ts";
import { addServiceCommand, type Supervisor } from "./service/service-files.ts";
import { flagOf, negatedFlagOf, PUBLIC_SETTING_NAMES, variableOf } from "./settings/setting-name.ts";
import { defaultText, helpText, valueOfText } from "./settings/setting-value.ts";
import { SECTIONS, type Setting } from "./settings/setting.ts";
import { SETTING_NAMES, settingOf, type SettingName } from "./settings/settings.ts";

export type PrintFormat = "toml" | "json";

export type NodeCommand =
  | { readonly kind: "run" }
  | RelayCommand
  /** Returns the free space in a stopped node's files to the file system, and exits. */
  | { readonly kind: "compact" }
  /** Creates the first node of a new cluster from a backup, and exits. */
  | ({ readonly kind: "restore" } & RestoreRequest)
  /** Turns a node whose cluster has lost its majority into the first node of a new cluster, and exits. */
  | { readonly kind: "recover"; readonly isConfirmed: boolean }
  /** Makes a recovered node a member of its old cluster again, and exits. */
  | { readonly kind: "undoRecovery" };

export interface CommandLine {
  readonly command: NodeCommand;
  readonly settings: ParsedSettings;
  readonly configFile: string | undefined;
  /** What to print instead of starting the node. */
  readonly print: PrintFormat | "schema" | undefined;
  /** The supervisor whose service file to print instead of starting the node. */
  readonly supervisor: Supervisor | undefined;
}

interface RestoreFlags {
  readonly at?: number;
  readonly drill?: boolean;
  readonly pauseQueues?: boolean;
}

/** The options that are not settings. */
interface OtherOptions {
  readonly config?: string;
  readonly printConfig?: PrintFormat | true;
  readonly printConfigSchema?: true;
}

/**
 * Defines the command line with all its subcommands. While parsing, it reports the chosen subcommand through the
 * callbacks.
 */
export function defineProgram(
  choose: (command: NodeCommand) => void,
  chooseSupervisor: (supervisor: Supervisor) => void,
): Command {
  const program = createProgram();
  program.action(() => {});
  // The subcommands define no settings of their own, because commander also accepts the program's options after a
  // subcommand.
  program
    .command("compact")
    .description("give free space in the data directory of a stopped node back to the file system")
    .usage("--data-dir <path>")
    .addHelpText("after", fittedHelp(COMPACT_NOTES))
    .action(() => choose({ kind: "compact" }));
  program
    .command("restore")
    .description("make the first node of a new cluster from a backup")
    .argument(
      "<source>",
      "a file, - for standard input, a directory or s3://BUCKET/FOLDER for its latest state, or DESTINATION/NAME",
    )
    .option("--at <time>", "restore the state at this time, such as 2030-01-31T09:00:00Z", parseTime)
    .option("--drill", "make a trial copy, which never writes to the original's backups")
    .option("--pause-queues", "make a drill that starts with every queue paused")
    .usage("<source> --data-dir <path> [options]")
    .addHelpText("after", fittedHelp(RESTORE_NOTES))
    .action((source: string, { at, drill = false, pauseQueues = false }: RestoreFlags) => {
      choose({ kind: "restore", source, atMs: at, isDrill: drill || pauseQueues, pausesQueues: pauseQueues });
    });
  program
    .command("recover")
    .description(
      "make a stopped node the first of a new cluster, when a majority is lost for good or the only node is damaged",
    )
    .requiredOption("--new-cluster", "confirms that the node leaves its cluster")
    .option("--yes", "do not ask")
    .usage("--new-cluster --data-dir <path> [--yes]")
    .addHelpText("after", fittedHelp(RECOVER_NOTES))
    .action(({ yes = false }: { readonly yes?: boolean }) => {
      choose({ kind: "recover", isConfirmed: yes });
    });
  program
    .command("undo-recovery")
    .description("put back the identity, log and state that a stopped node had before its recovery")
    .usage("--data-dir <path>")
    .addHelpText("after", fittedHelp(UNDO_RECOVERY_NOTES))
    .action(() => {
      choose({ kind: "undoRecovery" });
    });
  addRelayCommand(program, choose);
  addServiceCommand(program, chooseSupervisor);
  return program;
}

/** Parses the arguments of the process. @throws CommanderError for unknown options, and after `--help` */
export function readCommandLine(argv: readonly string[]): CommandLine {
  let command: NodeCommand = { kind: "run" };
  let chosen: Supervisor | undefined;
  const program = defineProgram(
    (named) => void (command = named),
    (supervisor) => void (chosen = supervisor),
  );
  warnOfReplacedFlags(program, (message) => void process.stderr.write(`aspen-node: warning: ${message}\n`));
  program.parse(argv);
  const options = program.opts<Readonly<Record<string, unknown>>>();
  const { config, printConfig, printConfigSchema } = program.opts<OtherOptions>();
  const names = PUBLIC_SETTING_NAMES.filter((name) => options[name] !== undefined);
  return {
    command,
    settings: combineSettings(names.map((name) => readOption(name, options[name]))),
    configFile: config,
    supervisor: chosen,
    print: printConfigSchema === true ? "schema" : printConfig === true ? "toml" : printConfig,
  };
}

function readOption(name: SettingName, given: unknown): ParsedSettings {
  const option = name === "iroh" && Array.isArray(given) ? given.join(",") : given;
  const value = typeof option === "string" ? valueOfText(settingOf(name), option) : option;
  const flag = option === false ? negatedFlagOf(name) : flagOf(name);
  return checkSetting(name, value, String(option), { kind: "flag", flag });
}

function createProgram(): Command {
  const program = new Command("aspen-node")
    .description("Runs one node of an Aspen cluster.")
    .addHelpOption(new Option("-h, --help", "print this help").helpGroup("Configuration:"))
    .optionsGroup("Configuration:")
    .version(ownVersion(), "--version", "print the release")
    .option("--config <file>", `configuration file in TOML (default: ${FILE_VARIABLE}, or none)`)
    .option("--print-config [format]", "print all settings and their origins, as toml or json", parseFormat)
    .option("--print-config-schema", "print the JSON Schema of the configuration file, for editors")
    .addHelpText("after", fittedHelp(helpNotes()))
    .showHelpAfterError("Run aspen-node --help for a list of options.")
    .configureOutput({ outputError: (text, write) => write(printableLines(withoutOwnSecrets(withoutToken(text)))) })
    .exitOverride();
  for (const name of PUBLIC_SETTING_NAMES) {
    const setting = settingOf(name);
    const heading = setting.section === "top" ? "" : `, under [${setting.section}] in the configuration file`;
    const description = `${helpText(setting)} (default: ${defaultText(setting)})`;
    const flag = new Option(`${flagOf(name)}${placeholderOf(setting)}`, description);
    // `iroh` is a list in one text, so commander does not collect its values as it does for the other lists.
    if (name === "iroh") flag.argParser((text, earlier?: readonly string[]) => [...(earlier ?? []), text]);
    program.addOption(flag.helpGroup(`${SECTIONS[setting.section]}${heading}:`));
    if (setting.kind === "switch") program.addOption(new Option(negatedFlagOf(name)).hideHelp());
  }
  return program;
}

export function ownVersion(): string {
  const { version } = createRequire(import.meta.url)("../package.json") as { readonly version: string };
  return version;
}

function parseFormat(text: string): PrintFormat {
  if (text === "toml" || text === "json") return text;
  throw new InvalidArgumentError("Use toml or json.");
}

function parseTime(text: string): number {
  try {
    return parseDate(text);
  } catch (error) {
    throw error instanceof UsageError ? new InvalidArgumentError(`${error.message}.`) : error;
  }
}

const PLACEHOLDERS = {
  choice: "word",
  addresses: "multiaddr...",
  names: "name...",
  origins: "origin...",
  word: "text",
  path: "path",
};

function placeholderOf(setting: Setting): string {
  if (setting.kind === "switch" || setting.kind === "secret") return "";
  return ` <${setting.kind === "number" ? setting.unit : PLACEHOLDERS[setting.kind]}>`;
}

const COMPACT_NOTES = `
The settings come from the same sources as those of the node. The command needs free space for a copy of the stored data.
It can be interrupted at any time.

Examples:
  aspen-node compact --data-dir /var/lib/aspen`;

const RESTORE_NOTES = `
The data directory must be empty or missing. The cluster has a new id and, unless one is given, a new secret: nodes and
tickets of the old cluster do not fit. Start the node afterwards as usual, and let the others join it.
Writes since the backup are lost, so move the old data directories aside instead of deleting them.
From a destination, the command restores the latest full backup and the changes after it. If that backup is damaged, it
takes the one before. It stops before a file of changes that is missing or damaged, and warns of both.
DESTINATION/NAME.backup restores only that backup, and DESTINATION/NAME.changes ends with that file of changes.
The command writes nothing to the destination.

Examples:
  aspen-node restore aspen.backup --data-dir /var/lib/aspen-new`;

const RECOVER_NOTES = `
Check first whether the other voters can be started again: a cluster works as soon as a majority of them runs, and loses
nothing. The command prints what the node has and what may be lost, and then asks. The old log and state stay in a folder of
the data directory, and undo-recovery puts them back. Choose the node with the highest "last" entry in "aspen doctor".
Of damaged files it saves all that is readable, and lists what is lost.

Examples:
  aspen-node recover --new-cluster --data-dir /var/lib/aspen`;

const UNDO_RECOVERY_NOTES = `
Keys that were written since the recovery are lost to the old cluster. The log and state that have them stay in a folder of
the data directory.

Examples:
  aspen-node undo-recovery --data-dir /var/lib/aspen`;

function helpNotes(): string {
  const secrets = SETTING_NAMES.filter((name) => settingOf(name).kind === "secret").map((name) => {
    return `\n  ${variableOf(name)}  ${settingOf(name).help}`;
  });
  return `
A setting has the same name everywhere: --data-dir is ASPEN_DATA_DIR in the environment, and data-dir in the configuration
file. The command line overrides the file, and the file overrides the environment. --no-promote-learners switches off
what the file has switched on.

Only in the environment:${secrets.join("")}

Examples:
  aspen-node --data-dir 1 --secret-file cluster.secret --listen 127.0.0.1:7600  # until Ctrl-C
  aspen-node --print-config > aspen-node.toml                                   # all settings, for --config`;
}
