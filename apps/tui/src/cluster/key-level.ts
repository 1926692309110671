/**
 * Lists one level of the tree that the slashes in keys form, as `ls` lists one directory.
 *
 * The store has only a flat, sorted range of keys, and scanning all of them would be slow when a folder holds millions.
 * So when a scan ends inside a folder, the next scan starts after that folder's last possible key. A folder then costs
 * one or two small scans, however many keys it holds.
 */
import type { CallOptions, ReadLabel, Revision } from "@aspenjs/kv";
import type { CheckedEntry } from "@aspenjs/operator/internal";
import { limits } from "../limits.ts";
import type { ListPage } from "../state/paged-list.ts";
import { endOfPrefix, scanKeys, type KeySource } from "./key-scan.ts";

export type KeyRow =
  /** A folder, whose `key` is the prefix that its keys share and ends with a slash. */
  | { readonly kind: "folder"; readonly key: string }
  | { readonly kind: "key"; readonly key: string; readonly modRevision: Revision; readonly version: number };

export interface LevelPage extends ListPage<KeyRow> {
  readonly label: ReadLabel | undefined;
}

export interface LevelRequest {
  /** The folder to list, or an empty string for the top level. */
  readonly folder: string;
  /** The `next` of the previous page, or an empty string for the first page. */
  readonly start: string;
  readonly rows: number;
}

export async function readLevel(
  source: KeySource,
  { folder, start, rows: rowsMax }: LevelRequest,
  options: CallOptions,
): Promise<LevelPage> {
  const end = endOfPrefix(folder);
  const rows: KeyRow[] = [];
  let label: ReadLabel | undefined;
  let from = start === "" ? folder : start;
  let limit: number = limits.levelScanKeys;
  for (;;) {
    const page = await scanKeys(source, { start: from, end, limit }, options);
    label = page.label ?? label;
    const before = rows.length;
    for (const entry of page.entries) {
      const row = rowOf(entry, folder);
      const latest = rows.at(-1);
      if (row.kind === "folder" && latest?.key === row.key) continue;
      if (rows.length === rowsMax) return { rows, next: row.key, label };
      rows.push(row);
    }
    if (!page.isTruncated) return { rows, next: undefined, label };
    const latest = rows.at(-1);
    const last = page.entries.at(-1)?.key ?? from;
    from = latest?.kind === "folder" ? endOfPrefix(latest.key) : `${last}\u0000`;
    // A large folder fills a whole scan with keys that are not shown. After a scan that added at most one row, the next
    // one reads only two keys, which is enough to tell whether another large folder follows.
    limit = rows.length - before > 1 ? limits.levelScanKeys : 2;
  }
}

/**
 * Returns where a listing should start so that it shows some rows before `key`. An empty string means the start of the
 * folder.
 */
export async function startBefore(
  source: KeySource,
  { folder, key }: { readonly folder: string; readonly key: string },
  options: CallOptions,
): Promise<string> {
  const page = await scanKeys(source, { start: folder, end: key, limit: limits.levelScanKeys, reverse: true }, options);
  const first = page.entries.at(-1);
  return first === undefined || !page.isTruncated ? "" : rowOf(first, folder).key;
}

function rowOf({ key, modRevision, version }: CheckedEntry, folder: string): KeyRow {
  const slash = key.indexOf("/", folder.length);
  return slash < 0 || key === folder
    ? { kind: "key", key, modRevision, version }
    : { kind: "folder", key: key.slice(0, slash + 1) };
}

/** The folder that a key or folder is in. */
export function parentOf(key: string): string {
  return key.slice(0, key.slice(0, -1).lastIndexOf("/") + 1);
}
