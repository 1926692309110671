/**
 * Bugs to plant, at least one for each primitive besides queues. A bug's name starts with the checker that finds it.
 */
import type { Canary } from "@aspenjs/canary";

const SOURCES = "packages/coordination/src";

export const COORDINATION_CANARIES: readonly (Canary & { readonly why: string })[] = [
  {
    name: "lock-guard-outlives-the-hold",
    why: "a holder that was paused writes with its guard after it has lost the lock",
    file: `${SOURCES}/locks/lock-handle.ts`,
    find: 'operator: "=", number: token }',
    replace: 'operator: key.startsWith("lock/") ? "<" : "=", number: token + Number(key.startsWith("lock/")) }',
  },
  {
    name: "semaphore-guard-outlives-the-hold",
    why: "a holder that was paused writes with its guard after it has lost its permits",
    file: `${SOURCES}/locks/lock-handle.ts`,
    find: 'operator: "=", number: token }',
    replace: 'operator: key.startsWith("sem") ? "<" : "=", number: token + Number(key.startsWith("sem")) }',
  },
  {
    name: "semaphore-counts-holders",
    why: "a holder of several permits counts as one",
    file: `${SOURCES}/locks/wait-queue.ts`,
    find: "permits >= 1 ? permits : EXCLUSIVE_WEIGHT",
    replace: "permits >= 1 ? 1 : EXCLUSIVE_WEIGHT",
  },
  {
    name: "election-reports-the-last-candidate",
    why: "observers take a candidate that waits for the leader",
    file: `${SOURCES}/locks/election.ts`,
    find: "prefix }, limit: 1 }",
    replace: "prefix }, limit: 1, reverse: true }",
  },
  {
    name: "barrier-opens-early",
    why: "the parties pass before the last one has arrived",
    file: `${SOURCES}/locks/barrier.ts`,
    find: "number: parties - 1",
    replace: "number: parties - 2",
  },
  {
    name: "counter-repeats-an-unknown-outcome",
    why: "an addition whose answer was lost is sent again as a new one",
    file: `${SOURCES}/numbers/counter.ts`,
    find: "[await addTo(context, step, signal)]",
    replace: "[await addTo(context, step, signal).catch(() => addTo(context, step))]",
  },
  {
    name: "sequence-blocks-overlap",
    why: "a block starts with the last number of the one before it",
    file: `${SOURCES}/numbers/counter.ts`,
    find: "next = last - block + 1;",
    replace: "next = Math.max(1, last - block);",
  },
  {
    name: "rate-limit-allows-one-more",
    why: "a bucket holds one call more than its burst",
    file: "packages/store-kit/src/primitives/buckets.ts",
    find: "const max = timeUsOf(burst);",
    replace: "const max = timeUsOf(burst + 1);",
  },
  {
    name: "transact-ignores-its-scans",
    why: "a transaction commits although a range that it has scanned has changed",
    file: "packages/queue/src/transactions/draft.ts",
    find: "this.compares.push(...compares);",
    replace: 'this.compares.push(...compares.filter((compare) => !("range" in compare)));',
  },
  {
    name: "transact-misses-a-deletion",
    why: "a transaction commits although a key was deleted from a range that it has scanned",
    file: "packages/queue/src/transactions/draft.ts",
    find: '{ range, target: "count", operator: "=", number: entries.length },',
    replace: "",
  },
  {
    name: "service-forgets-an-update",
    why: "a registration returns with its first value after its lease was lost",
    file: `${SOURCES}/members/presence.ts`,
    find: "this.#value = update ?? before;",
    replace: "this.#value = update ?? this.#request.value;",
  },
  {
    name: "partitions-move-before-the-handler-ends",
    why: "a partition is released as soon as its handler is told to stop",
    file: `${SOURCES}/members/partition-member.ts`,
    find: "await handler(partition, handle);",
    replace: "void handler(partition, handle);",
  },
  {
    name: "schedule-adds-without-comparing",
    why: "two processes both add the job of an occurrence",
    file: "packages/queue/src/schedules/advance.ts",
    find: "transaction(all, [isUnchanged(key, modRevision)])",
    replace: "transaction(all)",
  },
];
