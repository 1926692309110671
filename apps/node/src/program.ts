import { AspenError } from "@aspenjs/runtime";
import { runRelay } from "./run-relay.ts";
import { realpathSync } from "node:fs";
import { isAbsolute } from "node:path";
import { styleText } from "node:util";
import { findChangedArgument, findChangedVariable, workingDirectoryProblem } from "@aspenjs/runtime/internal/fs";
import { printableTable, safeJson } from "@aspenjs/operator/internal";
import { ownVersion, readCommandLine, type NodeCommand, type PrintFormat } from "./command-line.ts";
import { compact } from "./compact.ts";
import { readConfigFile } from "./configuration/config-file.ts";
import { mergeSettings, type Configuration } from "./configuration/configuration.ts";
import { FILE_VARIABLE, misspelledVariables, readEnvironment, SETTING_VARIABLES } from "./configuration/environment.ts";
import { NO_SETTINGS } from "./configuration/parsed-settings.ts";
import { assertWritable } from "./data-access.ts";
import { errorMessage } from "./failures/error-message.ts";
import { createLevelLogger } from "./log/logger.ts";
import type { LogOutput } from "./log/log-output.ts";
import { takeOverStderr } from "./log/standard-error.ts";
import { backendsOf, backupOptionsOf, nodeOptionsOf, type NodeOptions } from "./node-options.ts";
import { configurationSchema } from "./print-config/config-schema.ts";
import { configurationRecord, formatConfiguration } from "./print-config/config-text.ts";
import { onParentExit } from "./parent-process.ts";
import { recover, undo } from "./recover.ts";
import { restore } from "./restore.ts";
import { runNode } from "./run-node.ts";
import { changedSettings, hasTerminal } from "./service/reload.ts";
import { serviceFile } from "./service/service-files.ts";
import { assertFlagsAreUsed, assertServiceHasSettings } from "./unused-settings.ts";

const EXIT_FAILED = 1;
const EXIT_USAGE = 2;

/** Runs the command line of this process, and sets its exit code. */
export async function runProgram(): Promise<void> {
  const errors = takeOverStderr();
  errors.hideSecretsOf([...process.argv, ...SETTING_VARIABLES.map((name) => process.env[name] ?? "")]);
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    // The reader of the pipe has closed it, as in `aspen-node --print-config | head`. That is not a failure.
    if (error.code === "EPIPE") process.exit();
    errors.write(`aspen-node: cannot write to standard output: ${error.message}\n`);
    process.exit(EXIT_FAILED);
  });
  try {
    const task = await readTask(errors);
    if (task === undefined) return;
    process.exitCode = await perform(task, errors);
  } catch (error) {
    if (isUsageMessage(error)) {
      process.exitCode = error.exitCode === 0 ? 0 : EXIT_USAGE;
      return;
    }
    errors.write(errorMessage(error));
    process.exitCode = AspenError.isCode(error, "invalid_request") ? EXIT_USAGE : EXIT_FAILED;
  }
  // The process exits explicitly, so that buffered output without a reader cannot keep it running.
  process.exit();
}

/** Whether the error comes from commander, which has then already printed its message or the help. */
function isUsageMessage(error: unknown): error is Error & { readonly exitCode: unknown } {
  return (
    error instanceof Error && "exitCode" in error && "code" in error && String(error.code).startsWith("commander.")
  );
}

interface Task {
  readonly command: NodeCommand;
  readonly options: NodeOptions;
  readonly configuration: Configuration;
  /**
   * Reads the configuration again from the environment, the file and the flags.
   * @throws AspenError `invalid_request`
   */
  readonly reread: () => Promise<Configuration>;
}

/**
 * Reads the command line and the configuration. If the user only asks for a text, it prints that and returns
 * `undefined`.
 */
async function readTask(errors: LogOutput): Promise<Task | undefined> {
  const changed = findChangedArgument(process.argv);
  if (changed !== undefined) throw new AspenError("invalid_request", `the argument "${changed}" is not valid UTF-8`);
  const variable = findChangedVariable(SETTING_VARIABLES, process.env);
  if (variable !== undefined) throw new AspenError("invalid_request", `the variable ${variable} is not valid UTF-8`);
  const commandLine = readCommandLine(process.argv);
  if (commandLine.print === "schema") {
    printJson(configurationSchema());
    return undefined;
  }
  const configFile = commandLine.configFile ?? process.env[FILE_VARIABLE];
  const reread = async (): Promise<Configuration> =>
    mergeSettings([
      readEnvironment(process.env),
      configFile === undefined
        ? NO_SETTINGS
        : await readConfigFile(configFile, commandLine.configFile === undefined ? FILE_VARIABLE : "--config"),
      commandLine.settings,
    ]);
  if (commandLine.supervisor !== undefined) {
    assertServiceHasSettings(commandLine.supervisor, commandLine, process.env);
    const script = realpathSync(process.argv[1] ?? "");
    // The systemd unit takes its backup settings only from flags, because the configuration file may not exist yet.
    const backups =
      commandLine.supervisor === "systemd" ? backupOptionsOf(mergeSettings([commandLine.settings])) : undefined;
    process.stdout.write(
      serviceFile(commandLine.supervisor, { node: process.execPath, script, version: ownVersion() }, backups),
    );
    return undefined;
  }
  assertFlagsAreUsed(commandLine);
  const configuration = await reread();
  errors.hideSecretsOf(Object.values(configuration.values).map(String));
  const options = nodeOptionsOf(configuration, await backendsOf(configuration));
  if (commandLine.print === undefined) {
    const problem = isAbsolute(options.dataDirectory) ? undefined : workingDirectoryProblem();
    if (problem !== undefined) throw new AspenError("invalid_request", problem);
    return { command: commandLine.command, options, configuration, reread };
  }
  for (const warning of misspelledVariables(process.env)) errors.write(`aspen-node: ${warning}\n`);
  printConfiguration(configuration, commandLine.print);
  return undefined;
}

function printConfiguration(configuration: Configuration, format: PrintFormat): void {
  if (format === "json") return printJson(configurationRecord(configuration));
  process.stdout.write(printableTable(formatConfiguration(configuration, (text) => styleText("dim", text))));
}

function printJson(value: object): void {
  process.stdout.write(`${safeJson(value, 2)}\n`);
}

async function run({ options, configuration, reread }: Task, errors: LogOutput): Promise<number> {
  let present = configuration;
  const logger = createLevelLogger(errors, () => present.values.logLevel);
  const reload = async (): Promise<void> => {
    try {
      const next = await reread();
      const changed = changedSettings(present, next);
      logger.log("info", "settings were read again", { ...changed });
      // Only the log level is applied. All other settings keep the values with which the node started.
      present = { ...present, values: { ...present.values, logLevel: next.values.logLevel } };
    } catch (error) {
      logger.log("error", "the settings stay as they were", { reason: errorMessage(error).trim() });
    }
  };
  for (const warning of misspelledVariables(process.env)) logger.log("warn", warning);
  const stopping = new AbortController();
  const isService = !hasTerminal();
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(signal, () => {
      if (signal === "SIGHUP" && isService) return void reload();
      if (stopping.signal.aborted) {
        // A second SIGHUP is ignored, because the kernel and the shell each send one when a terminal is closed.
        if (signal === "SIGHUP") return;
        // A second signal ends the process at once. That is safe, because committed writes are durable.
        process.exit(EXIT_FAILED);
      }
      logger.log("info", "stopping", { signal });
      stopping.abort();
    });
  }
  if (options.exitsWithParent) {
    onParentExit((reason) => {
      logger.log("info", "stopping", { reason });
      stopping.abort();
    });
  }
  const exit = await runNode(options, logger, stopping.signal);
  return exit === "failed" ? EXIT_FAILED : 0;
}

/** Runs the chosen command, and returns the exit code of the process. */
async function perform(task: Task, errors: LogOutput): Promise<number> {
  const { command, options } = task;
  if (command.kind === "run") return run(task, errors);
  const logger = createLevelLogger(errors, () => options.logLevel);
  if (command.kind === "relay") return runRelay(command, logger).then(() => 0);
  const write = (line: string): void => void process.stdout.write(`${line}\n`);
  const offline = { options, logger, write };
  await assertWritable(options.dataDirectory);
  if (command.kind === "compact") await compact(offline);
  else if (command.kind === "restore") await restore(offline, command);
  else if (command.kind === "undoRecovery") await undo(offline);
  else return (await recover(offline, command.isConfirmed)) ? 0 : EXIT_FAILED;
  return 0;
}
