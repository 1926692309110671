import { tryDecode } from "@aspenjs/codec/internal";
import { backupOfName } from "@aspenjs/data-directory/internal";
import type { KeyValueStateMachine, RecordedRevision, Revision } from "@aspenjs/kv";
import { changedKey } from "@aspenjs/kv/internal";
import {
  CLOCK_RECORD_KEY,
  decodeRestoreNote,
  isInChangeFiles,
  LARGE_VALUE_MEMBERS_KEY,
  RESTORE_NOTE_KEY,
  type BackupLedger,
  type ChangeCursor,
  type RestoreNote,
} from "@aspenjs/protocol/internal";
import { noteOfRestore } from "../../../migrations/restore-note.ts";

const SCAN_BYTES = 65_536;

/** What a cluster knows of its start, while it has restored itself and has no full backup of its own. */
export class RestoredStart {
  readonly #machine: Pick<KeyValueStateMachine, "get" | "revision" | "changesFrom">;
  /** Up to this revision, the cluster is known to have changed nothing. */
  #unchangedRevision: Revision | undefined;
  #hasChanged = false;

  constructor(machine: Pick<KeyValueStateMachine, "get" | "revision" | "changesFrom">) {
    this.#machine = machine;
  }

  /**
   * Whether the cluster has changed nothing since the restore. It needs no files of its own then, so a service that loses
   * its disks again and again does not fill the destination with copies of one state.
   */
  isUnchanged(ledger: BackupLedger | undefined): boolean {
    const note = this.#hasChanged ? undefined : this.#noteOf(ledger);
    if (note === undefined) return false;
    const machine = this.#machine;
    for (this.#unchangedRevision ??= note.firstRevision; this.#unchangedRevision < machine.revision;) {
      const page = machine.changesFrom(this.#unchangedRevision + 1, SCAN_BYTES);
      this.#hasChanged = page.kind === "compacted" || page.revisions.some(changesData);
      if (page.kind === "compacted" || this.#hasChanged) return false;
      this.#unchangedRevision = page.revisions.at(-1)?.revision ?? machine.revision;
    }
    return true;
  }

  /** Returns the cursor at which the cluster's changes continue those of its origin, if they can (KAC4). */
  cursor(ledger: BackupLedger): ChangeCursor | undefined {
    const note = this.#noteOf(ledger);
    const origin = backupOfName(note?.origin);
    if (note?.end === undefined || origin === undefined) return undefined;
    const numbers = { backupNumber: origin.number, baseNumber: origin.number };
    return { ...note.end, ...numbers, seriesId: ledger.seriesId, readRevision: note.firstRevision };
  }

  #noteOf(ledger: BackupLedger | undefined): RestoreNote | undefined {
    if (ledger?.origin === undefined || ledger.verified?.name !== ledger.origin) return undefined;
    const entry = this.#machine.get(RESTORE_NOTE_KEY);
    return noteOfRestore(entry && tryDecode(decodeRestoreNote, entry.value), ledger.origin);
  }
}

function changesData({ changes, touches = [] }: RecordedRevision): boolean {
  return changes.some((change) => isData(changedKey(change))) || touches.some(({ key }) => isData(key));
}

/** Every new cluster writes two of the keys that backups hold by itself. */
function isData(key: string): boolean {
  return isInChangeFiles(key) && key !== CLOCK_RECORD_KEY && key !== LARGE_VALUE_MEMBERS_KEY;
}
