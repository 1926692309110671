import { isDeepStrictEqual } from "node:util";
import { wrongCall } from "@aspenjs/kv/internal";
import type { Queue, Queues } from "@aspenjs/queue";
import { AspenError } from "@aspenjs/runtime";
import type { NestModules } from "./internals.ts";
import { QUEUE_EXAMPLE, type RegisterQueueOptions } from "./options.ts";

interface Registration {
  readonly queue: Queue<unknown>;
  readonly options: RegisterQueueOptions;
}

/** The token under which a module of `registerQueue` shows the options of a queue to the other modules. */
export function declarationToken(name: string): string {
  return `AspenQueueOptions_${name}`;
}

/** Keeps one queue for each name, so that all producers and processors of an application agree on its options. */
export class QueueRegistry {
  readonly #client: Pick<Queues, "queue">;
  readonly #defaults: RegisterQueueOptions;
  readonly #modules: NestModules;
  readonly #registrations = new Map<string, Registration>();

  constructor(client: Pick<Queues, "queue">, modules: NestModules, defaults: RegisterQueueOptions = {}) {
    this.#client = client;
    this.#modules = modules;
    this.#defaults = defaults;
  }

  /** Returns the queue of a processor, which needs no registration of its own. */
  get(name: string): Registration {
    return this.#registrations.get(name) ?? this.register(name, {});
  }

  register(name: string, given: RegisterQueueOptions): Registration {
    const subject = `the queue ${JSON.stringify(name)}`;
    if (typeof given !== "object" || given === null) {
      throw wrongCall(`the factory of ${subject} must return its options`, "useFactory: () => ({ attempts: 3 })");
    }
    const options = withDefaults(hasOptions(given) ? given : this.#declaredOptions(name), this.#defaults);
    const known = this.#registrations.get(name);
    if (known === undefined) return this.#create(name, options, subject);
    if (isDeepStrictEqual(known.options, options)) return known;
    throw wrongCall(
      `${subject} is registered twice with different options; register it in one module, and import that module elsewhere`,
      "@Module({ imports: [AspenModule.registerQueue(…)], exports: [AspenModule] })",
    );
  }

  #create(name: string, options: RegisterQueueOptions, subject: string): Registration {
    const { worker: _worker, ...queueOptions } = options;
    try {
      const registration = { queue: this.#client.queue(name, queueOptions), options };
      this.#registrations.set(name, registration);
      return registration;
    } catch (error) {
      if (!(error instanceof AspenError) || error.code !== "invalid_request") throw error;
      throw wrongCall(`${subject} cannot be registered: ${error.message}`, QUEUE_EXAMPLE);
    }
  }

  /**
   * Finds the options with which any module has registered this queue, because another module may register only its name.
   * Nest calls factories in no fixed order, so the options are `useValue` providers, which exist before any factory runs.
   */
  #declaredOptions(name: string): RegisterQueueOptions {
    const declared = this.#modules.valuesOf(declarationToken(name)) as RegisterQueueOptions[];
    return declared.find(hasOptions) ?? {};
  }
}

function hasOptions(options: object): boolean {
  return Object.values(options).some((value) => value !== undefined);
}

function withDefaults(options: RegisterQueueOptions, defaults: RegisterQueueOptions): RegisterQueueOptions {
  const merged: Record<string, unknown> = { ...defaults };
  for (const [name, value] of Object.entries(options)) {
    // The fields of these two are independent settings, so a queue that changes one keeps the defaults of the others.
    const isGroup = (name === "keep" || name === "worker") && typeof value === "object";
    if (value !== undefined) merged[name] = isGroup ? { ...defaults[name], ...value } : value;
  }
  return merged;
}
