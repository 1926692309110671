import {
  decodeValueBlob,
  type KeyChange,
  type KeyValueEntry,
  type KeyValueStateMachine,
  type LeaseId,
  type RecordedRevision,
  type Revision,
} from "@aspenjs/kv";
import { WRITE_LEVELS, writeLevelIn } from "@aspenjs/kv/internal";
import type { ValueBlob } from "@aspenjs/ports";
import type { BackupLease } from "@aspenjs/protocol";
import {
  encodeRevision,
  isInChangeFiles,
  type ChangeCursor,
  type ChangePosition,
  type EncodedRevision,
  type RevisionTime,
} from "@aspenjs/protocol/internal";

/** A revision that waits for its file, with what that file needs besides it. */
export interface PendingRevision extends EncodedRevision {
  readonly leases: readonly BackupLease[];
  readonly blobs: readonly ValueBlob[];
}

export type ChangeHistory = Pick<
  KeyValueStateMachine,
  "revision" | "firstRevision" | "changesFrom" | "get" | "lease" | "savedLease"
>;

/** How much of the history is read in one turn of the event loop. */
const PAGE_BYTES = 131_072;
/** A file is due at once when this much waits. The tail stops reading at twice as much. */
const FILE_BYTES = 8 * 1_048_576;
/** The memory of a pending revision besides its encoded changes. */
const REVISION_BYTES = 256;

/**
 * The changes of this node that follow the last stored file. It reads them from the history soon after they are made,
 * because a busy cluster keeps only seconds of history, and a lease cannot be looked up once it has ended. Its memory
 * is bounded, so while the destination is down the rest waits in the history.
 */
export class ChangeTail {
  /** The committed cursor that the tail continues. */
  cursor: ChangeCursor;
  /** The end of the last file that is known to be stored. */
  stored: ChangePosition;
  readonly pending: PendingRevision[] = [];
  readonly #history: ChangeHistory;
  readonly #timeOf: (revision: Revision) => RevisionTime;
  #readRevision: Revision;
  #pendingBytes = 0;

  /** @param cursorRevision the revision that has stored the cursor */
  constructor(
    cursor: ChangeCursor,
    cursorRevision: Revision,
    history: ChangeHistory,
    timeOf: (revision: Revision) => RevisionTime,
  ) {
    this.cursor = cursor;
    this.stored = { revision: cursor.revision, hash: cursor.hash };
    this.#readRevision = readRevisionOf(cursor, cursorRevision);
    this.#history = history;
    this.#timeOf = timeOf;
  }

  /** The revision up to which the destination lacks nothing. */
  get storedRevision(): Revision {
    const [first] = this.pending;
    return first === undefined ? this.#readRevision : first.revision - 1;
  }

  /** Whether the history has dropped revisions that were not read. Only a full backup can bridge that. */
  get hasGap(): boolean {
    return this.#readRevision + 1 < this.#history.firstRevision;
  }

  /** Whether the cluster has write level 7. @throws AspenError as the state machine */
  get hasDeadlines(): boolean {
    return writeLevelIn(this.#history) >= WRITE_LEVELS.deadlines;
  }

  get isFileFull(): boolean {
    return this.#pendingBytes >= FILE_BYTES;
  }

  /** Takes a newer cursor that names the position `stored`. */
  continueAt(cursor: ChangeCursor, cursorRevision: Revision): void {
    this.cursor = cursor;
    this.#readRevision = Math.max(this.#readRevision, readRevisionOf(cursor, cursorRevision));
  }

  /** Reads one page of the history. @returns whether more can be read now @throws AspenError as the state machine */
  readPage(): boolean {
    const isFull = this.#pendingBytes >= 2 * FILE_BYTES;
    if (isFull || this.hasGap || this.#readRevision >= this.#history.revision) return false;
    const page = this.#history.changesFrom(this.#readRevision + 1, PAGE_BYTES);
    if (page.kind === "compacted") return false;
    for (const recorded of page.revisions) {
      this.#add(recorded);
      this.#readRevision = recorded.revision;
    }
    return page.revisions.length > 0 && this.#readRevision < this.#history.revision;
  }

  /** Notes that a file with the first `count` pending revisions is stored. */
  noteStored(count: number): void {
    for (const { revision, hash, body } of this.pending.splice(0, count)) {
      this.stored = { revision, hash };
      this.#pendingBytes -= body.byteLength + REVISION_BYTES;
    }
  }

  #add({ revision, changes, touches: allTouches = [] }: RecordedRevision): void {
    const touches = allTouches.filter(({ key }) => isInChangeFiles(key));
    const puts: KeyValueEntry[] = [];
    const deletedKeys: string[] = [];
    const leases: BackupLease[] = [];
    const blobs: ValueBlob[] = [];
    for (const change of changes) {
      if (!isInChangeFiles(change.kind === "put" ? change.entry.key : change.key)) continue;
      if (change.kind === "delete") {
        deletedKeys.push(change.key);
        continue;
      }
      const { value, leaseId } = change.entry;
      const lease =
        leaseId === undefined ? undefined : (this.#leaseOf(leaseId) ?? this.#formerLeaseOf(leaseId, change.entry));
      const blob = decodeValueBlob(value);
      puts.push(change.entry);
      if (lease !== undefined) leases.push(lease);
      if (blob !== undefined) blobs.push(blob);
    }
    if (puts.length + deletedKeys.length + touches.length === 0) return;
    const before = this.pending.at(-1) ?? this.stored;
    const encoded = encodeRevision(before, { revision, puts, deletedKeys, touches }, this.#timeOf(revision));
    this.pending.push({ ...encoded, leases, blobs: blobs.length === 0 ? blobs : newBlobs(blobs, changes) });
    this.#pendingBytes += encoded.body.byteLength + REVISION_BYTES;
  }

  #leaseOf(leaseId: LeaseId): BackupLease | undefined {
    const history = this.#history;
    if (history.savedLease !== undefined) return history.savedLease(leaseId);
    const lease = history.lease(leaseId);
    return lease && { ...lease, isOwnedByKey: false };
  }

  /** Finds the time to live of a key that was set below write level 7, if the raise has taken away its lease since. */
  #formerLeaseOf(leaseId: LeaseId, { key, modRevision }: KeyValueEntry): BackupLease | undefined {
    const current = this.#history.get(key);
    if (current?.expiry === undefined || current.modRevision !== modRevision) return undefined;
    return { leaseId, ttlMs: current.expiry.ttlMs, isOwnedByKey: true };
  }
}

/**
 * Returns the revision after which the history must be read. It skips the revision of the cursor itself if nothing came
 * between. An idle cluster ends in that state, so no gap opens when the history drops that revision after an hour.
 */
export function readRevisionOf({ readRevision }: ChangeCursor, cursorRevision: Revision): Revision {
  return cursorRevision === readRevision + 1 ? cursorRevision : readRevision;
}

/** Leaves out the blobs that only move to another key, as the payload of a job does. A restore has them already. */
function newBlobs(blobs: readonly ValueBlob[], changes: readonly KeyChange[]): readonly ValueBlob[] {
  const idOf = (blob: ValueBlob | undefined): string => `${blob?.hash} ${blob?.format}`;
  const known = new Set(changes.map(({ previous }) => idOf(previous && decodeValueBlob(previous.value))));
  return blobs.filter((blob) => !known.has(idOf(blob)));
}
