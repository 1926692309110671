import type { Worker } from "node:worker_threads";
import type { StorageFault } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import { startThread } from "@aspenjs/runtime/internal/fs";
import type { ErrorOrigin } from "../sqlite-fault.ts";
import type { AnyMaintenanceOutcome, Maintenance, MaintenanceOutcome, MaintenanceTask } from "./maintenance.ts";
import { buffersOf } from "./writing-work.ts";
import { script as maintenanceWorker } from "./maintenance-worker.script.ts";
import { script as writingWorker } from "./writing-worker.script.ts";

const SCRIPTS = { "maintenance-worker": maintenanceWorker, "writing-worker": writingWorker };
type Script = keyof typeof SCRIPTS;

/**
 * The heap limits of the worker threads. Without them, V8 lets the garbage of received batches grow to more than 100
 * MiB, and the thread is no faster for it. The maintenance worker gets more, because it holds the rows of one part of a
 * backup. The limit on the old generation is there because V8 collects it earlier when it is below 2 GiB.
 */
const HEAP_LIMITS = {
  "writing-worker": { maxYoungGenerationSizeMb: 3, maxOldGenerationSizeMb: 1_536 },
  "maintenance-worker": { maxYoungGenerationSizeMb: 12 },
} as const;

type Settle = (outcome: AnyMaintenanceOutcome) => void;

/**
 * Runs maintenance on a worker thread, started with the first task. An idle thread does not keep the process alive.
 */
export class MaintenanceThread implements Maintenance {
  readonly #script: Script;
  #worker: Worker | undefined;
  #waiting: Settle[] = [];

  constructor(script: Script) {
    this.#script = script;
  }

  run<Kind extends MaintenanceTask["kind"]>(
    task: Extract<MaintenanceTask, { kind: Kind }>,
  ): Promise<MaintenanceOutcome<Kind>> {
    const worker = this.#started();
    return new Promise((resolve) => {
      // The thread answers in order, so this outcome belongs to this task.
      this.#waiting.push((outcome) => resolve(outcome as MaintenanceOutcome<Kind>));
      worker.ref();
      worker.postMessage(task, movedBuffersOf(task));
    });
  }

  async close(): Promise<void> {
    const worker = this.#worker;
    this.#worker = undefined;
    await worker?.terminate();
    this.#fail({ code: "closed", message: "the maintenance thread was closed" });
  }

  #started(): Worker {
    if (this.#worker !== undefined) return this.#worker;
    const worker = startThread(SCRIPTS[this.#script], {
      name: `aspen-state-${this.#script}`,
      resourceLimits: HEAP_LIMITS[this.#script],
    });
    worker.unref();
    let hasStarted = false;
    worker.on("message", (outcome: AnyMaintenanceOutcome | "started") => {
      hasStarted = true;
      if (outcome === "started") return;
      const settle = this.#waiting.shift();
      assert(settle !== undefined, "every outcome belongs to a task");
      if (this.#waiting.length === 0) worker.unref();
      settle(outcome);
    });
    worker.on("error", (cause) => {
      if (hasStarted) return this.#end(worker, "the maintenance thread failed", cause);
      // Any error before the start counts as a shortage, because Node.js may report a module as missing when it has no
      // free file descriptor.
      const code = "ERR_WORKER_INIT_FAILED";
      this.#end(worker, `${code}: the maintenance thread cannot start: ${String(cause)}`, cause, { code });
    });
    worker.on("exit", () => this.#end(worker, "the maintenance thread ended", undefined));
    this.#worker = worker;
    return worker;
  }

  #end(worker: Worker, message: string, cause: unknown, origin?: ErrorOrigin): void {
    if (this.#worker !== worker) return;
    this.#worker = undefined;
    this.#fail({ code: "io_failed", message, cause }, origin);
  }

  #fail(fault: StorageFault, origin?: ErrorOrigin): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const settle of waiting) settle({ kind: "fault", fault, origin });
  }
}

function movedBuffersOf(task: MaintenanceTask): ArrayBuffer[] {
  if (task.kind === "insert") return [task.entries.numbers.buffer, task.entries.values.buffer];
  return task.kind === "write" ? buffersOf(task) : [];
}
