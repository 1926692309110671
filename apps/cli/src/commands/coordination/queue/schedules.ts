/** The commands that list and stop the schedules of a queue. Only programs can create schedules. */
import { holdUpText, lastRunText, printable } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import type { AspenCommand } from "../../../invocation/aspen-command.ts";
import { itemTable } from "../../../output/table.ts";
import { scopedCommand, withScope, type ScopeOptions } from "../scope.ts";
import { queueOf } from "./payload.ts";
import { hintIfUnknown } from "./unknown-queue.ts";

export function queueSchedulesCommand(): AspenCommand {
  return scopedCommand("schedules")
    .summary("list the schedules of a queue")
    .description("Lists the schedules of a queue with their times, their next and last run, and why one is held up.")
    .argument("<name>", "the queue")
    .examples("aspen queue schedules reports")
    .run(async (invocation, name: string, options: ScopeOptions) => {
      const found = await withScope(invocation, options, async (scope) => {
        await hintIfUnknown(invocation, scope, name);
        return queueOf(scope, name).schedules();
      });
      const schedules = found.map((schedule) => ({ ...schedule, nextAtMs: schedule.nextAtMs ?? null }));
      await invocation.print({
        json: { schedules },
        jsonLines: schedules,
        table: (view) => {
          const table = itemTable(schedules, view, {
            ID: ({ id }) => printable(id),
            TIMES: ({ cron }) => printable(cron),
            ZONE: ({ timeZone }) => printable(timeZone),
            NEXT: ({ nextAtMs }) => (nextAtMs === null ? "-" : new Date(nextAtMs).toJSON()),
            LAST: ({ lastRun }) => lastRunText(lastRun, Date.now()),
          });
          // The reasons are below the table, because a terminal would cut them off in a column.
          const reasons = schedules.flatMap(({ id, heldUp }) =>
            heldUp === undefined ? [] : printable(`${id} is held up: ${holdUpText(heldUp, Date.now())}`),
          );
          return reasons.length === 0 ? table : [table, "", ...reasons].join("\n");
        },
        raw: () => schedules.map(({ id }) => `${id}\n`).join(""),
      });
    });
}

export function queueUnscheduleCommand(): AspenCommand {
  return scopedCommand("unschedule")
    .summary("stop a schedule")
    .description(
      "Deletes a schedule. Jobs that it has added stay, and a program that defines it at its start brings it back. It exits\n" +
        "with 3 if there is no such schedule.",
    )
    .argument("<name>", "the queue")
    .argument("<id>", 'an ID from "aspen queue schedules NAME"')
    .examples("aspen queue unschedule reports nightly")
    .run((invocation, name: string, id: string, options: ScopeOptions) =>
      withScope(invocation, options, async (scope) => {
        if (!(await queueOf(scope, name).unschedule(id))) {
          await hintIfUnknown(invocation, scope, name);
          throw new AspenError("not_found", `the queue "${name}" has no schedule "${id}"`);
        }
        await invocation.printDone({ name, id }, `stopped the schedule ${printable(id)}`);
      }),
    );
}
