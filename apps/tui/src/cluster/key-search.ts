/** Finds keys by a part of them: first those that start with the text, then those that contain it. */
import type { CallOptions } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { limits } from "../limits.ts";
import { endOfFolder, type KeyRow } from "./key-level.ts";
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
  { store }: ClusterClient,
  { folder, text }: KeySearch,
  options: CallOptions,
): Promise<readonly KeyRow[]> {
  const range = { kind: "prefix", prefix: folder + text } as const;
  const { entries } = await store.scan({ range, limit: limits.searchRows, keysOnly: true, fallback: "local" }, options);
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
  const parameters = [folder, endOfFolder(folder), text, limits.searchRows];
  try {
    const { rows } = await sql.query({ sql: STATEMENT, parameters, consistency: "stale" }, options);
    return rows.flatMap(([key, modRevision, version]): readonly KeyRow[] =>
      typeof key !== "string" ? [] : [{ kind: "key", key, modRevision: Number(modRevision), version: Number(version) }],
    );
  } catch (error) {
    // A node without SQL cannot search inside keys, so the user gets only the matches by prefix.
    if (AspenError.isCode(error, "unsupported")) return [];
    throw error;
  }
}
