/**
 * Stores a backup that a client has fetched at a destination which is not the cluster's own. Such backups form a series
 * without files of changes and without heartbeats. Nothing prunes that series.
 *
 * Invariant
 * KBM1  A backup is stored by command only where no other series is, so it never changes what another cluster restores.
 */
import { compareKeys, type KeyValueEntry } from "@aspenjs/kv";
import type { BackupDestination } from "@aspenjs/ports";
import {
  BACKUP_LEDGER_KEY,
  BackupParts,
  BackupWriter,
  decodeBackupEntries,
  decodeBackupHead,
  encodeBackupEntries,
  encodeBackupHead,
  encodeBackupLedger,
  type BackupDescription,
} from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { assert, bytesToHex, textByteLength } from "@aspenjs/runtime/internal";
import { sha256 } from "@aspenjs/runtime/internal/crypto";
import { backupName, recordName, secretFileName, writeSmallFile } from "./destination-files.ts";
import type { Series } from "./lineage.ts";
import { missingSecretFiles } from "./series-secrets.ts";

export interface ManualBackup {
  readonly destination: BackupDestination;
  readonly all: readonly Series[];
  readonly cluster: Pick<BackupDescription, "clusterId" | "secretName" | "secrets">;
  readonly source: AsyncIterable<Uint8Array>;
  readonly signal: AbortSignal;
}

type Part = ReturnType<BackupParts["push"]>[number];

const SERIES_ID_BYTES = 8;

/** @returns the name of the backup @throws AspenError `conflict` (KBM1); as the destination and the source */
export async function storeManualBackup({ destination, all, cluster, source, signal }: ManualBackup): Promise<string> {
  const { clusterId, secretName, secrets } = cluster;
  const id = bytesToHex(sha256(`manual backups of ${clusterId}`).subarray(0, SERIES_ID_BYTES));
  const other = all.find((series) => series.id !== id);
  if (other !== undefined) {
    const problem =
      `${destination.location} has the files aspen-${other.id}*, which the leader does not continue. Next to them, ` +
      "a restore could not tell which backup is the latest";
    throw new AspenError("conflict", `${problem}; give a folder that has no backups, or the name of a file`);
  }
  const [series = { id, record: undefined, secrets: [], backups: [] }] = all;
  // The secret is named first, so that the backup never lies there without its owner (KBS1).
  for (const file of missingSecretFiles(series, secrets)) {
    await writeSmallFile(destination, secretFileName(file), undefined, signal);
  }
  if (series.record === undefined) {
    await writeSmallFile(destination, recordName(id), { secretName, origin: undefined, replaces: [] }, signal);
  }
  const splitter = new BackupParts();
  const parts = partsOf(source, splitter);
  try {
    const { headPart, before, rest } = await readUpToLedger(parts);
    const head = decodeBackupHead(headPart);
    const name = backupName(id, (series.backups[0]?.number ?? 0) + 1, head.createdMs);
    const hasLedger = rest[0]?.key === BACKUP_LEDGER_KEY;
    const added = hasLedger ? [] : [ledgerEntry({ clusterId, seriesId: id, name }, head)];
    const addedBytes = added.reduce((sum, { key, value }) => sum + textByteLength(key) + value.byteLength, 0);
    const totals = { entryCount: head.entryCount + added.length, entryBytes: head.entryBytes + addedBytes };
    async function* content(): AsyncGenerator<Uint8Array, void> {
      const writer = new BackupWriter("backup", splitter.hasDeadlines);
      yield writer.part("head", encodeBackupHead({ ...head, ...totals }));
      for (const entries of [...before, added, rest]) {
        if (entries.length > 0) yield writer.part("entries", encodeBackupEntries(entries));
      }
      for await (const part of parts) if (part.kind !== "end") yield writer.part(part.kind, part.content);
      yield writer.end();
    }
    await destination.write(name, content(), signal);
    return name;
  } finally {
    await parts.return(undefined);
  }
}

/**
 * Returns a ledger for the backup of a cluster that has no ledger. A restored cluster reads from the ledger which
 * series it continues. Without it, the old and the new series would both count as current, and the next restore would
 * wait for an operator to choose between them.
 */
function ledgerEntry(
  { clusterId, seriesId, name }: Readonly<Record<"clusterId" | "seriesId" | "name", string>>,
  { revision, logTimeMs }: Readonly<Record<"revision" | "logTimeMs", number>>,
): KeyValueEntry {
  const unset = { origin: undefined, damaged: [], replaces: [], verified: undefined, watched: undefined };
  const value = encodeBackupLedger({ clusterId, seriesId, role: "writer", begun: { name, logTimeMs }, ...unset });
  const modRevision = Math.max(1, revision);
  return { key: BACKUP_LEDGER_KEY, value, createRevision: modRevision, modRevision, version: 1 };
}

/** Reads the head, and the entries up to the part in which the ledger is or would be. Only system keys come before it. */
async function readUpToLedger(parts: ReturnType<typeof partsOf>) {
  const first = await parts.next();
  assert(first.value?.kind === "head", "PB1: a backup begins with its head");
  const headPart = first.value.content;
  const before: (readonly KeyValueEntry[])[] = [];
  for (let missingCount = decodeBackupHead(headPart).entryCount; missingCount > 0;) {
    const { value: part } = await parts.next();
    if (part?.kind !== "entries") throw new AspenError("corrupt", "the backup has fewer entries than its head says");
    const entries = decodeBackupEntries(part.content);
    const at = entries.findIndex(({ key }) => compareKeys(key, BACKUP_LEDGER_KEY) >= 0);
    if (at !== -1) return { headPart, before: [...before, entries.slice(0, at)], rest: entries.slice(at) };
    before.push(entries);
    missingCount -= entries.length;
  }
  return { headPart, before, rest: [] };
}

/** @throws AspenError `corrupt` if the source ends before the backup does */
async function* partsOf(source: AsyncIterable<Uint8Array>, parts: BackupParts): AsyncGenerator<Part, undefined> {
  for await (const chunk of source) yield* parts.push(chunk);
  assert(parts.digest !== "", "reading the digest throws unless the backup is complete");
}
