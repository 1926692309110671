/** Bugs of job queues. The checkers `queue` and `kept-queue` find them. */
import type { Canary } from "@aspenjs/canary";

const SOURCES = "packages/coordination/src/queue";

export const QUEUE_CANARIES: readonly (Canary & { readonly why: string })[] = [
  {
    name: "queue-ignores-a-busy-group",
    why: "a job starts while an earlier one of its group waits or runs",
    file: `${SOURCES}/queue-keys.ts`,
    find: "transaction(first, [isAbsent(key)],",
    replace: "transaction(first, [],",
  },
  {
    name: "queue-acknowledges-without-its-guard",
    why: "a worker that has lost its lease commits the effect of a job that another worker has taken",
    file: `${SOURCES}/worker/worker-loop.ts`,
    find: "...this.#own.guard,",
    replace:
      '...(batch.length > 0 && batch.every(({ attempt }) => attempt.outcome?.kind === "committed") ? [] : this.#own.guard),',
  },
  {
    name: "queue-gives-up-with-its-lease",
    why: "a worker drops a job whose lease has ended, although no other worker has taken it",
    file: `${SOURCES}/worker/worker-jobs.ts`,
    find: "entry.version > version + 1",
    replace: "true",
  },
  {
    name: "queue-runs-one-id-twice",
    why: "a worker starts a job while its handler that has timed out still runs",
    file: `${SOURCES}/worker/attempt.ts`,
    find: "host.runningIds.has(this.id)",
    replace: "false",
  },
  {
    name: "queue-frees-a-slot-early",
    why: "a handler that outlasts its attempt does not count towards the concurrency",
    file: `${SOURCES}/worker/worker-loop.ts`,
    find: "if (!attempt.isRunning) this.#slots.delete(attempt);",
    replace: "if (true) this.#slots.delete(attempt);",
  },
  {
    name: "queue-forgets-steps-in-a-crash",
    why: "the next worker runs the steps again that a crashed one has stored",
    file: `${SOURCES}/worker/attempt.ts`,
    find: "this.#isSuspect || this.#data !== undefined",
    replace: "this.#data !== undefined",
  },
  {
    name: "queue-step-returns-unstored",
    why: "a step resolves before its result is stored",
    file: `${SOURCES}/worker/worker-loop.ts`,
    find: "return write.promise;",
    replace: 'return steps[0]?.kind === "set" ? Promise.race([write.promise, undefined]) : write.promise;',
  },
  {
    name: "queue-cancels-unnoticed",
    why: "a cancellation leaves the worker's key alone, so the outcome of the job still counts",
    file: `${SOURCES}/jobs/control.ts`,
    find: ', { kind: "set", key, value: alive.value, keepLifetime: true }',
    replace: ', ...(steps[0].kind === "delete" ? [] : [{ kind: "set", key, value: alive.value, keepLifetime: true }])',
  },
  {
    name: "queue-cancels-without-a-signal",
    why: "the handler of a cancelled job is not told",
    file: `${SOURCES}/worker/attempt.ts`,
    find: "this.#abort(attemptOver());",
    replace: "",
  },
  {
    name: "queue-cancel-leaves-steps",
    why: "the steps of a cancelled job stay for ever",
    file: `${SOURCES}/jobs/control.ts`,
    find: "...keys.dropData(originOf(entry, header)),",
    replace: "",
  },
  {
    name: "queue-snooze-uses-an-attempt",
    why: "a snooze counts like a failure",
    file: `${SOURCES}/worker/outcomes.ts`,
    find: "id, used: number - 1,",
    replace: "id, used: number,",
  },
  {
    name: "queue-snooze-ends-early",
    why: "a job snoozes for half of its time",
    file: `${SOURCES}/worker/attempt.ts`,
    find: "delayMs: decision.delayMs",
    replace: "delayMs: decision.delayMs / 2",
  },
  {
    name: "queue-snooze-misses-a-wake-up",
    why: "a job that is woken just before it snoozes sleeps on",
    file: `${SOURCES}/worker/attempt.ts`,
    find: 'this.#wokenRevision > this.#usedRevision && kind === "snoozed"',
    replace: "false",
  },
  {
    name: "queue-keeps-too-few",
    why: "trimming leaves one completed job less than it should",
    file: `${SOURCES}/worker/sweeper.ts`,
    find: 'state: "completed", count,',
    replace: 'state: "completed", count: count - 1,',
  },
  {
    name: "queue-keeps-beyond-the-age",
    why: "completed jobs do not expire",
    file: `${SOURCES}/jobs/retention.ts`,
    find: "{ ttlMs: retention.ageMs }",
    replace: "{}",
  },
  {
    name: "queue-trims-the-newest-dead",
    why: "the newest dead letters are deleted in place of the oldest",
    file: `${SOURCES}/worker/sweeper.ts`,
    find: "stampIn(right), stampIn(left)",
    replace: "stampIn(left), stampIn(right)",
  },
  {
    name: "queue-replaces-a-running-job",
    why: "a job that runs is replaced as if it waited",
    file: `${SOURCES}/jobs/control.ts`,
    find: 'replace === "always" ||',
    replace: "true ||",
  },
  {
    name: "queue-claims-while-paused",
    why: "workers take jobs of a paused queue",
    file: `${SOURCES}/worker/worker-loop.ts`,
    find: "[isAbsent(keys.paused)]",
    replace: "[]",
  },
];
