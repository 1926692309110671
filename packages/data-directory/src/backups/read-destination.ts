import type { BackupDestination } from "@aspenjs/ports";
import { readBackup, type BackupItem } from "@aspenjs/protocol";
import { AspenError } from "@aspenjs/runtime";
import { freeBytes, isError } from "@aspenjs/runtime/internal";
import { markerName, ownerOfMarker, stateOfMarker } from "../migrations/marker-files.ts";
import {
  backupOfName,
  FILE_PREFIX,
  recordName,
  recordOfText,
  secretFileOfName,
  seriesOfRecord,
} from "./destination-files.ts";
import { endLife, latestOf, lifePrefix, listLives, type Life } from "./life-files.ts";
import type { Heartbeat, Series, UnreadableFile } from "./lineage.ts";

const READS_AT_ONCE = 8;
/** Records and heartbeat files are never longer than this, so reading stops here. */
const SMALL_FILE_CHARACTERS_MAX = 2_097_152;

type SmallFile = { readonly name: string; readonly text: string } | UnreadableFile;

/**
 * Lists the series at a destination, and ignores all other files. A record or heartbeat file that cannot be read does
 * not fail the call, because one archived file would then stop all backups.
 * @param lives the life files, if the caller has listed them or needs none
 * @throws AspenError as the destination
 */
export async function listSeries(
  destination: BackupDestination,
  signal: AbortSignal,
  lives?: readonly Life[],
): Promise<readonly Series[]> {
  const livesById = Map.groupBy(lives ?? (await listLives(destination, {}, signal)), (life) => latestOf(life).seriesId);
  const files = await destination.list(FILE_PREFIX, signal);
  const backups = files.flatMap(({ name, byteLength }) => {
    const backup = backupOfName(name);
    return backup === undefined ? [] : { ...backup, byteLength };
  });
  backups.sort((left, right) => (left.name < right.name ? 1 : -1));
  const superseded = new Set([...livesById.values()].flat().map((life) => markerName(latestOf(life))));
  const names = files
    .map(({ name }) => name)
    .filter((name) => seriesOfSmallFile(name) !== undefined && !superseded.has(name))
    .sort();
  const texts: SmallFile[] = [];
  for (let at = 0; at < names.length; at += READS_AT_ONCE) {
    const reads = names.slice(at, at + READS_AT_ONCE).map((name) => readText(destination, name, signal));
    texts.push(...(await Promise.all(reads)).filter((file) => file !== undefined));
  }
  const backupsById = Map.groupBy(backups, ({ seriesId }) => seriesId);
  const textsById = Map.groupBy(texts, ({ name }) => seriesOfSmallFile(name) ?? "");
  const secretFiles = files.flatMap(({ name }) => secretFileOfName(name) ?? []);
  const secretsById = Map.groupBy(secretFiles, ({ seriesId }) => seriesId);
  const ids = new Set([...backupsById.keys(), ...textsById.keys(), ...secretsById.keys(), ...livesById.keys()]);
  const all = [...ids].map((id) => ({
    id,
    backups: backupsById.get(id) ?? [],
    secrets: secretsById.get(id) ?? [],
    ...parseSmallFiles(id, textsById.get(id) ?? [], livesById.get(id) ?? []),
  }));
  // A withdrawn claim in a locked bucket leaves only the files of a stopped process.
  const isUsed = ({ record, backups, secrets, heartbeats, unreadable }: Series): boolean =>
    record !== undefined || [backups, secrets, heartbeats, unreadable].some(({ length }) => length > 0);
  return all.filter(isUsed);
}

function seriesOfSmallFile(name: string): string | undefined {
  return seriesOfRecord(name) ?? ownerOfMarker(name)?.seriesId;
}

function parseSmallFiles(
  id: string,
  files: readonly SmallFile[],
  lives: readonly Life[],
): Pick<Series, "record" | "heartbeats" | "unreadable"> {
  const read = files.filter((file) => "text" in file);
  const unreadable = files.filter((file) => "problem" in file);
  const recordFile = read.find(({ name }) => name === recordName(id));
  const record = recordFile && recordOfText(recordFile.text);
  if (recordFile !== undefined && record === undefined) {
    unreadable.push({ name: recordFile.name, problem: `${recordFile.name} is damaged` });
  }
  const ofMarkers = read.flatMap(({ name, text }) => {
    const owner = ownerOfMarker(name);
    return owner === undefined ? [] : { name, text, nodeId: owner.nodeId, state: stateOfMarker(text) };
  });
  const ofLives = lives.flatMap((life) => {
    const latest = latestOf(life);
    const { name: text, nodeId, state } = latest;
    return state === "stopped" ? [] : { name: lifePrefix(latest), nodeId, text, state, life };
  });
  return { record, heartbeats: [...ofMarkers, ...ofLives], unreadable };
}

/** Removes the files of a node that has ended. @throws AspenError as the destination */
export function removeHeartbeat(
  destination: BackupDestination,
  { name, life }: Heartbeat,
  signal: AbortSignal,
): Promise<void> {
  return life === undefined ? destination.remove(name, signal) : endLife(destination, life, signal);
}

/** Returns `undefined` if the file was removed after it was listed. */
async function readText(
  destination: BackupDestination,
  name: string,
  signal: AbortSignal,
): Promise<SmallFile | undefined> {
  const decoder = new TextDecoder();
  let text = "";
  try {
    for await (const chunk of destination.read(name, signal)) {
      text += decoder.decode(chunk, { stream: true });
      if (text.length > SMALL_FILE_CHARACTERS_MAX) break;
    }
  } catch (error) {
    if (AspenError.isCode(error, "not_found")) return undefined;
    if (signal.aborted || !isError(error)) throw error;
    return { name, problem: `${name} cannot be read: ${error.message}` };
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
