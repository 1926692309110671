/**
 * What the key and the header of a claimed job say about it: its attempt, its past crashes, and where its steps are.
 */
import type { KeyValueEntry } from "@aspenjs/kv";
import { ATTEMPTS_DEFAULT } from "@aspenjs/steps/internal";
import { storedCrashCount } from "../migrations/job-headers.ts";
import { generatedId, identityOf, NO_BYTES, stampIn, UNSORTED_LANE } from "../queue-keys.ts";
import type { AnyQueue } from "../queue-parts.ts";
import { jobOf } from "../read-job.ts";
import type { JobHeader, StoredJob } from "../stored-job.ts";
import type { CrashHistory } from "./core/messages.ts";
import type { Claim } from "./outcomes.ts";

/**
 * The version of a job's key that was written and then claimed once. Each move of the key raises its version, so a
 * higher one shows that the job was moved back to the queue, as happens after a crash.
 */
const CLAIMED_VERSION = 2;
/**
 * After this many crashes a job is a possible poison job, one that crashes its process. A single crash is not enough,
 * because most crashes are no job's fault.
 */
const POISON_CRASHES_MIN = 2;

export class ClaimedJob {
  readonly entry: KeyValueEntry;
  readonly key: string;
  /** The key that the job had before it was claimed. */
  readonly place: string;
  /** Whether the job was claimed only to be filed under its priority and due time. */
  readonly isUnsorted: boolean;
  /** The job as it is stored. A large job has no content until it has been read. */
  job: StoredJob;
  /**
   * The version of the job's key when this worker was last known to have the job. Each move of the key raises the
   * version, so the difference shows whether another worker has claimed the job meanwhile (see `worker-jobs.ts`).
   */
  version: number;
  readonly #queue: AnyQueue;
  /** The attempts and crashes that the job's stored header does not count yet. */
  #unrecorded: { readonly attempts: number; readonly crashes: number };

  /** @param prefix the prefix of the keys of the worker's active jobs */
  constructor(queue: AnyQueue, prefix: string, entry: KeyValueEntry) {
    this.#queue = queue;
    this.entry = entry;
    this.key = entry.key;
    this.version = entry.version;
    this.place = queue.keys.waiting + entry.key.slice(prefix.length);
    this.isUnsorted = entry.key.startsWith(UNSORTED_LANE, prefix.length);
    this.job = jobOf(entry.blob === undefined ? entry.value : NO_BYTES);
    const crashes = Number(this.wasMovedBack && !this.isUnsorted);
    this.#unrecorded = { attempts: crashes, crashes };
  }

  get id(): string {
    return this.job.header.id ?? generatedId(this.key);
  }

  /** The id by which the application knows the job (QI5). */
  get publicId(): string {
    return this.job.header.publicId ?? this.id;
  }

  get identity(): string {
    return identityOf(this.key, this.job.header);
  }

  /** The number of this attempt, from 1. */
  get number(): number {
    return Math.min(this.#attemptsMax, (this.job.header.used ?? 0) + this.#unrecorded.attempts + 1);
  }

  get isLast(): boolean {
    return this.number >= this.#attemptsMax;
  }

  /** Whether the job was moved back to the queue without being rewritten, as happens after a crash. */
  get wasMovedBack(): boolean {
    return this.entry.version > CLAIMED_VERSION;
  }

  /** How many crashes the job was in. */
  get crashCount(): number {
    return storedCrashCount(this.job.header) + this.#unrecorded.crashes;
  }

  get past(): CrashHistory {
    if (this.#unrecorded.crashes === 0) return "clean";
    return this.crashCount >= POISON_CRASHES_MIN ? "possiblePoison" : "crashed";
  }

  /**
   * Whether the worker crashed during the job's last allowed attempt, while no other job from a crash ran beside it.
   * Only then does a crash make a job dead (QA1).
   */
  get hasCrashedAlone(): boolean {
    const { used = 0, trial } = this.job.header;
    return this.#unrecorded.crashes > 0 && trial === used + 1 && trial >= this.#attemptsMax;
  }

  /**
   * The part of the key under which earlier runs have stored the job's step results, or `undefined` if there can be
   * none.
   */
  get origin(): string | undefined {
    return this.job.header.origin ?? (this.wasMovedBack && !this.isUnsorted ? stampIn(this.key) : undefined);
  }

  /** Returns the job with these changes to its header, in the form from which outcomes are built. */
  claimWith(change: Partial<JobHeader>): Claim {
    const { id, key, place, number, job } = this;
    const header = { ...job.header, origin: this.origin, crashes: this.crashCount || undefined, ...change };
    return { id, key, place, number, header, payload: job.payload };
  }

  /** Call it after the worker has rewritten the job, whose header then includes the crash. */
  noteRewritten(job: StoredJob): void {
    this.job = job;
    this.version = CLAIMED_VERSION;
    this.#unrecorded = { attempts: 0, crashes: 0 };
  }

  /**
   * Notes that closing workers have moved this large job back `count` times. Each return and the following claim raise
   * the key's version by two. If that explains the version, the job was in no crash.
   */
  noteCleanReturns(count: number): void {
    if (this.version - 2 * count <= CLAIMED_VERSION) this.#unrecorded = { attempts: 0, crashes: 0 };
  }

  /** An attempt has failed, and the store had no room to record that. */
  noteUnrecordedFailure(): void {
    this.#unrecorded = { ...this.#unrecorded, attempts: this.#unrecorded.attempts + 1 };
  }

  get #attemptsMax(): number {
    return this.job.header.attempts ?? this.#queue.defaults.attempts ?? ATTEMPTS_DEFAULT;
  }
}
