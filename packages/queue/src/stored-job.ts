/** The value of a job's key: one line of JSON, and then the bytes of the job. */
import type { TraceCarrier } from "@aspenjs/store-kit/internal";
import type { JobError, JobInfo } from "./job-info.ts";
import type { KeepOptions, RetryOptions } from "./job-options.ts";

export const LISTED_SLEEPS_MAX = 10;
/** The `identity` of a job whose id was derived from a schedule or a parent, and so is unique by itself. */
export const DERIVED_ID = "";

/**
 * The line of JSON that is stored with a job. Other releases read it, so a field must never change its meaning. Fields
 * with their default value are left out.
 */
export interface JobHeader extends RetryOptions {
  /**
   * When the job was last queued or has ended, by the wall clock. It serves listings; order and delays use the
   * cluster's time.
   */
  readonly at: number;
  /** The job's id. If it is missing, the id is derived from the job's key. */
  readonly id?: string;
  /**
   * Tells the job from others with its id (QI1). It is `DERIVED_ID` if the id needs no such addition. If it is missing,
   * the stamp of the job's key is the identity.
   */
  readonly identity?: string;
  /**
   * The id that the application sees, if it differs from `id`. The jobs of a schedule with `overlap: false` share one
   * `id`, which keeps them from overlapping, and each has a public id of its own (QI5).
   */
  readonly publicId?: string;
  readonly delayMs?: number;
  /**
   * The date at which the job is due. Until the first attempt it overrides `delayMs`, which is then only the producer's
   * estimate for listings.
   */
  readonly runAt?: number | undefined;
  /** The end of the key that the job has in the wait queue while `runAt` applies. See `jobs/dated-jobs.ts`. */
  readonly stamp?: string;
  /** A unique value of a job that was stored as a successor, which tells it from the job before it with the same id. */
  readonly successorMark?: string;
  /** Marks a successor that a handler has added through `tx` with the id of its own job. */
  readonly isSelfAdded?: true;
  readonly priority?: number;
  readonly group?: string;
  readonly scheduledAt?: number;
  /**
   * The attempts that were used before the job was last queued. If its key's version is above 2, a crash has followed
   * since.
   */
  readonly used?: number;
  readonly error?: string | undefined;
  readonly reason?: JobError | undefined;
  /** Marks a dead letter that has no data, because it stands for a job whose key was lost. */
  readonly isLost?: true;
  readonly keep?: KeepOptions;
  /** When the job was first added. It is missing until `at` changes for the first time. */
  readonly addedAt?: number;
  readonly startedAt?: number | undefined;
  readonly progress?: unknown;
  readonly result?: unknown;
  /**
   * The part of the key, under `job-data/`, below which the job's step results and status are stored, if it may have
   * any.
   */
  readonly origin?: string | undefined;
  /** How many crashes of workers the job was in since an attempt last ended normally. */
  readonly crashes?: number | undefined;
  /** How often in a row a crash has made the job due before the end of its sleep (QW4). */
  readonly earlyReturns?: number | undefined;
  /** Whether the job's delay comes from `snooze` or `sleep`, and is not the backoff after a failure. */
  readonly isSnoozed?: true | undefined;
  /**
   * The name of the last `sleep` that has put the job back in the queue. When the job runs again, that sleep is over.
   */
  readonly asleep?: string | undefined;
  /**
   * Is set if the job is in the wait queue because its handler waits for sleeps, or for the retry of a step. It applies
   * only while its `at` equals the header's `at` (see `migrations/sleeps.ts`).
   */
  readonly suspension?: { readonly at: number; readonly sleeps: NonNullable<JobInfo["sleeps"]> } | undefined;
  /**
   * The number of the attempt that runs isolated, which means with no other job from a crash beside it. See
   * `isolated-runs.ts`.
   */
  readonly trial?: number | undefined;
  /**
   * A unique value for each rewrite of the job under the same key, by which a worker sees that another one has had the
   * job.
   */
  readonly mark?: string;
  /** The trace context of the call that added the job. */
  readonly trace?: TraceCarrier;
}

export interface Stored<Header> {
  readonly header: Header;
  readonly payload: Uint8Array;
}

export type StoredJob = Stored<JobHeader>;

const encoder = new TextEncoder();

/**
 * Small values are cut from a shared buffer of this size, because an `ArrayBuffer` for each costs more than encoding
 * it.
 */
const SLAB_BYTES = 16_384;
let slab = new ArrayBuffer(0);
let slabEnd = 0;

function allocate(byteLength: number): Uint8Array {
  if (byteLength > SLAB_BYTES / 4) return new Uint8Array(byteLength);
  if (slabEnd + byteLength > slab.byteLength) {
    slab = new ArrayBuffer(SLAB_BYTES);
    slabEnd = 0;
  }
  slabEnd += byteLength;
  return new Uint8Array(slab, slabEnd - byteLength, byteLength);
}

/** The header that was encoded last. It is cached because jobs that are added together mostly have the same header. */
let last = { text: "", line: new Uint8Array() };

export function storedValue({ header, payload }: Stored<object>): Uint8Array {
  const text = JSON.stringify(header);
  if (text !== last.text) last = { text, line: encoder.encode(`${text}\n`) };
  const { line } = last;
  const value = allocate(line.byteLength + payload.byteLength);
  value.set(line);
  value.set(payload, line.byteLength);
  return value;
}
