import { formatCount, jobFacts, printable, printableLines, processText } from "@aspenjs/operator/internal";
import { errorText } from "@aspenjs/queue/internal";
import { AspenError } from "@aspenjs/runtime";
import type { AspenCommand } from "../../../invocation/aspen-command.ts";
import { formatFields, itemTable, right } from "../../../output/table.ts";
import { scopedCommand, type ScopeOptions, withScope } from "../scope.ts";
import { infoJson, jobCell } from "./list.ts";
import { queueOf } from "./payload.ts";
import { hintIfUnknown } from "./unknown-queue.ts";

export function queueShowCommand(): AspenCommand {
  return scopedCommand("show")
    .alias("get")
    .summary("show one job")
    .description(
      "Shows a job with its state, why it does not run, its times, steps, data and result, and its last error with stack and\n" +
        "causes. With -o raw, it prints only the data. It exits with 3 if the job is unknown.",
    )
    .argument("<name>", "the queue")
    .argument("<id>", 'an ID from "aspen queue ls NAME"')
    .examples("aspen queue show emails welcome-ada")
    .run(async (invocation, name: string, id: string, options: ScopeOptions) => {
      const [info, workers] = await withScope(invocation, options, async (scope) => {
        await hintIfUnknown(invocation, scope, name);
        const queue = queueOf(scope, name);
        return Promise.all([queue.get(id), queue.workers()]);
      });
      if (info === undefined) {
        const advice = "completed and cancelled jobs are kept only with the queue option keep.completed";
        throw new AspenError("not_found", `the queue "${name}" has no job "${id}"; ${advice}`);
      }
      const { job, result, error, successor } = info;
      await invocation.print({
        json: infoJson(info),
        table: ({ style }) => {
          const facts = [...jobFacts(info, workers, Date.now(), (atMs) => new Date(atMs).toJSON())];
          facts.push(["job", jobCell(job)]);
          if (successor !== undefined) facts.push(["next job", jobCell(successor.job)]);
          if (result !== undefined) facts.push(["result", JSON.stringify(result)]);
          const fields = formatFields(
            facts.map(([label, value]) => [label, printable(value)]),
            style,
          );
          return error === undefined ? fields : `${fields}\n\n${printableLines(errorText(error))}`;
        },
        raw: () => {
          if (job === undefined) throw new AspenError("corrupt", "the data of the job is lost");
          return job;
        },
      });
    });
}

export function queueWorkersCommand(): AspenCommand {
  return scopedCommand("workers")
    .summary("list the workers of a queue")
    .description(
      "Lists the workers of a queue with their host and process ID, and what they have done since their start.",
    )
    .argument("<name>", "the queue")
    .examples("aspen queue workers emails")
    .run(async (invocation, name: string, options: ScopeOptions) => {
      const found = await withScope(invocation, options, async (scope) => {
        await hintIfUnknown(invocation, scope, name);
        return queueOf(scope, name).workers();
      });
      const workers = found.map((worker) => ({ ...worker }));
      await invocation.print({
        json: { workers },
        jsonLines: workers,
        table: (view) =>
          itemTable(workers, view, {
            PROCESS: (worker) => printable(processText(worker)),
            CONCURRENCY: right(({ concurrency }) => concurrency),
            DONE: right(({ completed }) => formatCount(completed)),
            FAILED: right(({ failed }) => formatCount(failed)),
            LABEL: ({ label }) => printable(label),
          }),
        raw: () => workers.map(({ id }) => `${id}\n`).join(""),
      });
    });
}
