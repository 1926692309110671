import { compareKeys } from "@aspenjs/kv";
import type { BackupDestination } from "@aspenjs/ports";
import { readBackup, type BackupHead } from "@aspenjs/protocol";
import { CHANGE_CURSOR_KEY, changeCursorOf, type ChangePosition } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import type { BackupName } from "../destination-files.ts";

export interface BackupStart {
  readonly head: BackupHead;
  /** Where the files of changes continue the backup. It is `undefined` if the backup has no cursor of its series. */
  readonly root: ChangePosition | undefined;
}

/**
 * Reads only the first keys of a full backup, among which its cursor is.
 * @throws AspenError as the destination and `readBackup`
 */
export async function readBackupStart(
  destination: BackupDestination,
  { name, seriesId }: BackupName,
  signal: AbortSignal,
): Promise<BackupStart> {
  let head: BackupHead | undefined;
  for await (const item of readBackup(destination.read(name, signal))) {
    if (item.kind === "head") head = item.head;
    else if (head === undefined) break;
    else if (item.kind !== "entries") return { head, root: undefined };
    else {
      const entry = item.entries.find(({ key }) => compareKeys(key, CHANGE_CURSOR_KEY) >= 0);
      const cursor = entry?.key === CHANGE_CURSOR_KEY ? changeCursorOf(entry) : undefined;
      if (entry !== undefined) return { head, root: cursor?.seriesId === seriesId ? cursor : undefined };
    }
  }
  throw new AspenError("corrupt", "the backup has no head");
}
