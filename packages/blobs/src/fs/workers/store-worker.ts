/** The entry point of a blob store's worker threads. It responds to each task with one outcome, in order. */
import { parentPort } from "node:worker_threads";
import { assert, isError } from "@aspenjs/runtime/internal";
import { systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { Blake3 } from "../../blake3/blake3.ts";
import { checkpointDatabase } from "../../sqlite/checkpoint.ts";
import { hashFileSpan, type TaskOutcome, type ThreadTask } from "./thread-task.ts";

assert(parentPort !== null, "the worker of a store runs in a worker thread");
const port = parentPort;
const blake3 = new Blake3();

port.on("message", (task: ThreadTask) => port.postMessage(outcomeOf(task)));

function outcomeOf(task: ThreadTask): TaskOutcome {
  try {
    if (task.kind === "hash") return { kind: "done", span: hashFileSpan(blake3, task) };
    checkpointDatabase(task.path);
    return { kind: "done", span: undefined };
  } catch (error) {
    return { kind: "failed", code: systemErrorCode(error), message: isError(error) ? error.message : "" };
  }
}
