/**
 * The keys of a queue, and the steps that add a job. They are stored, so their layout never changes.
 *
 *     jobs/waiting/LANE/STAMP        a job; the lane is its priority, the stamp its due time
 *     jobs/active/WORKER/LANE/STAMP  a job that the worker has claimed
 *     jobs/blocked/GROUP/STAMP       a job that waits for the ones before it in its group
 *     rests/WORKER/LANE/STAMP        that active job only sleeps in its worker, and counts as delayed
 *     job-ids/ID/STAMP               the id is taken; the stamp follows that of the job
 *     groups/GROUP                   one job of the group is waiting or active
 *     returns/STAMP                  how often a worker has returned this large job before it could read its header
 *     job-data/ORIGIN/…              the journal and the status of a job; the origin is a stamp that it has had
 *     wakes/STAMP                    the job was woken while it was active, so a snooze of this run ends at once
 *     wakes/STAMP/waits              waits in the journal of this active job were woken
 *     completed/ORDER/ID, cancelled/ORDER/ID   a job that is kept; `ended-ids/ID` names the last one with its id
 *     successors/ID/job/STAMP, successors/ID/id/STAMP   the job that takes the id when the one that has it ends
 *     dates/offset                   turns a `runAt` into a due time; it expires some time after the last such date
 *     search/position, search/rest   how far the search of `jobs/repair-search.ts` has come, and its pause
 *     taken-back/STAMP               a job on its way back to its worker; the key exists only within a transaction
 *     staged-ids/STAMP/…             keys for `job-ids/` that the large commit of this job will move there
 *     dead/ID/STAMP, schedules/ID, settings, paused, rate/…
 *     workers/WORKER, turns/WORKER/NUMBER/, totals/WORKER   bound to the worker's lease
 *
 * Invariants
 * QK1  A job has one key with its payload, or none after its end: every change of its state is one transaction.
 * QK2  A job under `jobs/` has a key under `job-ids/` exactly when its header has an id. Grouped jobs always have one.
 * QK3  `groups/GROUP` exists exactly when one job of the group is waiting or active, and there is never a second.
 */
import type { AppendStep, Compare, KeyRange, KeyValueEntry, RangeCompare, TransactionOperation } from "@aspenjs/kv";
import { formatStamp, STAMP_LENGTH, stampOf } from "@aspenjs/kv/internal";
import { escapeName, transaction } from "@aspenjs/store-kit/internal/primitives";
import { DERIVED_ID, type JobHeader, type StoredJob, storedValue } from "./stored-job.ts";

export const PRIORITY_MAX = 1_000;
/**
 * The lane, a key prefix, for jobs that are released when another job ends: the next job of a group, or one from
 * `replace: "next"`. The step that moves such a job cannot know its priority and delay, so a worker files it later.
 */
export const UNSORTED_LANE = "!/";
export const WOKEN_WAITS = "/waits";
export const NO_BYTES = new Uint8Array();
export const GENERATED_ID = /^\d{4}-[0-9a-z]{22}$/;

export function prefixRange(prefix: string): KeyRange {
  return { kind: "prefix", prefix };
}

export function exists(key: string): Compare {
  return { key, target: "version", operator: ">", number: 0 };
}

export function isAbsent(key: string): Compare {
  return { key, target: "version", operator: "=", number: 0 };
}

export function isUnchanged(key: string, modRevision = 0): Compare {
  return { key, target: "modRevision", operator: "=", number: modRevision };
}

export function moveOne(from: string, to: string): TransactionOperation {
  return { kind: "move", from, to, limit: 1, keysOnly: true };
}

export function stampIn(key: string): string {
  return key.slice(-STAMP_LENGTH);
}

/**
 * Returns the stamp under which the job's step results and status are stored, if it may have any. A worker that has
 * crashed could not write that stamp into the header, so for a job that was ever claimed it is taken from the key.
 */
export function originOf({ key, version }: KeyValueEntry, header: JobHeader): string | undefined {
  return header.origin ?? (version > 1 ? stampIn(key) : undefined);
}

/** Returns the job's identity. Store it in the header whenever the job gets another stamp (QI1). */
export function identityOf(key: string, header: JobHeader): string {
  return header.identity ?? stampIn(key);
}

export function isEmpty(prefix: string): RangeCompare {
  return { range: prefixRange(prefix), target: "count", operator: "=", number: 0 };
}

/**
 * Returns the id of a job that was added without one. It consists of the last two parts of the key: priority and stamp.
 */
export function generatedId(key: string): string {
  return key.slice(-STAMP_LENGTH - "0000/".length).replace("/", "-");
}

/**
 * Returns the stamp, the unique key suffix, that the store gave to the key appended just after (1) or before (-1) this
 * one.
 */
export function nearStamp(key: string, offset: 1 | -1): string | undefined {
  const stamp = stampOf(key);
  return stamp && formatStamp({ ...stamp, position: stamp.position + offset });
}

export function laneOf(priority = 0): string {
  return `${String(PRIORITY_MAX - priority).padStart(4, "0")}/`;
}

/** Returns the value of the key that reserves a job's id. It has what is needed to find the job's own key. */
export function idValueOf({ header: { priority, group } }: StoredJob): Uint8Array {
  return storedValue({ header: { at: 0, priority, group }, payload: NO_BYTES });
}

export class QueueKeys {
  readonly prefix: string;
  readonly jobs: string;
  readonly waiting: string;
  readonly active: string;
  readonly blocked: string;
  readonly ids: string;
  readonly dead: string;
  readonly schedules: string;
  readonly workers: string;
  readonly sequences: string;
  readonly totals: string;
  readonly wakes: string;
  readonly takenBack: string;
  readonly paused: string;
  readonly #defaultLane: string;

  constructor(prefix: string) {
    this.prefix = prefix;
    this.jobs = `${prefix}jobs/`;
    this.waiting = `${this.jobs}waiting/`;
    this.#defaultLane = this.waiting + laneOf();
    this.active = `${this.jobs}active/`;
    this.blocked = `${this.jobs}blocked/`;
    this.ids = `${prefix}job-ids/`;
    this.dead = `${prefix}dead/`;
    this.schedules = `${prefix}schedules/`;
    this.workers = `${prefix}workers/`;
    this.sequences = `${prefix}turns/`;
    this.totals = `${prefix}totals/`;
    this.wakes = `${prefix}wakes/`;
    this.takenBack = `${prefix}taken-back/`;
    this.paused = `${prefix}paused`;
  }

  idPrefix(id: string): string {
    return `${this.ids}${escapeName("the id of a job", id)}/`;
  }

  deadPrefix(id: string): string {
    return `${this.dead}${escapeName("the id of a job", id)}/`;
  }

  endedId(id: string): string {
    return `${this.prefix}ended-ids/${escapeName("the id of a job", id)}`;
  }

  wakesOf(jobKey: string): [ofSnooze: string, ofWaits: string] {
    const key = this.wakes + stampIn(jobKey);
    return [key, key + WOKEN_WAITS];
  }

  returns(jobKey: string): string {
    return `${this.prefix}returns/${jobKey.slice(-STAMP_LENGTH)}`;
  }

  /**
   * Returns the one step that adds a new job. With an id, it is a nested transaction, which fails if the id is taken.
   * A derived id is not checked, and may take two steps (QI3).
   */
  add(job: StoredJob, isOnce = false): TransactionOperation[] {
    const { id, identity } = job.header;
    if (id === undefined || identity === DERIVED_ID) return this.#addUnchecked(job);
    const isFree = [
      isEmpty(this.idPrefix(id)),
      ...(isOnce ? [isAbsent(this.endedId(id)), isEmpty(this.deadPrefix(id))] : []),
    ];
    return [transaction(this.#addUnchecked(job), isFree)];
  }

  #addUnchecked(job: StoredJob): TransactionOperation[] {
    const { group } = job.header;
    if (group === undefined) return this.#enqueue(job);
    const { key, blocked } = this.group(group);
    const first = [{ kind: "set", key, value: NO_BYTES } as const, ...this.#enqueue(job)];
    return [transaction(first, [isAbsent(key)], this.#append(blocked, job, { delayMs: 0 }))];
  }

  /**
   * Returns the steps that queue a job under its priority and due time. The job must have no other key, and if it has a
   * group, it must be that group's current job.
   */
  putInWaitQueue(job: StoredJob): TransactionOperation[] {
    const steps = this.#enqueue(job);
    // The caller may free the job's id just before, and one branch of a transaction cannot both delete and set a key.
    return steps[0]?.kind === "set" ? [transaction(steps)] : steps;
  }

  #enqueue(job: StoredJob): TransactionOperation[] {
    const { id, priority = 0, delayMs = 0, runAt, stamp, used = 0 } = job.header;
    const lane = priority === 0 ? this.#defaultLane : this.waiting + laneOf(priority);
    if (runAt === undefined || used > 0) return this.#append(lane, job, { delayMs });
    if (stamp === undefined) return this.#append(lane, job, { dueAt: runAt });
    const step = { kind: "set", key: lane + stamp, value: storedValue(job) } as const;
    if (id === undefined) return [step];
    return [step, { kind: "set", key: this.idPrefix(id) + nearStamp(stamp, 1), value: idValueOf(job) }];
  }

  #append(prefix: string, job: StoredJob, due: Pick<AppendStep, "delayMs" | "dueAt">): TransactionOperation[] {
    const step = { kind: "append", prefix, value: storedValue(job), ...due } as const;
    const { id } = job.header;
    if (id === undefined) return [step];
    return [step, { kind: "append", prefix: this.idPrefix(id), value: idValueOf(job), ...due }];
  }

  group(group: string): { readonly key: string; readonly blocked: string } {
    const escaped = escapeName("the group", group);
    return { key: `${this.prefix}groups/${escaped}`, blocked: `${this.blocked}${escaped}/` };
  }
}
