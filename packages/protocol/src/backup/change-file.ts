/**
 * The format of a file of changes. It has the checksummed parts of a backup: the head, the large values, the leases,
 * and then the revisions. See SPEC.md, section 11.
 */
import { DecodeError, encodeRow } from "@aspenjs/codec";
import { CellParser } from "@aspenjs/codec/internal";
import type { KeyDeadline, KeyValueEntry, Revision } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import type { ValueBlob } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { bytesToHex, concatBytes, equalBytes, hexToBytes, joinBytes } from "@aspenjs/runtime/internal";
import { sha256 } from "@aspenjs/runtime/internal/crypto";
import { encodeEntryList, readEntryList } from "../fields/entry-list.ts";
import { isInteger } from "../fields/scalars.ts";
import { protocolLimits } from "../limits.ts";
import {
  decodeBackupBlob,
  decodeBackupLeases,
  encodeBackupBlob,
  encodeLeaseParts,
  KEYS_WITHOUT_BACKUP,
  type BackupLease,
} from "./backup-contents.ts";
import { BACKUP_LEDGER_KEY } from "./backup-ledger.ts";
import { BackupParts, BackupWriter } from "./backup-parts.ts";
import type { ChangePosition } from "./change-cursor.ts";

/** What one revision has changed. */
export interface RevisionEffects {
  readonly revision: Revision;
  readonly puts: readonly KeyValueEntry[];
  readonly deletedKeys: readonly string[];
  /** The keys that have only got a later deadline. */
  readonly touches?: readonly KeyDeadline[];
}

/** When a node applied a revision. Nodes differ in this, so the chain hash leaves it out. */
export interface RevisionTime {
  readonly wallMs: number;
  readonly logTimeMs: number;
}

/** A revision as a file of changes holds it, with the chain hash up to it. */
export interface EncodedRevision extends ChangePosition, RevisionTime {
  readonly body: Uint8Array;
}

export type StoredRevision = RevisionEffects & RevisionTime & ChangePosition;

export interface ChangeFileContents {
  /** Whether the cluster has write level 7. Its revisions may still be from before that. */
  readonly hasDeadlines?: boolean;
  readonly from: ChangePosition;
  readonly revisions: readonly EncodedRevision[];
  readonly leases: readonly BackupLease[];
  readonly blobs: readonly ValueBlob[];
  readonly readBlob: (blob: ValueBlob) => AsyncIterable<Uint8Array>;
}

export type ChangeFileItem =
  /** The content of the blob follows in `content` items. */
  | { readonly kind: "blob"; readonly blob: ValueBlob }
  | { readonly kind: "content"; readonly bytes: Uint8Array }
  /** The last item. It comes only if the whole file is intact. */
  | {
      readonly kind: "changes";
      readonly revisions: readonly StoredRevision[];
      readonly leases: readonly BackupLease[];
    };

export const CHAIN_HASH_BYTES = 8;

/** Whether files of changes hold this key. They leave out what a backup leaves out, and the records of the backups. */
export function isInChangeFiles(key: string): boolean {
  return (
    !key.startsWith(SYSTEM_KEY_PREFIX) || !(KEYS_WITHOUT_BACKUP.includes(key) || key.startsWith(BACKUP_LEDGER_KEY))
  );
}

export function encodeRevision(before: ChangePosition, effects: RevisionEffects, time: RevisionTime): EncodedRevision {
  const { revision, puts, deletedKeys, touches = [] } = effects;
  // A revision without touches has the same bytes, and so the same chain hash, in both formats.
  const touchCells = touches.length === 0 ? [] : [touches.map(({ key, deadlineMs }) => [key, deadlineMs])];
  const body = encodeEntryList(puts, encodeRow([revision, deletedKeys, ...touchCells]));
  return { revision, hash: chainHash(before.hash, body), wallMs: time.wallMs, logTimeMs: time.logTimeMs, body };
}

function chainHash(before: string, body: Uint8Array): string {
  return bytesToHex(sha256(joinBytes([hexToBytes(before), body])).subarray(0, CHAIN_HASH_BYTES));
}

/** Yields the bytes of a file of changes. @throws as `readBlob` */
export async function* changeFileBytes(contents: ChangeFileContents): AsyncGenerator<Uint8Array, void> {
  const { from, revisions, leases, blobs, readBlob } = contents;
  const { backupPartBytes } = protocolLimits;
  const writer = new BackupWriter("changes", contents.hasDeadlines);
  yield writer.part("head", headOf(from));
  for (const blob of blobs) {
    yield writer.part("blob", encodeBackupBlob(blob));
    for await (const bytes of readBlob(blob)) yield writer.part("content", bytes);
  }
  for (const part of encodeLeaseParts(leases)) yield writer.part("leases", part);
  // One revision can be larger than a part, so the revisions form one stream, which is cut at any byte.
  const stream = concatBytes(
    revisions.flatMap(({ wallMs, logTimeMs, body }) => [encodeRow([wallMs, logTimeMs]), body]),
  );
  for (let at = 0; at < stream.byteLength; at += backupPartBytes) {
    yield writer.part("entries", stream.subarray(at, at + backupPartBytes));
  }
  yield writer.end();
}

function headOf({ revision, hash }: ChangePosition): Uint8Array {
  return encodeRow([revision, hash]);
}

/**
 * Reads a file of changes, and checks that its revisions lead from one position to the other.
 * @throws AspenError `corrupt`; `unsupported`: a later release wrote it; as the source
 */
export async function* readChangeFile(
  source: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  { from, to }: Record<"from" | "to", ChangePosition>,
): AsyncGenerator<ChangeFileItem, void> {
  const parts = new BackupParts("changes");
  const leases: BackupLease[] = [];
  const stream: Uint8Array[] = [];
  for await (const chunk of source) {
    for (const { kind, content } of asDamage(() => parts.push(chunk))) {
      if (kind === "blob") yield { kind, blob: asDamage(() => decodeBackupBlob(content)) };
      else if (kind === "content") yield { kind, bytes: content };
      else if (kind === "leases") leases.push(...asDamage(() => decodeBackupLeases(content)));
      else if (kind === "entries") stream.push(content);
      else if (kind === "head" && !equalBytes(content, headOf(from))) throw otherFileError();
    }
  }
  asDamage(() => parts.digest);
  const revisions = asDamage(() => decodeRevisions(concatBytes(stream), from));
  if (revisions.at(-1)?.hash !== to.hash || revisions.at(-1)?.revision !== to.revision) throw otherFileError();
  yield { kind: "changes", revisions, leases };
}

/** The values of the entries are views of `stream`. @throws DecodeError */
function decodeRevisions(stream: Uint8Array, from: ChangePosition): readonly StoredRevision[] {
  // The length of the stream bounds the cells. A tighter budget would reject many tiny entries, whose values count
  // extra.
  const cells = new CellParser(stream, Number.MAX_SAFE_INTEGER, true);
  const revisions: StoredRevision[] = [];
  for (let before = from; !cells.isDone;) {
    const [wallMs, logTimeMs] = cells.skipsListHead(2) ? [cells.cell(), cells.cell()] : [];
    const start = cells.offset;
    const hasTouches = cells.skipsListHead(3);
    const [revision, deletedKeys] = hasTouches || cells.skipsListHead(2) ? [cells.cell(), cells.cell()] : [];
    const touches = hasTouches ? touchesIn(cells.cell()) : [];
    const puts = readEntryList(cells, stream.byteLength);
    const isTimed = isInteger(wallMs, 0) && isInteger(logTimeMs, 0);
    if (!isTimed || !isInteger(revision, before.revision + 1) || puts === undefined || !areKeys(deletedKeys)) {
      throw new DecodeError("it has an invalid revision");
    }
    const hash = chainHash(before.hash, stream.subarray(start, cells.offset));
    revisions.push({ revision, hash, wallMs, logTimeMs, puts, deletedKeys, touches });
    before = { revision, hash };
  }
  return revisions;
}

function areKeys(cell: unknown): cell is readonly string[] {
  return Array.isArray(cell) && cell.every((key) => typeof key === "string");
}

/** @throws DecodeError */
function touchesIn(cell: unknown): readonly KeyDeadline[] {
  if (!Array.isArray(cell)) throw new DecodeError("it has an invalid touch");
  return cell.map((pair: unknown) => {
    const [key, deadlineMs] = Array.isArray(pair) && pair.length === 2 ? (pair as unknown[]) : [];
    if (typeof key !== "string" || !isInteger(deadlineMs, 1)) throw new DecodeError("it has an invalid touch");
    return { key, deadlineMs };
  });
}

/** Reports bytes that cannot be decoded as damage. */
function asDamage<Value>(decode: () => Value): Value {
  try {
    return decode();
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw new AspenError("corrupt", error.message, { cause: error });
  }
}

function otherFileError(): AspenError {
  return new AspenError("corrupt", "it has other changes than its name says");
}
