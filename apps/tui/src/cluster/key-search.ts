/** Finds keys by a part of them: first those that start with the text, then those that contain it. */
import type { CallOptions } from "@aspenjs/kv";
import { limits } from "../limits.ts";
import type { KeyRow } from "./key-level.ts";
import { endOfPrefix, scanKeys, type KeySource } from "./key-scan.ts";
import type { ClusterClient } from "./resources.ts";

export interface KeySearch {
  readonly folder: string;
  readonly text: string;
}

const STATEMENT = `SELECT key, mod_revision, version FROM kv
  WHERE key >= ? AND key < ? AND instr(lower(key), lower(?)) > 0 ORDER BY key LIMIT ?`;

/**
 * Finds the keys of the folder that start with the text. This is a range scan, so it is fast among millions of keys.
 */
export async function searchByPrefix(
  source: KeySource,
  { folder, text }: KeySearch,
  options: CallOptions,
): Promise<readonly KeyRow[]> {
  const start = folder + text;
  const { entries } = await scanKeys(source, { start, end: endOfPrefix(start), limit: limits.searchRows }, options);
  return entries.map(({ key, modRevision, version }) => ({ kind: "key", key, modRevision, version }));
}

/**
 * Finds the keys of the folder that contain the text, with an SQL query that reads every key. The node runs the query
 * in a separate process, and stops it when the signal is aborted.
 */
export async function searchAnywhere(
  { sql }: ClusterClient,
  { folder, text }: KeySearch,
  options: CallOptions,
): Promise<readonly KeyRow[]> {
  const parameters = [folder, endOfPrefix(folder), text, limits.searchRows];
  const { rows } = await sql.query({ sql: STATEMENT, parameters, consistency: "stale" }, options);
  return rows.flatMap(([key, modRevision, version]): readonly KeyRow[] =>
    typeof key !== "string" ? [] : [{ kind: "key", key, modRevision: Number(modRevision), version: Number(version) }],
  );
}
