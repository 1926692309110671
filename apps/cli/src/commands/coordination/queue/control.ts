/** The commands that change a whole queue. */
import type { JobState } from "@aspenjs/coordination";
import { formatCount, printable, UsageError } from "@aspenjs/operator/internal";
import { EXIT_CODES } from "../../../exit-code.ts";
import type { AspenCommand } from "../../../invocation/aspen-command.ts";
import type { Invocation } from "../../../invocation/invocation.ts";
import { scopedCommand, withScope, type ScopeOptions } from "../scope.ts";
import { countReport } from "./change.ts";
import { stateOption, statesOf } from "./list.ts";
import { queueOf } from "./payload.ts";
import { hintIfUnknown } from "./unknown-queue.ts";

interface ClearOptions extends ScopeOptions {
  readonly state?: readonly (JobState | "all")[];
  readonly yes?: boolean;
}

export function queuePauseCommand(verb: "pause" | "resume"): AspenCommand {
  const isPaused = verb === "pause";
  return scopedCommand(verb)
    .summary(isPaused ? "start no more jobs" : "start jobs again")
    .description("While a queue is paused, no job starts. Jobs that run continue, and new ones can be added.")
    .argument("<name>", "the queue")
    .examples(`aspen queue ${verb} emails`)
    .run((invocation, name: string, options: ScopeOptions) =>
      withScope(invocation, options, async (scope) => {
        await hintIfUnknown(invocation, scope, name);
        await queueOf(scope, name)[verb]();
        await invocation.printDone({ name, isPaused }, `${verb}d ${printable(name)}`);
      }),
    );
}

export function queueClearCommand(): AspenCommand {
  return scopedCommand("clear")
    .summary("delete all jobs of some states")
    .description("Deletes all jobs of some states, after asking. Active jobs are aborted. Schedules stay.")
    .usage("<name> [options]")
    .argument("<name>", "the queue")
    .addOption(stateOption("--state <state...>", "these states instead of waiting and delayed"))
    .option("-y, --yes", "do not ask; needed without a terminal")
    .examples("aspen queue clear emails --state completed dead --yes")
    .run((invocation, name: string, options: ClearOptions) =>
      withScope(invocation, options, async (scope) => {
        await hintIfUnknown(invocation, scope, name);
        const queue = queueOf(scope, name);
        const states = statesOf(options.state ?? ["waiting", "delayed"]);
        if (options.yes !== true) {
          const counts = await Promise.all(
            states.map(
              async (state) =>
                `${formatCount(await queue.count(state))} ${state === "delayed" ? "delayed or asleep" : state}`,
            ),
          );
          if (!(await isConfirmed(invocation, `delete the jobs of "${printable(name)}" (${counts.join(", ")})`))) {
            invocation.hint("nothing was deleted");
            return EXIT_CODES.failed;
          }
        }
        const cleared = await queue.clear({ states });
        await invocation.print({ json: { cleared }, ...countReport("cleared", cleared) });
        return EXIT_CODES.ok;
      }),
    );
}

export async function isConfirmed({ host }: Invocation, action: string): Promise<boolean> {
  if (!host.terminal.input.isTty) throw new UsageError(`add --yes to ${action}`);
  const prompt = host.openPrompt();
  const answer = await prompt.read(`${action}? [y/N] `).finally(() => prompt.close());
  return answer.kind === "line" && /^y(?:es)?$/i.test(answer.text.trim());
}
