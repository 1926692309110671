import { AspenCommand } from "../../../invocation/aspen-command.ts";
import { queueAddCommand } from "./add.ts";
import { queueCancelCommand, queueRemoveCommand, queueRetryCommand } from "./change.ts";
import { queueClearCommand, queuePauseCommand } from "./control.ts";
import { queueListCommand } from "./list.ts";
import { queueSchedulesCommand, queueUnscheduleCommand } from "./schedules.ts";
import { queueShowCommand, queueWorkersCommand } from "./show.ts";
import { queueWakeCommand } from "./wake.ts";
import { queueWorkCommand } from "./work.ts";

export function queueCommand(): AspenCommand {
  return new AspenCommand("queue")
    .summary("add, run and manage jobs")
    .description(
      "Manages queues of jobs. They are the queues that programs open with aspen.queue(name), so a command can run the jobs\n" +
        "of a program, and a program those of a command.",
    )
    .examples(`aspen queue add emails '{"to":"ada"}'`)
    .subcommands(
      queueAddCommand(),
      queueWorkCommand(),
      queueListCommand(),
      queueShowCommand(),
      queueWorkersCommand(),
      queueRetryCommand(),
      queueWakeCommand(),
      queueCancelCommand(),
      queueRemoveCommand(),
      queueClearCommand(),
      queuePauseCommand("pause"),
      queuePauseCommand("resume"),
      queueSchedulesCommand(),
      queueUnscheduleCommand(),
    );
}
