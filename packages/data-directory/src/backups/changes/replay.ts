/**
 * Applies the files of changes that follow a full backup.
 *
 * Invariants
 * KBC1  The result is the state of the cluster at one revision: revisions are applied whole, in order, and without a gap.
 * KBC2  Nothing of a file is applied unless the whole file is intact.
 * KBC3  If two files after the backup contradict each other, the restore fails until one branch is chosen.
 * KBC4  A key with an expiry keeps the deadline of its last write or touch.
 */
import type { KeyValueEntry, Revision } from "@aspenjs/kv";
import type { BackupDestination } from "@aspenjs/ports";
import type { BackupHead, BackupLease } from "@aspenjs/protocol";
import {
  CHANGE_CURSOR_KEY,
  changeCursorOf,
  encodeRestoreNote,
  RESTORE_NOTE_KEY,
  type ChangeCursor,
  type ChangePosition,
  type StoredRevision,
} from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import type { BackupName } from "../destination-files.ts";
import { DocumentReplay, type DocumentTarget } from "../documents/replay-documents.ts";
import { changesAmong, changesPrefix, dateOfMoment, type StoredChanges } from "./change-names.ts";
import { changeTree, furthestOf, pathTo } from "./change-paths.ts";
import { ForkCheck } from "./fork-check.ts";
import { ChangeReader, type AddBlob } from "./read-changes.ts";
import { RestoredLeases, type LeaseKeyCounts } from "./restored-leases.ts";

export interface ReplayOptions {
  readonly destination: BackupDestination;
  readonly backup: BackupName;
  /** Leaves out the changes that were made after this time. */
  readonly atMs?: number | undefined;
  /** The name of the last file of changes to apply. It chooses a branch at a fork. */
  readonly lastName?: string | undefined;
  /** Called after each file. It may throw to abandon the restore. */
  readonly onProgress?: (doneBytes: number, totalBytes: number) => void;
  readonly signal: AbortSignal;
}

/** The state that is being restored. It has the entries of the full backup already. */
export interface ReplayTarget {
  readonly addBlob: AddBlob;
  /** Without it, the files of documents are only checked for damage. */
  readonly addDocument?: DocumentTarget["addDocument"];
  /** Sets and deletes keys. No key appears twice. */
  change(puts: readonly KeyValueEntry[], deletedKeys: readonly string[]): Promise<void>;
  /** Replaces the entries of those keys that exist. `rewrite` keeps the key and the value. */
  update(keys: Iterable<string>, rewrite: (entry: KeyValueEntry) => KeyValueEntry): Promise<void>;
  leaseKeyCounts(): Promise<LeaseKeyCounts>;
}

/** How far a restore has come. */
export interface Replayed {
  readonly revision: Revision;
  readonly logTimeMs: number;
  /** The time of the last change that was applied, or the time of the backup if that is later. */
  readonly momentMs: number;
  /** How many files of changes were read. */
  readonly fileCount: number;
  /** Whether the restore has come up to a change that was made after `atMs`. */
  readonly isAtTime: boolean;
  /** Whether the keys end before a gap or a damaged file. Otherwise a problem concerns only documents. */
  readonly isEarly: boolean;
  /** Why later changes at the destination were left out, if any were. */
  readonly problem: string | undefined;
}

/** Changes are merged in memory until files of this size have been read, so that a busy key is stored only once. */
const MERGED_BYTES_MAX = 16 * 1_048_576;

/** Carries one restore from its full backup to the latest change. */
export class Replay {
  readonly #options: ReplayOptions;
  readonly #documents: DocumentReplay;
  #cursor: ChangeCursor | undefined;
  #outcome: Replayed | undefined;
  #end: ChangePosition | undefined;

  constructor(options: ReplayOptions) {
    this.#options = options;
    this.#documents = new DocumentReplay(options);
  }

  /** The result of `run`. */
  get outcome(): Replayed {
    assert(this.#outcome !== undefined, "the changes have been applied");
    return this.#outcome;
  }

  /** Call it with all entries of the full backup. @throws AspenError `unsupported` */
  noteEntries(entries: readonly KeyValueEntry[]): void {
    this.#documents.noteEntries(entries);
    const entry = entries.find(({ key }) => key === CHANGE_CURSOR_KEY);
    if (entry === undefined) return;
    const cursor = changeCursorOf(entry);
    // The cursor may be left from the series that this cluster was restored from (see `migrations/first-series-format.ts`).
    if (cursor.seriesId === this.#options.backup.seriesId) this.#cursor = cursor;
  }

  /**
   * Applies the changes, and returns the leases of the resulting state.
   * @throws AspenError `conflict`: see `forkedFilesOf` and `isTooNewError`; `not_found`: `lastName` does not follow the
   * backup; as the destination and the target
   */
  async run(head: BackupHead, leases: readonly BackupLease[], target: ReplayTarget): Promise<readonly BackupLease[]> {
    const { destination, backup, signal } = this.#options;
    const listed = await destination.list(changesPrefix(backup.seriesId), signal);
    const change: ReplayTarget["change"] = (puts, deletedKeys) => {
      this.#documents.noteEntries(puts, deletedKeys);
      return target.change(puts, deletedKeys);
    };
    const state = new ReplayedState(head, leases, { ...target, change });
    const ofKeys = await this.#walk(changesAmong(listed), head, state);
    const settled = await state.finish();
    const { addBlob, addDocument = async () => {} } = target;
    const ofDocuments = await this.#documents.run(listed, { addBlob, addDocument });
    const problem = ofKeys && ofDocuments ? `${ofKeys}. Also, ${ofDocuments}` : (ofKeys ?? ofDocuments);
    const ending = { isAtTime: state.isAtTime, isEarly: ofKeys !== undefined };
    this.#outcome = { ...state.reached, ...ending, problem };
    return settled;
  }

  /** Returns the entry that records in the new cluster what was restored. Call it after `run`. */
  noteEntry(firstRevision: Revision): KeyValueEntry {
    const { backup, atMs, lastName } = this.#options;
    const { revision, momentMs, problem, isEarly } = this.outcome;
    // Files that were left out would contradict those that the restored cluster adds.
    const isWhole = this.#cursor !== undefined && !isEarly && atMs === undefined && lastName === undefined;
    const note = { origin: backup.name, momentMs, problem, firstRevision, end: isWhole ? this.#end : undefined };
    const value = encodeRestoreNote(note);
    return { key: RESTORE_NOTE_KEY, value, createRevision: revision, modRevision: revision, version: 1 };
  }

  /** Follows the longest path. After an unusable file, it tries the other branches. @returns why it ended early */
  async #walk(files: readonly StoredChanges[], head: BackupHead, state: ReplayedState): Promise<string | undefined> {
    const { destination, backup, atMs = Infinity, lastName, onProgress, signal } = this.#options;
    const root = this.#cursor ?? { revision: head.revision, hash: "" };
    const tree = changeTree(files, root);
    const last = files.find(({ name }) => name === lastName);
    if (lastName !== undefined && (last === undefined || !tree.has(last))) {
      const problem = `${lastName} is not among the files of changes that follow ${backup.name} without a gap`;
      throw new AspenError("not_found", `${problem}; "aspen backup ls" names the last one that does`);
    }
    const usable = new Set(last === undefined ? tree.keys() : pathTo(tree, last));
    const check = new ForkCheck(usable, root, destination.location);
    const reader = new ChangeReader(destination, signal);
    let problem: string | undefined;
    /** The first revision that was made after `atMs`. */
    let endRevision = Infinity;
    for (let isDone = false; !isDone;) {
      const path = pathTo(changeTree([...usable], root)).filter(({ to }) => to.revision > check.revision);
      const totalBytes = path.reduce((sum, { byteLength }) => sum + byteLength, 0);
      let doneBytes = 0;
      isDone = true;
      for (const [at, file] of path.entries()) {
        // Past the chosen moment, files are read only to compare the branches that begin before it.
        if (check.revision >= endRevision && !check.isOpenBefore(endRevision)) break;
        reader.readAhead(path, at);
        const read = await reader.read(file, state.addBlob);
        if (read.kind === "unusable") {
          problem ??= read.problem;
          usable.delete(file);
          isDone = false;
          break;
        }
        const revisions = check.pass(file, read.revisions);
        endRevision = Math.min(endRevision, revisions.find(({ wallMs }) => wallMs > atMs)?.revision ?? Infinity);
        state.isAtTime = endRevision < Infinity;
        if (endRevision <= head.revision) throw tooNewError(backup);
        const wanted = revisions.filter(({ revision }) => revision > head.revision && revision < endRevision);
        await state.apply(wanted, read.leases, file.byteLength);
        onProgress?.((doneBytes += file.byteLength), totalBytes);
      }
    }
    // After an unusable file, the end of another branch may still be unchecked.
    if (problem === undefined) this.#end = check.position;
    const later = last ?? furthestOf(files.filter((file) => tree.has(file) || file.backupNumber >= backup.number));
    if (endRevision < Infinity || later === undefined || later.to.revision <= state.reached.revision) return undefined;
    const cause = problem ?? "a file of changes is missing, or the cluster could not store some changes";
    return `${cause}, so the changes up to ${dateOfMoment(later.momentMs)} cannot be restored`;
  }
}

/** Merges revisions, and passes them to the target. */
class ReplayedState {
  reached: Omit<Replayed, "isAtTime" | "isEarly" | "problem">;
  isAtTime = false;
  readonly addBlob: AddBlob;
  readonly #ofBackup: readonly BackupLease[];
  readonly #target: ReplayTarget;
  readonly #merged = new Map<string, KeyValueEntry | undefined>();
  /** The deadlines of the keys that were touched after their last merged change. */
  readonly #touched = new Map<string, number>();
  #mergedBytes = 0;
  #leases: RestoredLeases | undefined;

  constructor({ revision, logTimeMs, createdMs }: BackupHead, leases: readonly BackupLease[], target: ReplayTarget) {
    this.reached = { revision, logTimeMs, momentMs: createdMs, fileCount: 0 };
    this.addBlob = target.addBlob;
    this.#ofBackup = leases;
    this.#target = target;
  }

  async apply(revisions: readonly StoredRevision[], leases: readonly BackupLease[], fileBytes: number): Promise<void> {
    const last = revisions.at(-1);
    if (last === undefined) return;
    this.#leases ??= new RestoredLeases(this.#ofBackup, await this.#target.leaseKeyCounts());
    const boundIds = new Set<number | undefined>();
    for (const { puts, deletedKeys, touches = [] } of revisions) {
      for (const key of deletedKeys) this.#merge(key, undefined);
      for (const entry of puts) {
        this.#merge(entry.key, entry);
        boundIds.add(entry.leaseId);
      }
      for (const { key, deadlineMs } of touches) this.#touched.set(key, deadlineMs);
    }
    this.#leases.add(leases.filter(({ leaseId }) => boundIds.has(leaseId)));
    this.reached = {
      revision: last.revision,
      logTimeMs: Math.max(this.reached.logTimeMs, last.logTimeMs),
      momentMs: Math.max(this.reached.momentMs, last.wallMs),
      fileCount: this.reached.fileCount + 1,
    };
    this.#mergedBytes += fileBytes;
    if (this.#mergedBytes < MERGED_BYTES_MAX) return;
    await this.#flush(this.#leases);
    if (this.#leases.isCrowded) this.#leases.settle(await this.#target.leaseKeyCounts());
  }

  /** Stores what is left, and returns the leases of the state. */
  async finish(): Promise<readonly BackupLease[]> {
    if (this.#leases === undefined) return this.#ofBackup;
    await this.#flush(this.#leases);
    return this.#leases.settle(await this.#target.leaseKeyCounts());
  }

  #merge(key: string, entry: KeyValueEntry | undefined): void {
    this.#merged.set(key, entry);
    this.#touched.delete(key);
  }

  async #flush(leases: RestoredLeases): Promise<void> {
    const puts = [...this.#merged.values()].filter((entry) => entry !== undefined);
    const deletedKeys = [...this.#merged].flatMap(([key, entry]) => (entry === undefined ? key : []));
    this.#merged.clear();
    this.#mergedBytes = 0;
    await this.#target.change(puts, deletedKeys);
    await this.#target.update(this.#touched.keys(), ({ leaseId, ...entry }) => {
      // A key that was set below write level 7 has its time to live in a lease.
      const ttlMs = entry.expiry?.ttlMs ?? leases.ttlMsOf(leaseId);
      return { ...entry, expiry: { ttlMs, deadlineMs: this.#touched.get(entry.key) as number } };
    });
    this.#touched.clear();
  }
}

/** Whether a restore has failed because its backup has a change from after `atMs`. An earlier backup can serve. */
export function isTooNewError(error: unknown): boolean {
  return AspenError.isCode(error, "conflict") && error.details["reason"] === "tooNew";
}

function tooNewError({ name }: BackupName): AspenError {
  return new AspenError("conflict", `${name} has changes from after that time`, { details: { reason: "tooNew" } });
}
