/** The steps that take a job out of its queue, and those for the job that follows it. `queue-keys.ts` has the layout. */
import type { TransactionOperation } from "@aspenjs/api";
import { escapeName } from "../../names.ts";
import { transaction } from "../../transactions/write-batcher.ts";
import { isEmpty, moveOne, NO_BYTES, prefixRange, UNSORTED_LANE, type QueueKeys } from "../queue-keys.ts";
import { storedValue, type JobHeader, type StoredJob } from "../stored-job.ts";

type Steps = TransactionOperation[];

/** A step that changes nothing. A full store takes the small keys of a transaction with a move (FS6 of the cluster). */
export function emptyMove({ waiting }: QueueKeys): TransactionOperation {
  return { kind: "move", from: waiting, limit: 0 };
}

export function dataPrefix({ prefix }: QueueKeys, origin: string): string {
  return `${prefix}job-data/${origin}/`;
}

export function dropData(keys: QueueKeys, origin: string | undefined): Steps {
  return origin === undefined ? [] : [{ kind: "deleteRange", range: prefixRange(dataPrefix(keys, origin)) }];
}

/** Deletes the keys of a job, and keeps its group for it. */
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

/** The same for a job that has completed or died, whose successor then takes its id. */
export function finish(keys: QueueKeys, key: string, header: Pick<JobHeader, "id" | "group">): Steps {
  const steps = takeOutOfGroup(keys, key, header);
  return header.id === undefined ? steps : [...steps, ...promoteSuccessor(keys, header.id)];
}

/** Where the successors are, each under its id. */
export function successorsPrefix({ prefix }: QueueKeys): string {
  return `${prefix}successors/`;
}

function successorPrefix(keys: QueueKeys, id: string): string {
  return `${successorsPrefix(keys)}${escapeName("the id of a job", id)}/`;
}

/** The two keys get neighbouring stamps, as those of a job in line have, and keep them when they are moved. */
export function storeSuccessor(keys: QueueKeys, id: string, job: StoredJob): Steps {
  const prefix = successorPrefix(keys, id);
  const idValue = storedValue({ header: { at: 0, priority: job.header.priority }, payload: NO_BYTES });
  return [
    ...dropSuccessor(keys, id),
    { kind: "append", prefix: `${prefix}job/`, value: storedValue(job) },
    { kind: "append", prefix: `${prefix}id/`, value: idValue },
  ];
}

export function dropSuccessor(keys: QueueKeys, id: string): Steps {
  return [{ kind: "deleteRange", range: prefixRange(successorPrefix(keys, id)) }];
}

/** The id must be free. */
export function promoteSuccessor(keys: QueueKeys, id: string): Steps {
  const prefix = successorPrefix(keys, id);
  return [moveOne(`${prefix}job/`, keys.waiting + UNSORTED_LANE), moveOne(`${prefix}id/`, keys.idPrefix(id))];
}
