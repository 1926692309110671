/**
 * Places the start and the stop of Aspen around the lifecycle hooks of all other modules.
 *
 * Nest calls each hook module by module, sorted by their `distance` from the root module, and has no hook that comes before
 * or after all others. So two modules get infinite distances, which puts one at each end of that order. Nest 10 shuts down in
 * the order of the start, and later releases in the reverse order. Both ends therefore have the same hooks: the workers stop
 * at the end that Nest reaches first, and the client closes at the end that it reaches last.
 */
import type { DynamicModule, OnApplicationBootstrap, OnApplicationShutdown, OnModuleDestroy } from "@nestjs/common";
import { ModulesContainer } from "@nestjs/core";
import type { ModuleClient } from "./module-client.ts";
import type { AspenModuleOptions } from "./options.ts";
import type { ModuleWorkers } from "./workers.ts";

type Hooks = OnApplicationBootstrap & OnModuleDestroy & OnApplicationShutdown;

class AspenFirstModule {
  readonly distance = Infinity;
}

class AspenLastModule {
  readonly distance = -Infinity;
}

const ENDS = [AspenFirstModule, AspenLastModule];

export class Lifecycle {
  readonly #options: AspenModuleOptions;
  readonly #client: ModuleClient;
  readonly #workers: ModuleWorkers;
  readonly #bootstrapped = new Set<object>();
  readonly #shutDown = new Set<object>();

  constructor(options: AspenModuleOptions, client: ModuleClient, workers: ModuleWorkers) {
    this.#options = options;
    this.#client = client;
    this.#workers = workers;
  }

  hooksOf(end: object): Hooks {
    const { startWorkers = true, shutdownTimeoutMs } = this.#options;
    const isLast = (passed: Set<object>): boolean => passed.add(end).size === ENDS.length;
    return {
      onApplicationBootstrap: () => {
        if (isLast(this.#bootstrapped) && startWorkers) this.#workers.start();
      },
      onModuleDestroy: () => this.#workers.close(shutdownTimeoutMs),
      onApplicationShutdown: async () => {
        if (isLast(this.#shutDown)) await this.#client.close();
      },
    };
  }
}

export function endModules(): DynamicModule[] {
  return ENDS.map((type) => {
    // Nest has computed the distances before it calls factories, and sorts the modules afterwards.
    const useFactory = (end: { distance: number }, modules: ModulesContainer, lifecycle: Lifecycle): Hooks => {
      for (const module of modules.values()) if (module.metatype === type) module.distance = end.distance;
      return lifecycle.hooksOf(end);
    };
    return {
      module: type,
      providers: [{ provide: "AspenHooks", inject: [type, ModulesContainer, Lifecycle], useFactory }],
    };
  });
}
