import { wrongCall } from "@aspenjs/kv/internal";
import type { JobContext, Queue, Worker, WorkOptions } from "@aspenjs/queue";
import { AspenError } from "@aspenjs/runtime";
import { createSystemClock } from "@aspenjs/runtime/system";
import type { FoundProcessor } from "./discovery.ts";
import type { JobRef } from "./injection.ts";
import { nestLogger } from "./logger.ts";
import { PROCESSOR_EXAMPLE, WorkerHost } from "./processor.ts";

type Hook = (...given: unknown[]) => unknown;

/** The worker of one processor. It passes jobs to the method `process`, and hooks to the methods that listen. */
export class ProcessorWorker {
  readonly #processor: FoundProcessor;
  readonly #worker: Worker;
  /** A worker does not wait for its hooks. The shutdown has to, because listeners use providers as jobs do. */
  readonly #runningListeners = new Set<Promise<void>>();

  constructor(processor: FoundProcessor, queue: Queue<unknown>, defaults: WorkOptions | undefined) {
    const { source, type, options } = processor;
    this.#processor = processor;
    try {
      this.#worker = queue.work(this.#handler(), this.#withListeners({ ...defaults, ...options }));
    } catch (error) {
      if (!(error instanceof AspenError) || error.code !== "invalid_request") throw error;
      throw wrongCall(`the processor ${type.name} cannot start: ${error.message}`, PROCESSOR_EXAMPLE);
    }
    if (source.kind === "singleton") this.#attach(source.instance);
  }

  /** Waits for the running jobs and their listeners, for at most `timeoutMs` in all. */
  async close(timeoutMs: number): Promise<void> {
    const timeout = Promise.withResolvers<void>();
    const cancel = createSystemClock().setTimer(timeoutMs, timeout.resolve);
    try {
      await this.#worker.close({ timeoutMs });
      await Promise.race([Promise.all(this.#runningListeners), timeout.promise]);
    } finally {
      cancel();
    }
  }

  #handler(): (job: unknown, context: JobContext) => unknown {
    const { source, type } = this.#processor;
    const method: unknown = Reflect.get(
      source.kind === "singleton" ? source.instance : (type.prototype as object),
      "process",
    );
    if (typeof method !== "function") throw new AspenError("invalid_request", "it has no method process");
    const handler = (job: unknown, context: JobContext) =>
      this.#call("process", [job, context], { id: context.id, job });
    // A worker reads a handler's parameters, and never suspends and repeats one that takes only the job. So the handler
    // has to show the parameters of the method.
    return Object.defineProperties(handler, {
      length: { value: method.length },
      toString: { value: () => String(method) },
    });
  }

  #withListeners(options: WorkOptions): WorkOptions {
    const { listeners, source } = this.#processor;
    const hooks = { ...options } as Record<string, Hook | undefined>;
    for (const { hook, method } of listeners) {
      if (hook === "onError" && source.kind === "scoped") {
        const problem =
          'it is created for each job, but an error may have no job; listen for "failed", or set the option onError';
        throw new AspenError("invalid_request", problem);
      }
      const earlier = hooks[hook];
      hooks[hook] = (...given) => {
        const running = this.#notify(method, given).finally(() => this.#runningListeners.delete(running));
        this.#runningListeners.add(running);
        return earlier?.(...given);
      };
    }
    return hooks;
  }

  async #notify(method: string | symbol, given: unknown[]): Promise<void> {
    try {
      const { id, job } = given[0] as JobRef;
      await this.#call(method, given, { id, job });
    } catch (error) {
      nestLogger().log("error", `the listener ${this.#processor.type.name}.${String(method)} has thrown`, { error });
    }
  }

  /** Looks the method up at each call, because tests replace methods after the application has started. */
  #call(method: string | symbol, given: unknown[], job: JobRef): unknown {
    const { source } = this.#processor;
    const callOn = (instance: object): unknown => (Reflect.get(instance, method) as Hook).apply(instance, given);
    if (source.kind === "singleton") return callOn(source.instance);
    return source.create(job).then((instance) => callOn(this.#attach(instance)));
  }

  #attach(instance: object): object {
    return instance instanceof WorkerHost ? Object.assign(instance, { worker: this.#worker }) : instance;
  }
}
