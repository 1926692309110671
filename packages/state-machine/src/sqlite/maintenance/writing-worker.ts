/**
 * The script of the worker thread that flushes. It imports little, because every node under load pays for this thread.
 */
import { parentPort } from "node:worker_threads";
import { expectDetachedBuffers } from "@aspenjs/runtime/internal";
import { openEmpty } from "../database/open-database.ts";
import { diskFaultOf, originOf, withoutCause } from "../sqlite-fault.ts";
import { yieldToEventLoop } from "./thread-priority.ts";
import { buffersOf, WritingWork, type WritingTask } from "./writing-work.ts";

yieldToEventLoop();
expectDetachedBuffers();
const port = parentPort;
const work = new WritingWork();
// Opening a database loads SQLite's native module. Do that now, so that "started" means that it is loaded.
openEmpty().close();
port?.postMessage("started");

port?.on("message", (task: WritingTask) => {
  try {
    port.postMessage({ kind: "done", result: work.run(task) });
  } catch (error) {
    port.postMessage({ kind: "fault", fault: withoutCause(diskFaultOf(error)), origin: originOf(error) });
  }
  // Free the task's buffers now, since SQLite has copied the values. The garbage collector would do it much later.
  if (task.kind === "write") for (const memory of buffersOf(task)) memory.transfer(0);
});
