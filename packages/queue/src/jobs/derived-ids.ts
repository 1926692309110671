/**
 * Computes the ids of the jobs that schedules and handlers add. They are the same when such a job is added again after
 * a restore. SPEC.md has the invariants QI1 to QI3.
 */
import { sha256 } from "@aspenjs/runtime/internal/crypto";
import type { AnyQueue } from "../queue-parts.ts";

const HASH_BYTES = 16;

/** The job whose handler adds other jobs. */
export interface Parent {
  readonly id: string;
  readonly identity: string;
}

/** Every release must compute the same hash, because a backup may be restored after an upgrade. */
function hashOf(...parts: readonly (string | number)[]): string {
  let hash = "";
  for (const byte of sha256(JSON.stringify(parts)).subarray(0, HASH_BYTES)) hash += byte.toString(16).padStart(2, "0");
  return hash;
}

export function occurrenceHash({ context }: Pick<AnyQueue, "context">, scheduleKey: string, atMs: number): string {
  return hashOf("occurrence", context.keyspace.prefix + scheduleKey, atMs);
}

/** @param position how many jobs this run of the parent's handler has added to the same queue before */
export function childHash({ context, keys }: AnyQueue, parent: Parent, position: number): string {
  return hashOf("child", parent.id, parent.identity, context.keyspace.prefix + keys.prefix, position);
}
