/**
 * Writes the entries and leases of a state to a temporary file, for a backup. One pass verifies, counts and
 * encodes them. So damage shows before a backup begins, and a slow client does not keep the WAL from being emptied.
 */
import { Buffer } from "node:buffer";
import { closeSync, openSync, unlinkSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { decodeValueBlob, type KeyValueEntry, type LeaseId } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import { blockIn, EXPIRY_LAYOUT, leasesIn } from "@aspenjs/kv-rules/internal";
import type { LogIndex, SnapshotContents, ValueBlob } from "@aspenjs/ports";
import { protocolLimits } from "@aspenjs/protocol";
import { BACKUP_PART_LEASES, encodeBackupEntries } from "@aspenjs/protocol/internal";
import { assert, freeBytes, utf8ByteLength } from "@aspenjs/runtime/internal";
import { retryWhileHeldSync } from "@aspenjs/runtime/internal/fs";
import type { Database } from "better-sqlite3";
import { isBackedUp } from "../../snapshots/backed-up-keys.ts";
import { contentCrc } from "../database/checksums.ts";
import { spaceOf } from "../database/state-schema.ts";
import { loadOutline } from "../database/state-tables.ts";
import type { RowPiece } from "../memtable/row-memory.ts";
import { CorruptStateError, FaultError } from "../sqlite-fault.ts";
import { assertRoom } from "./snapshot-tasks.ts";
import { entriesWithUnflushed } from "./unflushed-entries.ts";

/** Where one part of the export lies in the temporary file. It holds the keys, or lease ids, from `first` to `last`. */
export interface ExportedPart<Name> {
  readonly first: Name;
  readonly last: Name;
  readonly offset: number;
  readonly byteLength: number;
  readonly crc: number;
}

export interface StateExport {
  readonly contents: SnapshotContents;
  /** The parts with entries, in the encoding of `encodeBackupEntries`. */
  readonly entryParts: readonly ExportedPart<string>[];
  /**
   * The parts with leases. They are JSON, and not in the backup's encoding, because the reader divides them into other
   * pages.
   */
  readonly leaseParts: readonly ExportedPart<LeaseId>[];
}

type Leases = SnapshotContents["leases"];

/**
 * The changes that the state file lacks. Together with the file they give the state at the log position of a backup.
 */
export interface Unflushed {
  /** The file has applied the log at least up to this index, and at most up to `position`. */
  readonly storedIndex: LogIndex;
  readonly position: Pick<SnapshotContents, "lastApplied" | "revision" | "logTimeMs" | "leases">;
  /** The memory of the frozen memtables, the oldest first. */
  readonly pieces: readonly RowPiece[];
  /** About how much disk space the memtables need: in the export, and for their flush in the WAL and the file. */
  readonly diskBytes: number;
}

/**
 * Writes the export, and returns where its parts are.
 * @param database a connection that is in a read transaction
 * @param path an empty file on the disk of the database. The caller keeps the file open, because this removes its name.
 * @param stop shared memory. Another thread cancels the export by setting `stop[0]`.
 */
export async function exportState(
  database: Database,
  path: string,
  stop: Int32Array,
  unflushed?: Unflushed,
): Promise<StateExport> {
  const descriptor = retryWhileHeldSync(() => openSync(path, "r+"));
  try {
    retryWhileHeldSync(() => unlinkSync(path));
    return await writeExport(database, descriptor, stop, unflushed);
  } finally {
    closeSync(descriptor);
  }
}

async function writeExport(
  database: Database,
  descriptor: number,
  stop: Int32Array,
  unflushed: Unflushed | undefined,
): Promise<StateExport> {
  await assertRoom(spaceOf(database).usedBytes + (unflushed?.diskBytes ?? 0), 0, dirname(database.name));
  const { lastApplied, revision, logTimeMs, leases: listed } = positionOf(database, unflushed);
  let offset = 0;
  const append = <Name>(bytes: Uint8Array, first: Name | undefined, last: Name | undefined): ExportedPart<Name> => {
    if (Atomics.load(stop, 0) !== 0) throw new FaultError({ code: "closed", message: "the backup was cancelled" });
    writeFileSync(descriptor, bytes);
    const byteLength = bytes.byteLength;
    const crc = contentCrc(bytes);
    freeBytes(bytes);
    offset += byteLength;
    return {
      first: first as Name,
      last: last as Name,
      offset: offset - byteLength,
      byteLength,
      crc,
    };
  };
  const counts = { entryCount: 0, keyCount: 0, entryBytes: 0, leaseCount: 0 };
  const blobs = new Map<string, ValueBlob>();
  const leases = listed.map(({ leaseId, ttlMs, isOwnedByKey }) => ({ leaseId, ttlMs, isOwnedByKey }));
  const leaseParts: ExportedPart<LeaseId>[] = [];
  const leasePages = new LeasePages(leases, (page) => {
    counts.leaseCount += page.length;
    leaseParts.push(append(Buffer.from(JSON.stringify(page)), page[0]?.leaseId, page.at(-1)?.leaseId));
  });
  const entries = entriesWithUnflushed(database, unflushed?.pieces ?? []);
  const entryParts = Array.from(entryPagesOf(entries, leasePages), (page) => {
    for (const { key, value } of page) {
      counts.entryCount += 1;
      if (!key.startsWith(SYSTEM_KEY_PREFIX)) counts.keyCount += 1;
      counts.entryBytes += utf8ByteLength(key) + value.byteLength;
      const blob = decodeValueBlob(value);
      if (blob !== undefined) blobs.set(blob.hash, blob);
    }
    return append(encodeBackupEntries(page), page[0]?.key, page.at(-1)?.key);
  });
  leasePages.end();
  const contents = { lastApplied, revision, logTimeMs, ...counts, leases, blobs: [...blobs.values()] };
  return { contents, entryParts, leaseParts };
}

/** Returns the log position and the leases of the backup. It also verifies everything in the file but the entries. */
function positionOf(database: Database, unflushed: Unflushed | undefined): Unflushed["position"] {
  const stored = loadOutline(database);
  if (unflushed === undefined) return { ...stored, leases: stored.leases.leases };
  const { storedIndex, position } = unflushed;
  const { index } = stored.lastApplied;
  if (index < storedIndex) throw new CorruptStateError("the file has lost a flush");
  assert(index <= position.lastApplied.index, "MQ10: later flushes wait until the file is pinned");
  return position;
}

/**
 * Groups entries into pages that each fill one part of a backup. System entries that a backup leaves out go to
 * `leasePages`, which takes the leases of the expiry index from them.
 */
function* entryPagesOf(entries: Iterable<KeyValueEntry>, leasePages: LeasePages): Generator<readonly KeyValueEntry[]> {
  let page: KeyValueEntry[] = [];
  let byteLength = 0;
  for (const entry of entries) {
    if (!isBackedUp(entry.key)) {
      leasePages.note(entry);
      continue;
    }
    page.push(entry);
    byteLength += entry.key.length + entry.value.byteLength;
    if (byteLength < protocolLimits.backupPartBytes && page.length < protocolLimits.backupPartEntriesMax) continue;
    yield page;
    page = [];
    byteLength = 0;
  }
  if (page.length > 0) yield page;
}

/** Merges the leases of the lease table and those of the expiry index into pages, in the order of their ids. */
class LeasePages {
  readonly #listed: Leases;
  readonly #onPage: (page: Leases) => void;
  #nextListed = 0;
  #page: Leases[number][] = [];

  constructor(listed: Leases, onPage: (page: Leases) => void) {
    this.#listed = listed;
    this.#onPage = onPage;
  }

  /** Takes the leases from an entry of the expiry index, and ignores other entries. Entries must come in key order. */
  note({ key, value }: KeyValueEntry): void {
    if (key < EXPIRY_LAYOUT.blocks.lower || key >= EXPIRY_LAYOUT.blocks.upper) return;
    for (const { leaseId, ttlMs } of leasesIn(blockIn(key), value)) {
      this.#addListedBelow(leaseId);
      this.#add({ leaseId, ttlMs, isOwnedByKey: true });
    }
  }

  end(): void {
    this.#addListedBelow(Infinity);
    if (this.#page.length > 0) this.#onPage(this.#page);
  }

  #addListedBelow(leaseId: LeaseId): void {
    for (; ; this.#nextListed += 1) {
      const lease = this.#listed[this.#nextListed];
      if (lease === undefined || lease.leaseId >= leaseId) return;
      this.#add(lease);
    }
  }

  #add(lease: Leases[number]): void {
    if (this.#page.push(lease) < BACKUP_PART_LEASES) return;
    this.#onPage(this.#page);
    this.#page = [];
  }
}
