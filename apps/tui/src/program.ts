/** The command line of `aspen-tui`. */
import { readFileSync } from "node:fs";
import { fittedHelp, printable, printableLines, UsageError, warnOfReplacedFlags } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { findChangedArgument } from "@aspenjs/runtime/internal/fs";
import { Command, CommanderError, Option } from "commander";
import { secretsIn, withoutSecrets, withoutToken } from "@aspenjs/runtime/internal";
import { startDashboard } from "./start-dashboard.ts";

interface ProgramOptions {
  readonly ticket?: string;
  readonly ticketFile?: string;
  readonly dataDir?: string;
  readonly ascii?: boolean;
}

const EXIT_CODE_FAILED = 1;
const EXIT_CODE_USAGE = 2;
const HELP_NOTES = `
Press ? in the dashboard for its keys. It changes nothing before you press w.

Examples:
  aspen-tui  # in the directory of "aspen up", or with a ticket`;

/** Parses the arguments, runs the dashboard until the user quits, and returns the exit code. */
export async function runProgram(userArguments: readonly string[]): Promise<number> {
  const shown = (text: string): string => withoutSecrets(withoutToken(text), secretsIn(userArguments));
  const program = new Command("aspen-tui")
    .description("The terminal dashboard of Aspen, a replicated key-value store.")
    .version(ownVersion(), "--version", "print the version")
    .addOption(new Option("--ticket <text>", "client ticket").conflicts("ticketFile"))
    .addOption(
      new Option("--data-dir <directory>", "use the node that a program has opened there").conflicts([
        "ticket",
        "ticketFile",
      ]),
    )
    .option("--ticket-file <file>", "file with a client ticket (default: ASPEN_TICKET, then .aspen/ticket)")
    .option("--ascii", "use ASCII characters only (default in a locale without UTF-8)")
    .addHelpText("after", fittedHelp(HELP_NOTES))
    .configureOutput({ outputError: (text, write) => write(printableLines(shown(text))) })
    .exitOverride()
    .allowExcessArguments(false);
  warnOfReplacedFlags(program, (message) => void process.stderr.write(`aspen-tui: warning: ${message}\n`));
  try {
    program.parse([...userArguments], { from: "user" });
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : EXIT_CODE_USAGE;
    throw error;
  }
  const { ticket, ticketFile, dataDir, ascii = false } = program.opts<ProgramOptions>();
  try {
    const changed = findChangedArgument(userArguments);
    if (changed !== undefined) throw new UsageError(`the argument "${changed}" is not valid UTF-8`);
    await startDashboard({ ticket, ticketFile, dataDir, isAscii: ascii });
    return 0;
  } catch (error) {
    const isOfSystem = error instanceof Error && "syscall" in error;
    if (!(error instanceof UsageError || error instanceof AspenError || isOfSystem)) throw error;
    process.stderr.write(`aspen-tui: ${printable(shown(error.message))}\n`);
    return error instanceof UsageError ? EXIT_CODE_USAGE : EXIT_CODE_FAILED;
  }
}

function ownVersion(): string {
  const manifest: unknown = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8"));
  const hasVersion = typeof manifest === "object" && manifest !== null && "version" in manifest;
  return hasVersion ? String(manifest.version) : "unknown";
}
