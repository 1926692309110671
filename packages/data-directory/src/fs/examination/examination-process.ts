/**
 * The program of a process that examines one data directory: it gets a task, and sends progress and then the result.
 * The examination has its own process because long SQLite statements can only be interrupted by ending the process. It
 * only reads, so it can be killed at any time.
 */
import { AspenError } from "@aspenjs/runtime";
import { assert, isError } from "@aspenjs/runtime/internal";
import { examine, type DirectoryExamination, type ExaminationProgress, type ExaminationTask } from "./examination.ts";

export type ExaminationMessage =
  | { readonly kind: "progress"; readonly progress: ExaminationProgress }
  | { readonly kind: "done"; readonly examination: DirectoryExamination }
  /** The examination itself failed, because of a bug or an unexpected fault. */
  | { readonly kind: "failed"; readonly reason: string };

assert(process.send !== undefined, "the process was started with an IPC channel");
const send = process.send.bind(process);

async function run(task: ExaminationTask): Promise<ExaminationMessage> {
  try {
    const report = (progress: ExaminationProgress): void => {
      send({ kind: "progress", progress } satisfies ExaminationMessage);
    };
    return { kind: "done", examination: await examine(task, report) };
  } catch (error) {
    if (error instanceof AspenError) return { kind: "failed", reason: error.message };
    return { kind: "failed", reason: isError(error) ? (error.stack ?? error.message) : String(error) };
  }
}

process.once("message", (task: ExaminationTask) => {
  void run(task).then((message) => send(message, () => process.disconnect?.()));
});
// Ctrl-C on a terminal reaches this process too, but its parent decides when it ends.
process.on("SIGINT", () => {});
