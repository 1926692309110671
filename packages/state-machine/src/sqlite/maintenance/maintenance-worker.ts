/** The script of the maintenance thread. It answers each task with one outcome, in order. */
import { parentPort } from "node:worker_threads";
import { assert } from "@aspenjs/runtime/internal";
import { openEmpty } from "../database/open-database.ts";
import { MaintenanceWork, type MaintenanceTask } from "./maintenance.ts";

assert(parentPort !== null, "the maintenance worker runs in a worker thread");
const port = parentPort;
const work = new MaintenanceWork();
let previous: Promise<void> = Promise.resolve();
// Opening a database loads SQLite's native module. Do that now, so that "started" means that it is loaded.
openEmpty().close();
port.postMessage("started");

port.on("message", (task: MaintenanceTask) => {
  previous = previous.then(async () => port.postMessage(await work.perform(task)));
});
