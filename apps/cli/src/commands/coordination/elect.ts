import type { Leader } from "@aspenjs/coordination";
import { parseJson, printable, UsageError } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import { Option, type Command } from "commander";
import type { ExitCode } from "../../exit-code.ts";
import type { AspenCommand } from "../../invocation/aspen-command.ts";
import { refuseOptions } from "../../invocation/unused-options.ts";
import type { Invocation } from "../../invocation/invocation.ts";
import type { JsonValue, Report } from "../../output/report.ts";
import { runUntilInterrupted } from "../../terminal/interruption.ts";
import { splitAtCommand, type Words } from "./command-line.ts";
import { HOLDING_NOTES, runHolding, timeoutOption, type Holding, type HoldingOptions } from "./holding.ts";
import { shellText, toJsonText } from "./json-text.ts";
import { printLines } from "./line-report.ts";
import { labelOption, scopedCommand, ttlOption, withScope, type ScopeOptions } from "./scope.ts";

interface ElectOptions extends ScopeOptions, HoldingOptions {
  readonly text?: boolean;
  readonly leader?: boolean;
  readonly listen?: boolean;
  readonly list?: boolean;
}

export function electCommand(): AspenCommand {
  return scopedCommand("elect")
    .summary("become the leader of an election, or show the leader")
    .description(
      "Waits to be the leader, runs the command, and resigns. The command gets the fencing token in ASPEN_LEADER_TOKEN and\n" +
        "the name in ASPEN_ELECTION_NAME. Without a command, it prints a line when it is elected, and leads until Ctrl-C.",
    )
    .usage("[options] <name> [value] [-- command...]")
    .argument("[name]", "the election")
    .argument("[value]", "what others see of the leader, such as its address: JSON or text (default: the label)")
    .argument("[command...]", "the command and its arguments, after --")
    .option("--text", "the value is a string, even if it looks like JSON")
    .addOption(timeoutOption("exit with 75 if another candidate still leads after this time"))
    .addOption(ttlOption())
    .addOption(labelOption())
    .addOption(new Option("--leader", "print the leader; exit with 3 if there is none").conflicts(["listen", "list"]))
    .addOption(new Option("-l, --listen", "print the leader and each change, until Ctrl-C").conflicts("list"))
    .option("--list", "list the candidates of all elections, or of the named one")
    .notes(HOLDING_NOTES)
    .examples(["aspen elect billing host-a -- printenv ASPEN_LEADER_TOKEN", "runs as the leader"])
    .run((invocation, _name: unknown, _value: unknown, _words: unknown, options: ElectOptions, command: Command) => {
      const { names, words } = splitAtCommand(command, 2);
      const [name, text] = names;
      const isReading = options.list ?? options.leader ?? options.listen ?? false;
      if (isReading && (text !== undefined || words !== undefined)) {
        throw new UsageError("--leader, --listen and --list take no value and no command");
      }
      if (isReading) refuseOptions(command, ["text", "timeout", "ttl", "label"], "with --leader, --listen or --list");
      if (options.list === true) return printLines(invocation, options, "elections", name);
      if (name === undefined) throw new UsageError("specify the name of the election, or --list");
      return isReading ? showLeader(invocation, name, options) : campaign(invocation, name, text, words, options);
    });
}

function campaign(
  invocation: Invocation,
  name: string,
  text: string | undefined,
  words: Words | undefined,
  options: ElectOptions,
): Promise<ExitCode> {
  const given = text === undefined ? undefined : parseJson(toJsonText(text, options.text === true, "the value"));
  return withScope(invocation, options, ({ coordination, label }) => {
    const election = coordination.election(name);
    const value = given === undefined ? label : given;
    const holding: Holding = {
      what: `the leadership of "${name}"`,
      words,
      acquire: (signal) => election.campaign(value, { signal }),
      holderLabel: async (signal) => (await election.leader({ signal }))?.label,
      variables: ({ token }) => ({ ASPEN_ELECTION_NAME: name, ASPEN_LEADER_TOKEN: String(token) }),
      report: ({ token }) => leaderReport(name, { value, token, label }),
    };
    return runHolding(invocation, holding, options);
  });
}

function showLeader(invocation: Invocation, name: string, options: ElectOptions): Promise<void> {
  return withScope(invocation, options, async ({ coordination }) => {
    const election = coordination.election(name);
    if (options.listen === true) {
      return runUntilInterrupted(invocation.host, async (signal) => {
        try {
          for await (const leader of election.observe({ signal })) await invocation.print(leaderReport(name, leader));
        } catch (error) {
          if (!signal.aborted) throw error;
        }
      });
    }
    const leader = await election.leader();
    if (leader === undefined) throw new AspenError("not_found", `the election "${name}" has no leader`);
    return invocation.print(leaderReport(name, leader));
  });
}

function leaderReport(name: string, leader: Leader<unknown> | undefined): Report {
  const value = shellText(leader?.value);
  return {
    json: { name, leader: leader === undefined ? null : { ...leader, value: leader.value as JsonValue } },
    table: ({ style }) => {
      if (leader === undefined) return style.faint("no leader");
      const details = `leads "${name}" with token ${leader.token} (${leader.label})`;
      return `${printable(value)}  ${style.faint(printable(details))}`;
    },
    raw: () => `${value}\n`,
  };
}
