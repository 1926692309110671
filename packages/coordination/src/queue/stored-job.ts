/** The value of a job's key: one line of JSON, and then the bytes of the job. */
import type { JobError } from "./job-info.ts";
import type { KeepOptions, RetryOptions } from "./job-options.ts";

/** Stored, so a field never changes its meaning. Fields with their default value are left out. */
export interface JobHeader extends RetryOptions {
  /** When the job was put in line or has ended, by the wall clock. Only for people: order and delays use log time. */
  readonly at: number;
  /** Without it, the id follows from the key. */
  readonly id?: string;
  readonly delayMs?: number;
  /** Until its first attempt, this counts in place of `delayMs`, which the producer has estimated for listings. */
  readonly runAt?: number | undefined;
  readonly priority?: number;
  readonly group?: string;
  readonly scheduledAt?: number;
  /** Attempts before it was last put in line. A version of the key above 2 shows a crash since then. */
  readonly used?: number;
  readonly error?: string | undefined;
  readonly reason?: JobError | undefined;
  /** A dead letter that stands for a job whose key was missing. */
  readonly isLost?: true;
  readonly keep?: KeepOptions;
  /** The first value of `at`. */
  readonly addedAt?: number;
  readonly startedAt?: number | undefined;
  readonly progress?: unknown;
  readonly result?: unknown;
  /** Names its keys under `job-data/`, if it may have any. */
  readonly origin?: string | undefined;
  /** The crashes of workers that it was in since its last outcome. */
  readonly crashes?: number | undefined;
  /** Its delay is a snooze, and not the backoff after a failure. */
  readonly isSnoozed?: true | undefined;
  /** The name of the last `sleep` that has put it in line. Once the job runs again, that sleep is over. */
  readonly asleep?: string | undefined;
  /** The attempt that runs apart from all other jobs from a crash. */
  readonly trial?: number | undefined;
  /** Unique for each time that the job is written again under the same stamp. */
  readonly mark?: string;
}

export interface Stored<Header> {
  readonly header: Header;
  readonly payload: Uint8Array;
}

export type StoredJob = Stored<JobHeader>;

const encoder = new TextEncoder();

/** Small values share memory, because an `ArrayBuffer` of their own costs more than all the rest of encoding them. */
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

/** Jobs that are added together mostly have the same header. */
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
