import { assertKnownOptions, wrongCall } from "@aspenjs/kv/internal";
import type { JobContext, Worker, WorkOptions } from "@aspenjs/queue";
import { Injectable, SetMetadata, type Scope, type Type } from "@nestjs/common";
import { Reflector } from "@nestjs/core";
import { assertQueueName } from "./injection.ts";

/** The queue of a processor, and its scope as a provider. */
export interface ProcessorOptions {
  readonly name: string;
  /** With `Scope.REQUEST`, each run of a job gets an instance of its own. */
  readonly scope?: Scope;
  /** With `Scope.REQUEST`, the jobs that your `ContextIdStrategy` puts together share an instance. */
  readonly durable?: boolean;
}

/** A hook of `queue.work`, such as `onComplete`, or the name that `@nestjs/bullmq` has for it. */
export type WorkerEvent = Extract<keyof WorkOptions, `on${string}`> | "active" | "completed" | "failed" | "error";

/** What the decorators have recorded about a class. */
export interface ProcessorDefinition {
  readonly queueName: string;
  readonly options: WorkOptions;
  readonly listeners: readonly Listener[];
}

interface Listener {
  readonly hook: string;
  readonly method: string | symbol;
}

export const PROCESSOR_EXAMPLE =
  '@Processor("mails", { concurrency: 5 }) class Mailer extends WorkerHost { async process(job, context) { … } }';

const DURABLE_EXAMPLE = '@Processor({ name: "mails", scope: Scope.REQUEST, durable: true })';
const PROCESSOR_KEY = "aspen:processor";
const LISTENERS_KEY = "aspen:listeners";
const HOOKS_BY_EVENT = new Map([
  ["active", "onStart"],
  ["completed", "onComplete"],
  ["failed", "onFail"],
  ["error", "onError"],
]);

/** The base class of a processor. */
export abstract class WorkerHost<Job = unknown, Result = unknown> {
  /** The worker of this processor, once it has started. The module closes it. */
  readonly worker: Worker | undefined;

  /** Runs a job, as the handler of `queue.work` does. */
  abstract process(job: Job, context: JobContext): Result | PromiseLike<Result>;
}

/**
 * Marks a provider whose method `process` runs the jobs of a queue.
 * @param options those of `queue.work`
 * @throws AspenError `invalid_request`
 */
export function Processor<Job = unknown, Result = unknown>(
  queue: string | ProcessorOptions,
  options: WorkOptions<Job, Result> = {},
): ClassDecorator {
  const given: ProcessorOptions = typeof queue === "object" ? queue : { name: queue };
  assertKnownOptions(given, ["name", "scope", "durable"], PROCESSOR_EXAMPLE);
  const { name, scope, durable } = given;
  assertQueueName(name, PROCESSOR_EXAMPLE);
  if (durable !== undefined && (typeof durable !== "boolean" || scope === undefined)) {
    throw wrongCall("durable must be true or false, and needs a scope", DURABLE_EXAMPLE);
  }
  if (typeof options !== "object") throw wrongCall("the options of a processor must be an object", PROCESSOR_EXAMPLE);
  return (target) => {
    // Without a scope, `Injectable` would erase the one that the class has from another decorator.
    if (scope !== undefined) Injectable({ scope, ...(durable !== undefined && { durable }) })(target);
    SetMetadata(PROCESSOR_KEY, { queueName: name, options })(target);
  };
}

/**
 * Makes a method of a processor a hook of its worker. The method gets the arguments of that hook.
 * @throws AspenError `invalid_request`
 */
export function OnWorkerEvent(event: WorkerEvent): MethodDecorator {
  const hook = HOOKS_BY_EVENT.get(event) ?? event;
  if (!/^on[A-Z]/.test(hook)) {
    const known = `${[...HOOKS_BY_EVENT.keys()].join(", ")}, or the name of a hook of queue.work`;
    throw wrongCall(`workers have no event ${JSON.stringify(event)}; use ${known}`, '@OnWorkerEvent("failed")');
  }
  // The class records the method's name, because another decorator or a subclass may replace the method itself.
  return (prototype, method) => {
    const type = prototype.constructor as Type;
    const others = listenersOf(type).filter((other) => other.hook !== hook || other.method !== method);
    SetMetadata(LISTENERS_KEY, [...others, { hook, method }])(type);
  };
}

export function definitionOf(type: Type): ProcessorDefinition | undefined {
  const marked = new Reflector().get<Omit<ProcessorDefinition, "listeners"> | undefined>(PROCESSOR_KEY, type);
  return marked && { ...marked, listeners: listenersOf(type) };
}

function listenersOf(type: Type): readonly Listener[] {
  return new Reflector().get<Listener[] | undefined>(LISTENERS_KEY, type) ?? [];
}
