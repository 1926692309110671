/**
 * Reads one level of the tree that the slashes in keys make. A folder costs one or two small scans, however many keys it
 * holds: the scan jumps after it.
 */
import type { CallOptions, ReadLabel, Revision } from "@aspenjs/api";
import type { CheckedEntry, CheckedStore } from "@aspenjs/operator/internal";
import { limits } from "../limits.ts";
import type { ListPage } from "../state/paged-list.ts";

export type KeyRow =
  /** Ends with a slash. */
  | { readonly kind: "folder"; readonly key: string }
  | { readonly kind: "key"; readonly key: string; readonly modRevision: Revision; readonly version: number };

export interface LevelPage extends ListPage<KeyRow> {
  readonly label: ReadLabel | undefined;
}

export interface LevelRequest {
  /** The folder; empty for the whole store. */
  readonly folder: string;
  /** `next` of the page before, or an empty text. */
  readonly start: string;
  readonly rows: number;
}

/** Behind every key that people use. */
const LAST = "\u{10ffff}\u{10ffff}";
/** The character after the slash. */
const AFTER_SLASH = "0";

export async function readLevel(
  store: Pick<CheckedStore, "scan">,
  { folder, start, rows: rowsMax }: LevelRequest,
  options: CallOptions,
): Promise<LevelPage> {
  const end = endOfFolder(folder);
  const rows: KeyRow[] = [];
  let label: ReadLabel | undefined;
  let from = start === "" ? folder : start;
  let limit: number = limits.levelScanKeys;
  for (;;) {
    const page = await store.scan(
      { range: { kind: "range", start: from, end }, limit, keysOnly: true, fallback: "local" },
      options,
    );
    label = page;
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
    from = latest?.kind === "folder" ? behindFolder(latest.key) : `${last}\u0000`;
    // A large folder fills a page with keys that are not shown. Two keys tell whether another folder follows.
    limit = rows.length - before > 1 ? limits.levelScanKeys : 2;
  }
}

/** A start from which this row is preceded by some others, if there are any. */
export async function startBefore(
  store: Pick<CheckedStore, "scan">,
  { folder, key }: { readonly folder: string; readonly key: string },
  options: CallOptions,
): Promise<string> {
  const range = { kind: "range", start: folder, end: key } as const;
  const limit = limits.levelScanKeys;
  const page = await store.scan({ range, limit, reverse: true, keysOnly: true, fallback: "local" }, options);
  const first = page.entries.at(-1);
  return first === undefined || !page.isTruncated ? "" : rowOf(first, folder).key;
}

function rowOf({ key, modRevision, version }: CheckedEntry, folder: string): KeyRow {
  const slash = key.indexOf("/", folder.length);
  return slash < 0 || key === folder
    ? { kind: "key", key, modRevision, version }
    : { kind: "folder", key: key.slice(0, slash + 1) };
}

export function endOfFolder(folder: string): string {
  return folder === "" ? LAST : behindFolder(folder);
}

/** The first key that can come after all keys of the folder. */
function behindFolder(folder: string): string {
  return folder.slice(0, -1) + AFTER_SLASH;
}

/** The folder that a key or folder is in. */
export function parentOf(key: string): string {
  return key.slice(0, key.slice(0, -1).lastIndexOf("/") + 1);
}
