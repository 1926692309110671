/**
 * All that the adapter uses of Nest's internals: the members of its classes `Module` and `InstanceWrapper`, and the order in
 * which it calls hooks. Any release of Nest may change these. `test/nestjs-internals.test.ts` checks each use, and the long
 * tier repeats that test with every supported release, including the newest.
 */
import type { FactoryProvider, InjectionToken, Type } from "@nestjs/common";
import { ContextIdFactory, ModuleRef, ModulesContainer } from "@nestjs/core";

/** A provider or a controller. */
export interface Provided {
  readonly type: Type;
  readonly source:
    | { readonly kind: "singleton"; readonly instance: object }
    /** `create` gives its argument to the `ContextIdStrategy`, and to the providers that inject `REQUEST`. */
    | { readonly kind: "scoped"; readonly create: (request: object) => Promise<object> };
}

/**
 * The fields by which Nest sorts modules before it calls their hooks, the greatest value first. Releases since 12.8 compare
 * `hooksPriority` before `distance`.
 */
const ORDER_FIELDS = ["hooksPriority", "distance"];

/** The modules of one application. */
export class NestModules {
  readonly #modules: ModulesContainer;

  constructor(modules: ModulesContainer) {
    this.#modules = modules;
  }

  /**
   * Puts a module before or after all others in the order of the start. Nest 10 shuts down in that order too, and later
   * releases in the reverse order. Call it from a factory, because Nest sorts the modules once, before the first hook.
   */
  place(type: Type, end: "first" | "last"): void {
    const value = end === "first" ? Infinity : -Infinity;
    for (const module of this.#modules.values()) {
      if (module.metatype !== type) continue;
      // Nest assigns `hooksPriority` after the factories have run, so the fields must ignore assignments.
      for (const field of ORDER_FIELDS) {
        Object.defineProperty(module, field, { get: () => value, set: () => {}, configurable: true });
      }
    }
  }

  /** Returns one entry for each module that provides the token. Only those of `useValue` exist before factories run. */
  valuesOf(token: InjectionToken): unknown[] {
    return [...this.#modules.values()]
      .filter(({ providers }) => providers.has(token))
      .map(({ providers }) => providers.get(token)?.instance);
  }

  /** Lists the providers and controllers whose class is known. A singleton appears once, although several tokens provide it. */
  list(): Provided[] {
    const found = new Map<object, Provided>();
    for (const module of this.#modules.values()) {
      for (const [token, provider] of [...module.providers, ...module.controllers]) {
        const instance = provider.instance as object | undefined;
        // Only the instance tells the class of a value or of a factory's result.
        const type = (provider.metatype && !provider.inject ? provider.metatype : instance?.constructor) as Type;
        if (typeof type !== "function" || provider.isAlias) continue;
        if (instance !== undefined && provider.isDependencyTreeStatic() && !provider.isTransient) {
          found.set(instance, { type, source: { kind: "singleton", instance } });
          continue;
        }
        const moduleRef = module.getProviderByKey<ModuleRef>(ModuleRef).instance;
        const create = async (request: object): Promise<object> => {
          // Unlike `create`, this asks the application's strategy, which decides which requests share durable providers.
          const contextId = ContextIdFactory.getByRequest(request);
          moduleRef.registerRequestByContextId(request, contextId);
          return moduleRef.resolve(token, contextId);
        };
        found.set(provider, { type, source: { kind: "scoped", create } });
      }
    }
    return [...found.values()];
  }
}

export const NEST_MODULES_PROVIDER: FactoryProvider = {
  provide: NestModules,
  inject: [ModulesContainer],
  useFactory: (modules: ModulesContainer) => new NestModules(modules),
};
