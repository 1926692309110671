/**
 * Computes the ids of the jobs that schedules and handlers add. They are the same when such a job is added again after
 * a restore. SPEC.md has the invariants QI1 to QI5.
 */
import { sha256 } from "@aspenjs/runtime/internal/crypto";
import type { AnyQueue, JobHashes, JobSettings } from "../queue-parts.ts";

const HASH_BYTES = 16;

/** The job whose handler adds other jobs. */
export interface Parent {
  readonly id: string;
  readonly identity: string;
}

/** Later releases must compute the same hashes, because a backup may be restored after an upgrade. */
function hashOf(data: Uint8Array | string): string {
  let hash = "";
  for (const byte of sha256(data).subarray(0, HASH_BYTES)) hash += byte.toString(16).padStart(2, "0");
  return hash;
}

export function occurrenceHash({ context }: Pick<AnyQueue, "context">, scheduleKey: string, atMs: number): string {
  return hashOf(JSON.stringify(["occurrence", context.keyspace.prefix + scheduleKey, atMs]));
}

/** Returns the id that the application sees for a job that shares its stored id with the schedule's other jobs (QI5). */
export function publicIdOf(sharedId: string, hash: string): string {
  return `${sharedId}:${hash}`;
}

/** Returns the stored id under which a job with this public id would be, or `undefined` for an id of another form. */
export function sharedIdOf(publicId: string): string | undefined {
  return /^(schedule:.+):[0-9a-f]{32}$/su.exec(publicId)?.[1];
}

/**
 * Computes the hashes of the jobs that one run of a handler adds. A hash depends on the job itself and not on its position.
 * For example, if a handler adds the invoices 1 and 2, and only 2 after a restore, invoice 2 gets the same hash both times.
 */
export class ChildHashes implements JobHashes {
  readonly #parent: Parent;
  /** How many equal jobs the run has added. */
  readonly #counts = new Map<string, number>();

  constructor(parent: Parent) {
    this.#parent = parent;
  }

  next({ context, keys }: AnyQueue, { id, group }: JobSettings, payload: Uint8Array): string {
    const queue = context.keyspace.prefix + keys.prefix;
    const job = JSON.stringify([this.#parent.id, this.#parent.identity, queue, id, group, hashOf(payload)]);
    const count = this.#counts.get(job) ?? 0;
    this.#counts.set(job, count + 1);
    return hashOf(`child ${count} ${job}`);
  }
}
