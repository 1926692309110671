import { printable, UsageError } from "@aspenjs/operator/internal";
import { Option, type Command } from "commander";
import type { AspenCommand } from "../../invocation/aspen-command.ts";
import { refuseOptions } from "../../invocation/unused-options.ts";
import { splitAtCommand } from "./command-line.ts";
import { HOLDING_NOTES, runHolding, timeoutOption, type Holding, type HoldingOptions } from "./holding.ts";
import { printLines } from "./line-report.ts";
import { labelOption, scopedCommand, ttlOption, withScope, type ScopeOptions } from "./scope.ts";

interface LockOptions extends ScopeOptions, HoldingOptions {
  readonly shared?: boolean;
  readonly wait: boolean;
  readonly list?: boolean;
}

export function lockCommand(): AspenCommand {
  return scopedCommand("lock")
    .summary("run a command while holding a lock")
    .description(
      "Waits for a lock, runs the command, and releases the lock. The command gets the fencing token in ASPEN_LOCK_TOKEN and\n" +
        "the name in ASPEN_LOCK_NAME. Without a command, it prints the token and holds the lock until Ctrl-C.",
    )
    .usage("[options] <name> [-- command...]")
    .argument("[name]", 'the lock; "ls" without a command is the same as --list')
    .argument("[command...]", "the command and its arguments, after --")
    .option("--shared", "hold the lock together with other shared holders")
    .addOption(new Option("--no-wait", "exit with 75 if the lock is busy").conflicts("timeout"))
    .addOption(timeoutOption("exit with 75 if the lock is still busy after this time"))
    .addOption(ttlOption())
    .addOption(labelOption())
    .option("--list", "list the holders and waiters of all locks and semaphores, or of the named one")
    .notes(HOLDING_NOTES)
    .examples(["aspen lock backup --timeout 1m -- printenv ASPEN_LOCK_TOKEN", "one at a time"], "aspen lock --list")
    .run((invocation, _name: unknown, _words: unknown, options: LockOptions, command: Command) => {
      const { names, words } = splitAtCommand(command, 1);
      const [name] = names;
      if (options.list === true && words !== undefined) throw new UsageError("specify either --list or a command");
      if (options.list === true) refuseOptions(command, ["shared", "wait", "timeout", "ttl", "label"], "with --list");
      if (options.list === true) return printLines(invocation, options, "locks", name);
      if (name === undefined) throw new UsageError("specify the name of the lock, or --list");
      if (words === undefined && (name === "ls" || name === "list")) {
        return printLines(invocation, options, "locks", undefined);
      }
      const mode = options.shared === true ? "shared" : "exclusive";
      return withScope(invocation, options, ({ coordination }) => {
        const holding: Holding = {
          what: `the lock "${name}"`,
          words,
          acquire: (signal) => coordination[options.wait ? "lock" : "tryLock"](name, { mode, signal }),
          holderLabel: async (signal) => (await coordination.inspectLock(name, { signal })).holders[0]?.label,
          variables: ({ token }) => ({ ASPEN_LOCK_NAME: name, ASPEN_LOCK_TOKEN: String(token) }),
          report: ({ token }) => ({
            json: { name, mode, token },
            table: () => `holding the lock "${printable(name)}" with token ${token}`,
            raw: () => `${token}\n`,
          }),
        };
        return runHolding(invocation, holding, options);
      });
    });
}
