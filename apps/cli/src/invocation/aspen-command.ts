import { fittedHelp } from "@aspenjs/operator/internal";
import { assert } from "@aspenjs/runtime/internal";
import { Command } from "commander";
import { EXIT_CODES, type ExitCode } from "../exit-code.ts";
import type { Host } from "../terminal/host.ts";
import { globalOptionsOf } from "./global-options.ts";
import { Invocation } from "./invocation.ts";

/** An example for the help: a command line, or a command line and a remark about it. */
type Example = string | readonly [line: string, remark: string];

/** A command of commander, with the parts that all commands of `aspen` have. */
export class AspenCommand extends Command {
  /** Adds paragraphs to the help, below the options. The text starts with a line feed. */
  notes(text: string): this {
    return this.addHelpText("after", fittedHelp(text.trimEnd()));
  }

  examples(...examples: readonly Example[]): this {
    const width = Math.max(...examples.map((example) => (typeof example === "string" ? example : example[0]).length));
    const lines = examples.map((example) =>
      typeof example === "string" ? `  ${example}` : `  ${example[0].padEnd(width)}  # ${example[1]}`,
    );
    return this.addHelpText("after", fittedHelp(`\nExamples:\n${lines.join("\n")}`));
  }

  subcommands(...commands: readonly Command[]): this {
    for (const command of commands) this.addCommand(command);
    return this;
  }

  /**
   * Sets what the command does. After the invocation, `work` gets what commander passes to an action: the arguments, the
   * options, and the command. Work that returns no exit code has succeeded.
   */
  run<Parsed extends unknown[]>(work: (invocation: Invocation, ...parsed: Parsed) => Promise<ExitCode | void>): this {
    return this.action(async (...parsed: unknown[]) => {
      const program = programOf(this);
      program.invocation = new Invocation(program.host, globalOptionsOf(this));
      program.exitCode = (await work(program.invocation, ...(parsed as Parsed))) ?? EXIT_CODES.ok;
    });
  }
}

/** The root of all commands. It keeps the invocation and the exit code of the one that has run. */
export class Program extends AspenCommand {
  readonly host: Host;
  /** The words of the command line, including any `--`, which commander removes from its own arguments. */
  words: readonly string[] = [];
  invocation: Invocation | undefined;
  exitCode: ExitCode = EXIT_CODES.ok;

  constructor(host: Host) {
    super("aspen");
    this.host = host;
  }
}

export function programOf(command: Command): Program {
  if (command instanceof Program) return command;
  assert(command.parent !== null, "every command belongs to the program");
  return programOf(command.parent);
}
