/** The metrics of queues, locks, semaphores and elections. They belong to the cluster, so they have no label `node`. */
import type { MetricFamily, MetricSample } from "./exposition.ts";

/** The state of one queue. */
export interface QueueReading {
  readonly name: string;
  readonly waiting: number;
  readonly delayed: number;
  readonly active: number;
  readonly dead: number;
  /** How long the oldest waiting job has been due; `undefined` if no job waits. */
  readonly oldestWaitMs: number | undefined;
  readonly workerCount: number;
  /** The total counts of completed jobs and of failed attempts. Neither may decrease when a worker leaves. */
  readonly completed: number;
  readonly failed: number;
}

/** The state of one lock, semaphore or election. */
export interface LockReading {
  readonly kind: "lock" | "semaphore" | "election";
  readonly name: string;
  readonly holderCount: number;
  readonly waiterCount: number;
  /** How long the first waiter has waited; `undefined` if there is none. */
  readonly oldestWaitMs: number | undefined;
}

/** The queues and locks of a cluster. A part that could not be read is `undefined`. */
export interface CoordinationReading {
  readonly queues: readonly QueueReading[] | undefined;
  readonly locks: readonly LockReading[] | undefined;
  /** How many further queues and locks were left out to limit the number of time series. */
  readonly omitted: { readonly queues: number; readonly locks: number };
  /** The time since the queues and locks were read. */
  readonly ageMs: number;
}

const MS_PER_SECOND = 1_000;
const JOB_STATES = ["waiting", "delayed", "active", "dead"] as const;
const PARTS = ["queues", "locks"] as const;

/** The metrics of queues and locks, for `expositionText`. */
export function coordinationFamilies(reading: CoordinationReading): readonly MetricFamily[] {
  const { queues = [], locks = [], omitted, ageMs } = reading;
  const ofQueues = (value: (queue: QueueReading) => number): readonly MetricSample[] =>
    queues.map((queue) => ({ labels: { queue: queue.name }, value: value(queue) }));
  const ofLocks = (value: (lock: LockReading) => number): readonly MetricSample[] =>
    locks.map((lock) => ({ labels: { kind: lock.kind, name: lock.name }, value: value(lock) }));
  const jobs = queues.flatMap((queue) =>
    JOB_STATES.map((state) => ({ labels: { queue: queue.name, state }, value: queue[state] })),
  );
  const up = PARTS.map((part) => ({ labels: { part }, value: reading[part] === undefined ? 0 : 1 }));
  const cut = PARTS.map((part) => ({ labels: { part }, value: omitted[part] }));
  const completed = ofQueues((queue) => queue.completed);
  const failed = ofQueues((queue) => queue.failed);
  const holders = ofLocks((lock) => lock.holderCount);
  const waiters = ofLocks((lock) => lock.waiterCount);
  const workers = ofQueues((queue) => queue.workerCount);
  const age = [{ labels: {}, value: ageMs / MS_PER_SECOND }];
  return [
    gauge("aspen_queue_jobs", "Jobs by state: waiting, delayed, active or dead.", jobs),
    gauge("aspen_queue_oldest_wait_seconds", "How long the oldest waiting job has been due, or 0.", ofQueues(waitOf)),
    gauge("aspen_queue_workers", "Workers of the queue.", workers),
    counter("aspen_queue_completed_jobs_total", "Jobs that workers have completed.", completed),
    counter("aspen_queue_failed_attempts_total", "Attempts that have failed, retried or not.", failed),
    gauge("aspen_lock_holders", "Holders of a lock or a semaphore, or the leader of an election.", holders),
    gauge("aspen_lock_waiters", "Calls that wait for a lock, a semaphore or an election.", waiters),
    gauge("aspen_lock_oldest_wait_seconds", "How long the first in line has waited, or 0.", ofLocks(waitOf)),
    gauge("aspen_coordination_up", "1 if the queues or the locks could be read, 0 if not.", up),
    gauge("aspen_coordination_omitted", "Queues or locks without metrics, because there are too many.", cut),
    gauge("aspen_coordination_age_seconds", "Time since the queues and locks were read.", age),
  ];
}

function waitOf({ oldestWaitMs = 0 }: QueueReading | LockReading): number {
  return oldestWaitMs / MS_PER_SECOND;
}

function gauge(name: string, help: string, samples: readonly MetricSample[]): MetricFamily {
  return { name, type: "gauge", help, samples };
}

function counter(name: string, help: string, samples: readonly MetricSample[]): MetricFamily {
  return { name, type: "counter", help, samples };
}
