import { AspenError, type BackupDestination } from "@aspenjs/api";
import { readBackup, type BackupItem } from "@aspenjs/protocol";
import { freeBytes } from "@aspenjs/runtime/internal";
import {
  backupOfName,
  FILE_PREFIX,
  markerStateOfText,
  recordName,
  recordOfText,
  seriesOfSmallFile,
} from "./destination-files.ts";
import type { Series } from "./lineage.ts";

const READS_AT_ONCE = 8;
/** Aspen writes no longer record or marker, so the rest of a longer file is not read. */
const SMALL_FILE_CHARACTERS_MAX = 2_097_152;

/** Lists the series at a destination, and ignores all other files. @throws AspenError as the destination */
export async function listSeries(destination: BackupDestination, signal: AbortSignal): Promise<readonly Series[]> {
  const files = await destination.list(FILE_PREFIX, signal);
  const backups = files.flatMap(({ name, byteLength }) => {
    const backup = backupOfName(name);
    return backup === undefined ? [] : { ...backup, byteLength };
  });
  backups.sort((left, right) => (left.name < right.name ? 1 : -1));
  const names = files
    .map(({ name }) => name)
    .filter((name) => seriesOfSmallFile(name) !== undefined)
    .sort();
  const texts: { readonly name: string; readonly text: string }[] = [];
  for (let at = 0; at < names.length; at += READS_AT_ONCE) {
    const reads = names.slice(at, at + READS_AT_ONCE).map((name) => readText(destination, name, signal));
    texts.push(...(await Promise.all(reads)).filter((file) => file !== undefined));
  }
  const backupsById = Map.groupBy(backups, ({ seriesId }) => seriesId);
  const textsById = Map.groupBy(texts, ({ name }) => seriesOfSmallFile(name) ?? "");
  return [...new Set([...backupsById.keys(), ...textsById.keys()])].map((id) => {
    const own = textsById.get(id) ?? [];
    const record = own.find(({ name }) => name === recordName(id));
    const markers = own
      .filter((file) => file !== record)
      .map((file) => ({ ...file, state: markerStateOfText(file.text) }));
    return { id, record: record && recordOfText(record.text), backups: backupsById.get(id) ?? [], markers };
  });
}

/** Returns `undefined` if the file was removed after it was listed. */
async function readText(destination: BackupDestination, name: string, signal: AbortSignal) {
  const decoder = new TextDecoder();
  let text = "";
  try {
    for await (const chunk of destination.read(name, signal)) {
      text += decoder.decode(chunk, { stream: true });
      if (text.length > SMALL_FILE_CHARACTERS_MAX) break;
    }
  } catch (error) {
    if (AspenError.isCode(error, "not_found")) return undefined;
    throw error;
  }
  return { name, text };
}

/** Reads a backup as `readBackup` does, but frees the values of entries when the next item is requested. */
export async function* scanBackup(source: AsyncIterable<Uint8Array>): AsyncGenerator<BackupItem, void> {
  for await (const item of readBackup(source)) {
    yield item;
    const first = item.kind === "entries" ? item.entries[0] : undefined;
    if (first !== undefined) freeBytes(new Uint8Array(first.value.buffer));
  }
}

/** Whether `readBackup` throws such an error for bytes that are no intact backup. */
export function isDamageError(error: unknown): error is AspenError {
  return AspenError.isCode(error, "corrupt") || AspenError.isCode(error, "invalid_request");
}

/**
 * Reads a whole backup, and returns what is wrong with it, or `undefined` if it is intact.
 * @throws AspenError if it cannot be read, or a later release wrote it. Neither proves any damage.
 */
export async function findDamage(
  destination: BackupDestination,
  name: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  try {
    for await (const _item of scanBackup(destination.read(name, signal))) signal.throwIfAborted();
    return undefined;
  } catch (error) {
    if (isDamageError(error)) return error.message;
    throw error;
  }
}
