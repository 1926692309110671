/**
 * Places the start and the stop of Aspen around the lifecycle hooks of all other modules.
 *
 * Nest calls each hook module by module, and has no hook that comes before or after all others. So the adapter puts a module
 * of its own at each end of that order. Which end shuts down first depends on the release of Nest. Both ends therefore have the
 * same hooks: the workers stop at the end that Nest reaches first, and the client closes at the end that it reaches last.
 */
import type { AspenClient } from "@aspenjs/embedded";
import { handlerGraceOfQueue, rejectJobWaits, stopWorkers } from "@aspenjs/queue/internal";
import type { Queue } from "@aspenjs/queue";
import { AspenError } from "@aspenjs/runtime";
import { createSystemClock } from "@aspenjs/runtime/system";
import type { DynamicModule, OnApplicationBootstrap, OnApplicationShutdown, OnModuleDestroy } from "@nestjs/common";
import { NestModules } from "./internals.ts";
import { nestLogger } from "./logger.ts";
import type { ModuleClient } from "./module-client.ts";
import type { AspenModuleOptions } from "./options.ts";
import type { ModuleWorkers } from "./workers.ts";

type Hooks = OnApplicationBootstrap & OnModuleDestroy & OnApplicationShutdown;

class AspenFirstModule {
  readonly place = "first";
}

class AspenLastModule {
  readonly place = "last";
}

type End = AspenFirstModule | AspenLastModule;

const ENDS = [AspenFirstModule, AspenLastModule];

/** How much longer than the processors the workers from `queue.work` may run, when `shutdownTimeoutMs` has passed. */
const OTHER_WORKERS_MS = 1_000;

/** The state of `shutdownTimeoutMs`. */
type Timeout =
  | { readonly kind: "unstarted" }
  | { readonly kind: "running"; readonly cancel: () => void }
  /** `rejecting` resolves with the function that allows waits for jobs again. */
  | { readonly kind: "passed"; readonly rejecting: Promise<(() => void) | void> };

export class Lifecycle {
  readonly #options: AspenModuleOptions;
  readonly #client: AspenClient;
  readonly #moduleClient: ModuleClient;
  readonly #workers: ModuleWorkers;
  readonly #bootstrapped = new Set<End>();
  readonly #shutDown = new Set<End>();
  #timeout: Timeout = { kind: "unstarted" };

  /** @param client the client that providers get, which a test may have overridden */
  constructor(options: AspenModuleOptions, client: AspenClient, moduleClient: ModuleClient, workers: ModuleWorkers) {
    this.#options = options;
    this.#client = client;
    this.#moduleClient = moduleClient;
    this.#workers = workers;
  }

  hooksOf(end: End): Hooks {
    const { startWorkers = true } = this.#options;
    const isLast = (passed: Set<End>): boolean => passed.add(end).size === ENDS.length;
    return {
      onApplicationBootstrap: () => {
        if (isLast(this.#bootstrapped) && startWorkers) this.#workers.start();
      },
      onModuleDestroy: () => {
        const grace = handlerGraceOfQueue(this.#queue);
        const { shutdownTimeoutMs = grace.durationMs } = this.#options;
        // The default is the client's own time for handlers, so it counts towards `handOverMs`, as that of `close` does.
        if (this.#options.shutdownTimeoutMs === undefined && this.#moduleClient.isOwned) grace.begin();
        this.#startTimeout(shutdownTimeoutMs);
        return this.#workers.close(shutdownTimeoutMs);
      },
      onApplicationShutdown: async () => {
        if (!isLast(this.#shutDown)) return;
        await this.#endTimeout();
        await this.#moduleClient.close();
      },
    };
  }

  /** A queue that only leads to the client. Creating it stores nothing. */
  get #queue(): Queue {
    return this.#client.queue("shutdown");
  }

  /** The time runs until the end of the shutdown, because requests and hooks may wait for jobs after the workers have stopped. */
  #startTimeout(timeoutMs: number): void {
    if (this.#timeout.kind !== "unstarted") return;
    const cancel = createSystemClock().setTimer(timeoutMs, () => {
      const rejecting = this.#rejectWaits(timeoutMs).catch((error: unknown) =>
        nestLogger().log("error", "the shutdown cannot end the waits for jobs", { error }),
      );
      this.#timeout = { kind: "passed", rejecting };
    });
    this.#timeout = { kind: "running", cancel };
  }

  async #rejectWaits(timeoutMs: number): Promise<() => void> {
    const queue = this.#queue;
    // Jobs are aborted first, so that what a handler does with the rejection is not stored. A client that stays open may have
    // workers that belong to other parts of the application, so those go on.
    await Promise.all([
      this.#workers.close(timeoutMs),
      this.#moduleClient.isOwned && stopWorkers(queue, OTHER_WORKERS_MS),
    ]);
    const message =
      `the application is shutting down, and waits for jobs no longer, because its shutdownTimeoutMs of ${timeoutMs} has ` +
      "passed; the jobs are not cancelled, so wait for them in another instance or after the restart";
    return rejectJobWaits(queue, new AspenError("shutting_down", message, { retryable: false }));
  }

  /** A client that stays open can wait for jobs again after the shutdown. */
  async #endTimeout(): Promise<void> {
    const timeout = this.#timeout;
    if (timeout.kind === "running") timeout.cancel();
    if (timeout.kind === "passed") (await timeout.rejecting)?.();
  }
}

export function endModules(): DynamicModule[] {
  return ENDS.map((type) => {
    const useFactory = (end: End, modules: NestModules, lifecycle: Lifecycle): Hooks => {
      modules.place(type, end.place);
      return lifecycle.hooksOf(end);
    };
    return {
      module: type,
      providers: [{ provide: "AspenHooks", inject: [type, NestModules, Lifecycle], useFactory }],
    };
  });
}
