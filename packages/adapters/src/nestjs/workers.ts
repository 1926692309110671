import { findProcessors } from "./discovery.ts";
import type { NestModules } from "./internals.ts";
import { nestLogger } from "./logger.ts";
import { ProcessorWorker } from "./processor-worker.ts";
import type { QueueRegistry } from "./queues.ts";

/** The provider that starts the processors of an application with `startWorkers: false`. */
export abstract class AspenWorkers {
  /**
   * Starts a worker for each processor. It does nothing if they have started, or if the shutdown has begun.
   * @throws AspenError `invalid_request` if a processor is wrong; then no worker runs
   */
  abstract start(): void;
}

type State =
  | { readonly kind: "waiting" }
  | { readonly kind: "running"; readonly workers: readonly ProcessorWorker[] }
  | { readonly kind: "closing"; readonly closed: Promise<unknown> };

export class ModuleWorkers implements AspenWorkers {
  readonly #modules: NestModules;
  readonly #queues: QueueRegistry;
  #state: State = { kind: "waiting" };

  constructor(modules: NestModules, queues: QueueRegistry) {
    this.#modules = modules;
    this.#queues = queues;
  }

  start(): void {
    if (this.#state.kind !== "waiting") return;
    const processors = findProcessors(this.#modules);
    const workers: ProcessorWorker[] = [];
    try {
      for (const processor of processors) {
        const { queue, options } = this.#queues.get(processor.queueName);
        workers.push(new ProcessorWorker(processor, queue, options.worker));
      }
    } catch (error) {
      // Nest calls no hook after a failed bootstrap, so the other workers would keep taking jobs.
      this.#state = { kind: "closing", closed: closeAll(workers, 0) };
      throw error;
    }
    this.#state = { kind: "running", workers };
    for (const { type, queueName } of processors) {
      nestLogger().log("info", `${type.name} takes jobs`, { queue: queueName });
    }
  }

  async close(timeoutMs: number): Promise<void> {
    if (this.#state.kind !== "closing") {
      const workers = this.#state.kind === "running" ? this.#state.workers : [];
      if (workers.length > 0) nestLogger().log("info", "the shutdown waits for any running jobs", { timeoutMs });
      this.#state = { kind: "closing", closed: closeAll(workers, timeoutMs) };
    }
    await this.#state.closed;
  }
}

function closeAll(workers: readonly ProcessorWorker[], timeoutMs: number): Promise<unknown> {
  return Promise.all(workers.map((worker) => worker.close(timeoutMs)));
}
