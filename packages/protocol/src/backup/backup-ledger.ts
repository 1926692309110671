/** What a cluster stores about its automatic backups. See SPEC.md, section 11. */
import { decodeRow, encodeRow } from "@aspenjs/codec";
import { mustDecode } from "@aspenjs/codec/internal";
import { limits, type KeyValueEntry } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import { protocolLimits } from "../limits.ts";
import { COUNT, fields, list, optional, record, text, word } from "../operations/field.ts";

/** The file name of a backup, and the log time at which it began. */
export interface LedgerBackup {
  readonly name: string;
  readonly logTimeMs: number;
}

export interface BackupLedger {
  /** The cluster that wrote the ledger. A cluster that finds another id here was restored or recovered. */
  readonly clusterId: string;
  /** Identifies the cluster's series, which is the set of its own backups at the destination. */
  readonly seriesId: string;
  /** A `drill` is a trial copy of another cluster, and writes nothing to the destination of that original. */
  readonly role: "writer" | "drill";
  /** The backup of another series that this cluster continues. */
  readonly origin: string | undefined;
  /** The backups that the restore of `origin` has passed over, because they are damaged. */
  readonly damaged: readonly string[];
  /** The newest backup of each series whose place this cluster has taken, and the ids of those that it has restored. */
  readonly replaces: readonly string[];
  /** The latest attempt. It is stored before the backup is taken, so every backup contains its own name. */
  readonly begun: LedgerBackup | undefined;
  /** The latest backup that was read back and found intact. */
  readonly verified: LedgerBackup | undefined;
  /**
   * The hashes of the heartbeat files that a restored cluster first saw, and when. A change shows that the original
   * runs.
   */
  readonly watched: { readonly hashes: readonly string[]; readonly logTimeMs: number } | undefined;
}

export const BACKUP_LEDGER_KEY = `${SYSTEM_KEY_PREFIX}backups`;

const VERSION = 1;
const NAME = text(80);
const NAMES = list(20_000, NAME);
const BACKUP = optional(record({ name: NAME, logTimeMs: COUNT }));
const LEDGER = fields({
  clusterId: text(protocolLimits.clusterIdBytesMax),
  seriesId: NAME,
  role: word(["writer", "drill"] as const),
  origin: optional(NAME),
  damaged: NAMES,
  replaces: NAMES,
  begun: BACKUP,
  verified: BACKUP,
  watched: optional(record({ hashes: NAMES, logTimeMs: COUNT })),
});

export function encodeBackupLedger(ledger: BackupLedger): Uint8Array {
  return encodeRow([VERSION, ...LEDGER.cells(ledger)]);
}

/** @throws DecodeError on anything that `encodeBackupLedger` does not write */
export function decodeBackupLedger(bytes: Uint8Array): BackupLedger {
  const row = decodeRow(bytes, limits.valueBytesMax);
  row.integer("version", VERSION, VERSION);
  const ledger = LEDGER.read(row, "ledger");
  row.end();
  return ledger;
}

/** Changes the ledger if it is among these entries of a backup. @throws AspenError `unsupported` */
export function amendLedger(
  entries: readonly KeyValueEntry[],
  change: (ledger: BackupLedger) => BackupLedger,
): readonly KeyValueEntry[] {
  return entries.map((entry) => {
    if (entry.key !== BACKUP_LEDGER_KEY) return entry;
    const ledger = mustDecode(decodeBackupLedger, entry.value, "unsupported", "a later release made this backup");
    return { ...entry, value: encodeBackupLedger(change(ledger)) };
  });
}
