/**
 * Builds the transaction steps that take a job out of its queue, and that let the next job of its group or with its id
 * follow. `queue-keys.ts` has the layout of the keys.
 */
import type { TransactionOperation } from "@aspenjs/kv";
import { escapeName, transaction } from "@aspenjs/store-kit/internal/primitives";
import { idValueOf, isEmpty, moveOne, prefixRange, type QueueKeys, UNSORTED_LANE } from "../queue-keys.ts";
import { type JobHeader, type StoredJob, storedValue } from "../stored-job.ts";

type Steps = TransactionOperation[];

/**
 * Returns a `move` that moves nothing. It gets a small write into a full store, because that still accepts small keys
 * in a transaction that has a move (FS6 in the cluster's specification).
 */
export function emptyMove({ waiting }: QueueKeys): TransactionOperation {
  return { kind: "move", from: waiting, limit: 0 };
}

export function dataPrefix({ prefix }: QueueKeys, origin: string): string {
  return `${prefix}job-data/${origin}/`;
}

/** Returns the key that a `wake` writes if it leaves a suspended job asleep. */
export function wokenKey(keys: QueueKeys, origin: string): string {
  return `${dataPrefix(keys, origin)}woken`;
}

export function dropData(keys: QueueKeys, origin: string | undefined): Steps {
  return origin === undefined ? [] : [{ kind: "deleteRange", range: prefixRange(dataPrefix(keys, origin)) }];
}

/**
 * Returns the steps that delete a job's key and free its id. Its group stays taken, so the next job of the group still
 * waits.
 */
export function takeOut(keys: QueueKeys, key: string, { id }: Pick<JobHeader, "id">): Steps {
  const deletion = { kind: "delete", key } as const;
  return id === undefined ? [deletion] : [deletion, { kind: "deleteRange", range: prefixRange(keys.idPrefix(id)) }];
}

/** Deletes the keys of a job that is waiting or active, and lets the next one of its group follow. */
export function takeOutOfGroup(keys: QueueKeys, key: string, header: Pick<JobHeader, "id" | "group">): Steps {
  const steps = takeOut(keys, key, header);
  if (header.group === undefined) return steps;
  const { key: groupKey, blocked } = keys.group(header.group);
  const next = moveOne(blocked, keys.waiting + UNSORTED_LANE);
  return [...steps, transaction([{ kind: "delete", key: groupKey }], [isEmpty(blocked)], [next])];
}

/**
 * Returns the steps that remove a job that has completed or died. They let the next job of its group follow, and queue
 * the job that `replace: "next"` has stored for its id.
 */
export function finish(keys: QueueKeys, key: string, header: Pick<JobHeader, "id" | "group">): Steps {
  const steps = takeOutOfGroup(keys, key, header);
  return header.id === undefined ? steps : [...steps, ...promoteSuccessor(keys, header.id)];
}

/**
 * Returns the prefix of the successors: jobs from `replace: "next"`, which wait until the job with their id has ended.
 */
export function successorsPrefix({ prefix }: QueueKeys): string {
  return `${prefix}successors/`;
}

export function successorPrefix(keys: QueueKeys, id: string): string {
  return `${successorsPrefix(keys)}${escapeName("the id of a job", id)}/`;
}

/**
 * Returns the steps that store a job to run after the current one with this id. The job's key and the key for its id
 * get consecutive stamps, as those of any queued job have, and keep them when they are moved into the queue.
 */
export function storeSuccessor(keys: QueueKeys, id: string, job: StoredJob): Steps {
  const prefix = successorPrefix(keys, id);
  return [
    ...dropSuccessor(keys, id),
    { kind: "append", prefix: `${prefix}job/`, value: storedValue(job) },
    { kind: "append", prefix: `${prefix}id/`, value: idValueOf(job) },
  ];
}

export function dropSuccessor(keys: QueueKeys, id: string): Steps {
  return [{ kind: "deleteRange", range: prefixRange(successorPrefix(keys, id)) }];
}

/**
 * Returns the steps that move the job that waits for this id, if there is one, into the queue. The id must be free by
 * then.
 */
export function promoteSuccessor(keys: QueueKeys, id: string): Steps {
  const prefix = successorPrefix(keys, id);
  return [moveOne(`${prefix}job/`, keys.waiting + UNSORTED_LANE), moveOne(`${prefix}id/`, keys.idPrefix(id))];
}
