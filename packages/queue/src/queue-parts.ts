import { limits, type OperationResult, type TransactionOperation } from "@aspenjs/kv";
import { assertKnownOptions, durationUntil, epochMsOf } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { assert, utf8ByteLength } from "@aspenjs/runtime/internal";
import { type Codec, json } from "@aspenjs/store-kit";
import { withoutSorting } from "@aspenjs/store-kit/internal";
import {
  assertCodec,
  assertInteger,
  assertOneOf,
  assertOptions,
  type Context,
  decodeWith,
  encodeWith,
  escapeName,
  wholeMs,
} from "@aspenjs/store-kit/internal/primitives";
import type {
  AddedJob,
  AddOptions,
  JobOptions,
  JobTarget,
  KeepOptions,
  Retention,
  RetryOptions,
} from "./job-options.ts";
import { generatedId, PRIORITY_MAX, QueueKeys } from "./queue-keys.ts";
import type { QueueOptions } from "./queue.ts";
import { DERIVED_ID, type JobHeader, type StoredJob } from "./stored-job.ts";

const JOB_OPTIONS: readonly string[] = [
  "id",
  "once",
  "delayMs",
  "runAt",
  "priority",
  "group",
  "attempts",
  "backoff",
  "replace",
  "deadlineMs",
  "signal",
];
export const JSON_CODEC: Codec<unknown> = withoutSorting(json<unknown>());
const ID_BYTES_MAX = 256;
/** The largest job. It is limited because a worker holds its jobs in memory, and writes a job again for each retry. */
export const JOB_BYTES_MAX = 64 * 1_048_576;

export type JobSettings = Omit<JobHeader, "at">;

/** Gives the jobs that a handler adds their hashes (QI2). `jobs/derived-ids.ts` implements it. */
export interface JobHashes {
  next(queue: AnyQueue, settings: JobSettings, payload: Uint8Array): string;
}

export interface NewJob {
  /** The job's id, or `undefined` if it will be derived from the key that the store chooses. */
  readonly id: string | undefined;
  readonly queue: AnyQueue;
  readonly stored: StoredJob;
  /** The transaction steps that add the job if its id is free. */
  readonly steps: readonly TransactionOperation[];
  readonly isOnce: boolean;
  readonly replace?: AddOptions["replace"];
}

/** Makes a hash from `jobs/derived-ids.ts` the id of a job, or its identity if it has an id of its own (QI2). */
export function withHash(settings: JobSettings, hash: string): JobSettings & { readonly id: string } {
  const { id } = settings;
  return id === undefined ? { ...settings, id: hash, identity: DERIVED_ID } : { ...settings, id, identity: hash };
}

/** Whether the steps that add the job depend on what the store holds, so that `planJobs` must build them. */
export function needsPlan({ replace, isOnce, stored }: NewJob): boolean {
  return isOnce || replace !== undefined || stored.header.runAt !== undefined;
}

/** Returns a name for the job's id that is unique among all queues, or `undefined` if the job has no id. */
export function nameOf({ queue, id }: NewJob): string | undefined {
  return id && queue.keys.idPrefix(id);
}

/**
 * Converts the store's response into the result of `add`.
 * @param result the result of the transaction step that adds the job
 * @param step that step, if it comes from a plan, which may have chosen the key itself
 */
export function addedJob(
  id: string | undefined,
  result: OperationResult | undefined,
  step?: TransactionOperation,
): AddedJob {
  if (result?.kind === "append") return { id: generatedId(result.key), isAdded: true };
  if (step?.kind === "set") return { id: generatedId(step.key), isAdded: true };
  assert(id !== undefined && result?.kind === "transaction", "a job with an id is added by a nested transaction");
  return { id, isAdded: result.succeeded };
}

/** The context, the keys, the codec and the default options of one queue object, which all of its calls share. */
export class QueueParts<Job> {
  readonly context: Context;
  readonly name: string;
  readonly keys: QueueKeys;
  readonly codec: Codec<Job>;
  readonly defaults: JobSettings;
  readonly #options: QueueOptions<Job>;
  #successor: QueueParts<Job> | undefined;

  constructor(context: Context, name: string, options: QueueOptions<Job> = {}) {
    this.keys = new QueueKeys(context.prefixOf("queue", name));
    assertOptions(options, ["codec", "attempts", "backoff", "keep"]);
    const { codec = JSON_CODEC as Codec<Job>, keep } = options;
    assertCodec(codec);
    this.context = context;
    this.name = name;
    this.#options = options;
    this.codec = withoutSorting(codec);
    this.defaults = { ...retryOf(options), ...(keep !== undefined && { keep: keepOf(keep) }) };
  }

  /** These parts, or those of the same queue in the cluster that has replaced theirs. */
  get current(): QueueParts<Job> {
    const { current } = this.context;
    if (current === this.context) return this;
    if (this.#successor?.context !== current) this.#successor = new QueueParts(current, this.name, this.#options);
    return this.#successor;
  }

  /**
   * @param hashes is given for a job that a handler adds
   * @throws AspenError `invalid_request`, `key_too_large`, `value_too_large`
   */
  newJob(job: Job, options?: AddOptions, hashes?: JobHashes): NewJob {
    const given = this.#withTrace(this.#settingsOfJob(job, options));
    const { id, group, once, replace } = options ?? {};
    const encoded = this.payloadOf(job, JOB_BYTES_MAX);
    const settings = hashes === undefined ? given : withHash(given, hashes.next(this, given, encoded));
    // A plan may encode a job with an id or a date later. Its payload is copied, because the caller may reuse its buffer.
    const needsCopy = this.codec !== JSON_CODEC && (id !== undefined || settings.runAt !== undefined);
    const payload = needsCopy ? new Uint8Array(encoded) : encoded;
    if (replace === undefined) return this.storeJob(settings, payload, once);
    assertOneOf("replace", replace, ["waiting", "next", "always"]);
    if (id === undefined || once === true || (replace === "next" && group !== undefined)) {
      throw new AspenError("invalid_request", 'replace needs an id and excludes once, and "next" excludes a group');
    }
    return { ...this.storeJob(settings, payload), replace };
  }

  /**
   * Validates the options of a job. If a caller uses BullMQ's form `add("welcome", data)`, the data arrives as the
   * options and is rejected. The error then also shows how Aspen takes the name of a job.
   */
  #settingsOfJob(job: Job, options: AddOptions | undefined): JobSettings {
    try {
      return this.settingsOf(options);
    } catch (error) {
      if (typeof job !== "string" || !AspenError.isCode(error, "invalid_request")) throw error;
      const advice = 'Unlike in BullMQ, the name of a job goes into its data: add({ name: "welcome", data }, options)';
      throw new AspenError(error.code, `${error.message}. ${advice}`, { details: error.details });
    }
  }

  storeJob(settings: JobSettings, payload: Uint8Array, isOnce = false): NewJob {
    const { context } = this;
    const id = settings.id ?? (settings.group === undefined ? undefined : context.uniqueId());
    const header = { at: Math.floor(context.clock.wallMs()), ...settings };
    const stored = { header: id === undefined ? header : { ...header, id }, payload };
    return { id, queue: this, stored, isOnce, steps: this.keys.add(stored, isOnce) };
  }

  payloadOf(job: Job, max: number): Uint8Array {
    const payload = encodeWith(this.codec, job);
    const size = payload.byteLength;
    if (size <= max) return payload;
    const message = `a job of ${size} bytes exceeds ${max}; store its data under a key instead`;
    throw new AspenError("value_too_large", message, { details: { size, max } });
  }

  /**
   * Decodes a job. A custom codec gets a copy of the bytes, because it may keep or change them and a retry stores them
   * again.
   */
  decode(payload: Uint8Array, id: string): Job {
    return decodeWith(this.codec, this.codec === JSON_CODEC ? payload : new Uint8Array(payload), { id });
  }

  settingsOf(options: JobOptions | undefined): JobSettings {
    if (options === undefined) return this.defaults;
    assertOptions(options, JOB_OPTIONS);
    const { id, group, once = false, priority = 0 } = options;
    assertOneOf("once", once, [true, false]);
    if (once && id === undefined) throw new AspenError("invalid_request", "once needs an id");
    assertInteger("the priority", priority, -PRIORITY_MAX, PRIORITY_MAX);
    if (id !== undefined) assertId("the id of a job", id);
    if (group !== undefined) assertId("the group", group);
    const given = Object.entries({ id, group, priority }).filter(([, value]) => value);
    return { ...this.defaults, ...Object.fromEntries(given), ...retryOf(options), ...this.#startOf(options) };
  }

  #withTrace(settings: JobSettings): JobSettings {
    const trace = this.context.keyspace.environment.tracer?.carrier();
    return trace === undefined ? settings : { ...settings, trace };
  }

  #startOf({ runAt, delayMs }: JobOptions): JobSettings | undefined {
    if (runAt === undefined) return delayMs === undefined ? undefined : { delayMs: wholeMs("delayMs", delayMs) };
    if (delayMs !== undefined) throw new AspenError("invalid_request", "give delayMs or runAt, not both");
    const estimateMs = durationUntil("runAt", runAt, this.context.clock.wallMs());
    return { runAt: epochMsOf("runAt", runAt), delayMs: Math.max(1, estimateMs) };
  }
}

/** A queue of any job type, for code that does not encode or decode jobs. */
export type AnyQueue = Pick<QueueParts<unknown>, "context" | "name" | "keys" | "defaults" | "storeJob">;

/** The object that an application gets as a queue. Its parts are private, but `tx.enqueue(queue, job)` needs them. */
export class QueueHandle {
  readonly #parts: unknown;

  constructor(parts: AnyQueue) {
    this.#parts = parts;
  }

  /** Returns the parts of a queue, or `undefined` if the argument is anything else. */
  static partsOf<Job>(queue: JobTarget<Job>): QueueParts<Job> | undefined {
    return queue instanceof QueueHandle && #parts in queue ? (queue.#parts as QueueParts<Job>).current : undefined;
  }
}

function assertId(what: string, id: string): void {
  escapeName(what, id);
  const size = utf8ByteLength(id);
  if (size <= ID_BYTES_MAX) return;
  throw new AspenError("key_too_large", `${what} has ${size} bytes, more than ${ID_BYTES_MAX}`, {
    details: { size, max: ID_BYTES_MAX },
  });
}

export function retryOf({ attempts, backoff }: RetryOptions): RetryOptions {
  if (attempts !== undefined) assertInteger("attempts", attempts, 1, Number.MAX_SAFE_INTEGER);
  assertOptions(backoff, ["delayMs", "delayMsMax"]);
  const whole: { delayMs?: number; delayMsMax?: number } = {};
  for (const name of ["delayMs", "delayMsMax"] as const) {
    if (backoff?.[name] !== undefined) whole[name] = wholeMs(`${name} of the backoff`, backoff[name], whole.delayMs);
  }
  return { ...(attempts !== undefined && { attempts }), ...(backoff !== undefined && { backoff: whole }) };
}

function keepOf(keep: KeepOptions): KeepOptions {
  assertOptions(keep, ["completed", "dead"]);
  const checked: Record<string, Retention> = {};
  for (const state of ["completed", "dead"] as const) {
    if (keep?.[state] === undefined) continue;
    assertKnownOptions(keep[state], ["ageMs", "count"], `keep: { ${state}: { count: 100 } }`);
    const { ageMs, count } = keep[state] ?? {};
    if (count !== undefined || ageMs === undefined) {
      assertInteger(`keep.${state}.count`, count, 0, Number.MAX_SAFE_INTEGER);
    }
    checked[state] = {
      ...keep[state],
      ...(ageMs !== undefined && { ageMs: wholeMs(`keep.${state}.ageMs`, ageMs, limits.leaseTtlMsMin) }),
    };
  }
  return checked;
}
