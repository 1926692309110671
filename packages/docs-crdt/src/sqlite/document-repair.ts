/**
 * Repairs a damaged document by building a new replica next to its file, from its intact entries and those of peers.
 * The new replica replaces the damaged file only when it provably has everything that the file had (DS5 of SPEC.md).
 *
 * That proof is possible because a file records each entry twice: in full, and as a "head" with its hash, time and
 * position in an index. Either table, if it is intact, says which entries the file had.
 */
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { setImmediate as nextTick } from "node:timers/promises";
import { AspenError } from "@aspenjs/runtime";
import { A_BOOLEAN, A_FUNCTION, compareBytes, optional, someBytes, textToBytes } from "@aspenjs/runtime/internal";
import { CheckedTable, renameOver, rm, syncDirectory } from "@aspenjs/runtime/internal/fs";
import { openingOptions } from "../document/document-options.ts";
import type { FoundHead } from "../document/entry-set.ts";
import { FormerDeletions } from "../document/former-deletions.ts";
import type { SharedDocument } from "../document/shared-document.ts";
import { compareAge, headOf } from "../entries/entry-head.ts";
import { entryId, isRevocationId, isValueId, keyOfId } from "../entries/entry-id.ts";
import { storedEntry } from "../entries/entry.ts";
import { numberAt, numberBytes, Table } from "../rows/table.ts";
import { spanAt } from "../snapshots/spans.ts";
import { damagedError, storageError } from "./document-error.ts";
import { openDocument, type SqliteDocumentOptions } from "./open-document.ts";
import { A_PATH } from "./path-arguments.ts";
import { SqliteStore } from "./sqlite-store.ts";

/** Which damaged replica to rebuild, and how to get the entries that it has lost. */
export interface RepairDocumentOptions extends SqliteDocumentOptions {
  /** The `keys` of the replica. The caller supplies them because those in the file may be damaged. */
  readonly keys: Uint8Array;
  /** Synchronizes the new replica with peers. It is called only if the damaged file has lost entries. */
  readonly fetch: (copy: SharedDocument) => Promise<void>;
}

const ENTRIES_PER_TICK = 128;
const OPTIONS = openingOptions({
  path: A_PATH,
  isDirectoryLocked: optional(A_BOOLEAN),
  keys: someBytes(),
  fetch: A_FUNCTION,
});

/**
 * Repairs the file of a document that is not open. If it fails, the file keeps its content.
 * @throws AspenError `corrupt` if an entry is lost, or if the file no longer says which entries it had
 */
export async function repairDocument(given: RepairDocumentOptions): Promise<void> {
  OPTIONS(given, "options");
  const { path, fetch, ...options } = given;
  const staged = `${path}-repair`;
  try {
    await removeFiles(staged);
    const rebuilt = await openDocument({ ...options, path: staged });
    try {
      const lost = await salvage(path, rebuilt);
      if (lost.length > 0) await fetch(rebuilt);
      assertRestored(rebuilt, lost);
      await rebuilt.replica.flush();
    } finally {
      await rebuilt.close();
    }
    if (existsSync(`${staged}-wal`)) {
      throw new AspenError("internal", "the repaired copy cannot be written to its file");
    }
    // Remove the old file's write-ahead log first, because SQLite would apply it to the new file.
    for (const suffix of ["-wal", "-synced"]) await rm(path + suffix, { force: true });
    await syncDirectory(dirname(path));
    await renameOver(staged, path);
    await syncDirectory(dirname(path));
  } catch (error) {
    throw storageError(error);
  } finally {
    await removeFiles(staged);
  }
}

/**
 * Builds a new replica at `path` from the records that could be read from a damaged file, even if entries are lost. The
 * signature of each entry is verified.
 * @returns the keys of the entries that are known to be lost, and how many more are lost according to the counts in the
 * fingerprint index. That number is `undefined` if those counts did not survive
 */
export async function salvageDocument(
  options: SqliteDocumentOptions,
  records: Iterable<{ readonly cells: readonly unknown[] }>,
): Promise<{ readonly lostKeys: readonly string[]; readonly unnamedCount: number | undefined }> {
  const rows = Array.from(records).flatMap(({ cells }) => CheckedTable.salvagedRow(cells) ?? []);
  rows.sort((left, right) => compareBytes(left.key, right.key));
  const rowsOf = (table: string) => rows.filter(({ key }) => key[0] === table.charCodeAt(0));
  const heads = rowsOf("e").map(({ key, value }) => ({ id: key.subarray(1), head: headOf(value) }));
  const rebuilt = await openDocument(options);
  try {
    rebuilt.replica.set.skipTo(heads.reduce((last, { head }) => Math.max(last, head.position), 0));
    rebuilt.replica.accept(rowsOf("c").map(({ value }) => value));
    await rebuilt.replica.flush();
    const lost = heads.filter((found) => !hasEntry(rebuilt, found));
    const counted = rowsOf("b").reduce((sum, { value }) => sum + numberAt(value, 0), 0);
    const { set } = rebuilt.replica;
    const deleted = heads.filter(({ id, head }) => isValueId(id) && set.isDeletedSince(keyOfId(id), head));
    const unnamedCount = counted - rebuilt.entryCount - lost.length - deleted.length;
    return {
      lostKeys: lost.map(({ id }) => (isRevocationId(id) ? "(a revocation)" : keyOfId(id))),
      unnamedCount: counted === 0 || unnamedCount < 0 ? undefined : unnamedCount,
    };
  } finally {
    await rebuilt.close();
  }
}

/** Finds the `keys` of a replica among the records that could be read from its damaged file. */
export function salvageKeys(records: Iterable<{ readonly cells: readonly unknown[] }>): Uint8Array | undefined {
  const key = textToBytes("mmembership");
  for (const { cells } of records) {
    const row = CheckedTable.salvagedRow(cells);
    if (row !== undefined && compareBytes(row.key, key) === 0) return row.value;
  }
  return undefined;
}

/** Copies the intact entries of the damaged file into the new replica, and returns the heads of the lost ones. */
async function salvage(path: string, rebuilt: SharedDocument): Promise<readonly FoundHead[]> {
  const store = await SqliteStore.open(path);
  try {
    const entries = new Table(store, "c");
    const { heads, lastPosition } = await readHeads(entries, new Table(store, "e"));
    // Subscribers remember positions of the old file. The new one continues above them, so that they miss no change.
    rebuilt.replica.set.skipTo(lastPosition);
    const lost: FoundHead[] = [];
    for (let from = 0; from < heads.length; from += ENTRIES_PER_TICK) {
      const intact = heads.slice(from, from + ENTRIES_PER_TICK).flatMap((found) => {
        const bytes = unlessDamaged(() => entries.get(numberBytes(found.head.position)));
        return bytes === undefined ? [] : [bytes];
      });
      rebuilt.replica.accept(intact);
      lost.push(...heads.slice(from, from + ENTRIES_PER_TICK).filter((found) => !hasEntry(rebuilt, found)));
      await nextTick();
    }
    rebuilt.replica.change(() => rebuilt.replica.own.copyFrom(store));
    rebuilt.replica.accept(intactFormerDeletions(store));
    return lost;
  } finally {
    await store.close();
  }
}

/** Reads the former deletions up to the first damaged one. Losing the others loses no value, and peers send them again. */
function intactFormerDeletions(store: SqliteStore): readonly Uint8Array[] {
  const intact: Uint8Array[] = [];
  unlessDamaged(() => {
    for (const { bytes } of new FormerDeletions(store, () => true).all()) intact.push(bytes);
  });
  return intact;
}

/** Lists the entries that the file had, by position. It reads the index of heads, or the entries if that is damaged. */
async function readHeads(entries: Table, stored: Table): Promise<{ heads: FoundHead[]; lastPosition: number }> {
  const collect = async (table: Table, read: (key: Uint8Array, value: Uint8Array) => FoundHead) => {
    const found: FoundHead[] = [];
    for (const { key, value } of table.rows()) {
      if (found.push(read(key, value)) % ENTRIES_PER_TICK === 0) await nextTick();
    }
    return found;
  };
  const heads = await collect(stored, (id, value) => ({ id, head: headOf(value) })).catch((error: unknown) => {
    if (!AspenError.isCode(error, "corrupt")) throw error;
    return collect(entries, (key, value) => {
      const { entry, hash } = storedEntry(value);
      return { id: entryId(entry), head: { hash, timeUs: entry.timeUs, position: numberAt(key, 0) } };
    });
  });
  heads.sort((left, right) => left.head.position - right.head.position);
  return { heads, lastPosition: heads.at(-1)?.head.position ?? 0 };
}

function assertRestored(rebuilt: SharedDocument, lost: readonly FoundHead[]): void {
  const missing = lost.find((found) => !hasEntry(rebuilt, found));
  if (missing === undefined) return;
  const what = isRevocationId(missing.id) ? "a revocation" : `the entry for ${JSON.stringify(keyOfId(missing.id))}`;
  throw damagedError(`${what} cannot be read, and no peer has sent it`);
}

/** Whether the replica has this entry, a newer one of its author for the same key, or what has removed it. */
function hasEntry({ replica }: SharedDocument, { id, head }: FoundHead): boolean {
  const current = replica.set.headOf(id);
  if (current !== undefined && compareAge(current, head) >= 0) return true;
  if (!isValueId(id)) return false;
  const key = keyOfId(id);
  return (
    replica.set.isDeletedSince(key, head) || replica.set.snapshots.covers(key, head.timeUs, spanAt(key, head.hash, 1))
  );
}

function unlessDamaged<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch (error) {
    if (AspenError.isCode(error, "corrupt")) return undefined;
    throw error;
  }
}

async function removeFiles(path: string): Promise<void> {
  for (const suffix of ["-synced", "-wal", ""]) await rm(path + suffix, { force: true });
}
