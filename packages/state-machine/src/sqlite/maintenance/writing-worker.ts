/**
 * The script of the thread that flushes. It loads little: every node under load has this thread.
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
// SQLite is loaded with the first database.
openEmpty().close();
port?.postMessage("started");

port?.on("message", (task: WritingTask) => {
  try {
    port.postMessage({ kind: "done", result: work.run(task) });
  } catch (error) {
    port.postMessage({ kind: "fault", fault: withoutCause(diskFaultOf(error)), origin: originOf(error) });
  }
  // SQLite has copied the values. The garbage collector would free them much later.
  if (task.kind === "write") for (const memory of buffersOf(task)) memory.transfer(0);
});
