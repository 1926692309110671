import { limits, type TransactionOperation } from "@aspenjs/api";
import { durationUntil, epochMsOf, utf8ByteLength } from "@aspenjs/api/internal";
import { json, type Codec } from "@aspenjs/api/views";
import { AspenError } from "@aspenjs/runtime";
import { assertInteger, assertOptions } from "../arguments.ts";
import type { Context } from "../context.ts";
import { escapeName } from "../names.ts";
import { assertCodec, decodeWith, encodeWith } from "../transactions/codecs.ts";
import type { JobOptions, JobTarget, RetryOptions } from "./job-options.ts";
import { PRIORITY_MAX, QueueKeys } from "./queue-keys.ts";
import type { QueueOptions } from "./queue.ts";
import type { JobHeader } from "./stored-job.ts";

const JOB_OPTIONS = ["id", "delayMs", "runAt", "priority", "group", "attempts", "backoff", "signal"];
const JSON_CODEC = json<unknown>();
const ID_BYTES_MAX = 256;
/** A worker holds its jobs in memory, and writes one again for each retry. */
const JOB_BYTES_MAX = 64 * 1_048_576;

export type JobSettings = Omit<JobHeader, "at">;

export interface NewJob {
  /** `undefined` if the key will give the job its id. */
  readonly id: string | undefined;
  readonly steps: readonly TransactionOperation[];
}

/** What all parts of one queue object share. */
export class QueueParts<Job> {
  readonly context: Context;
  readonly name: string;
  readonly keys: QueueKeys;
  readonly codec: Codec<Job>;
  readonly retry: RetryOptions;

  constructor(context: Context, name: string, options: QueueOptions<Job> = {}) {
    this.keys = new QueueKeys(context.prefixOf("queue", name));
    assertOptions(options, ["codec", "attempts", "backoff"]);
    const { codec = JSON_CODEC as Codec<Job>, ...retry } = options;
    assertCodec(codec);
    assertRetry(retry);
    this.context = context;
    this.name = name;
    this.codec = codec;
    this.retry = retry;
  }

  /** @throws AspenError `invalid_request`, `key_too_large`, `value_too_large` */
  newJob(job: Job, options?: JobOptions): NewJob {
    const settings = this.settingsOf(options);
    return this.storeJob(settings, this.payloadOf(job, JOB_BYTES_MAX));
  }

  storeJob(settings: JobSettings, payload: Uint8Array): NewJob {
    const { context } = this;
    const id = settings.id ?? (settings.group === undefined ? undefined : context.uniqueId());
    const header = { at: Math.floor(context.clock.wallMs()), ...settings };
    return { id, steps: this.keys.add({ header: id === undefined ? header : { ...header, id }, payload }) };
  }

  payloadOf(job: Job, max: number): Uint8Array {
    const payload = encodeWith(this.codec, job);
    const size = payload.byteLength;
    if (size <= max) return payload;
    const message = `a job of ${size} bytes exceeds ${max}; store its data under a key instead`;
    throw new AspenError("value_too_large", message, { details: { size, max } });
  }

  /** Any codec but the default may keep or change the bytes, which a retry stores again. So it gets a copy. */
  decode(payload: Uint8Array, id: string): Job {
    return decodeWith(this.codec, this.codec === JSON_CODEC ? payload : new Uint8Array(payload), { id });
  }

  settingsOf(options: JobOptions | undefined): JobSettings {
    if (options === undefined) return this.retry;
    assertOptions(options, JOB_OPTIONS);
    const { id, group, delayMs = 0, priority = 0 } = options;
    assertRetry(options);
    assertInteger("delayMs", delayMs, 0, limits.leaseTtlMsMax);
    assertInteger("the priority", priority, -PRIORITY_MAX, PRIORITY_MAX);
    if (id !== undefined) assertId("the id of a job", id);
    if (group !== undefined) assertId("the group", group);
    const given = Object.entries(options).filter(([name, value]) => name !== "signal" && value !== undefined);
    return { ...this.retry, ...Object.fromEntries(given), ...this.#startOf(options) };
  }

  #startOf({ runAt, delayMs }: JobOptions): JobSettings | undefined {
    if (runAt === undefined) return undefined;
    if (delayMs !== undefined) throw new AspenError("invalid_request", "give delayMs or runAt, not both");
    const estimateMs = durationUntil("runAt", runAt, this.context.clock.wallMs());
    return { runAt: epochMsOf("runAt", runAt), delayMs: Math.max(1, estimateMs) };
  }
}

const PARTS = new WeakMap<object, unknown>();

export function setParts<Job>(queue: JobTarget<Job>, parts: QueueParts<Job>): void {
  PARTS.set(queue, parts);
}

/** `undefined` for anything but a queue. */
export function partsOf<Job>(queue: JobTarget<Job>): QueueParts<Job> | undefined {
  return PARTS.get(queue) as QueueParts<Job> | undefined;
}

function assertId(what: string, id: string): void {
  escapeName(what, id);
  const size = utf8ByteLength(id);
  if (size <= ID_BYTES_MAX) return;
  throw new AspenError("key_too_large", `${what} has ${size} bytes, more than ${ID_BYTES_MAX}`, {
    details: { size, max: ID_BYTES_MAX },
  });
}

function assertRetry({ attempts = 1, backoff = {} }: RetryOptions): void {
  assertInteger("attempts", attempts, 1, Number.MAX_SAFE_INTEGER);
  assertOptions(backoff, ["delayMs", "delayMsMax"]);
  const { delayMs = 0, delayMsMax = delayMs } = backoff;
  assertInteger("delayMs of the backoff", delayMs, 0, limits.leaseTtlMsMax);
  assertInteger("delayMsMax of the backoff", delayMsMax, delayMs, limits.leaseTtlMsMax);
}
