/** What backups and restores do for release 0.7.0, which may share their destination or may have made the restore. */
import {
  heartbeatFileName,
  writeSmallFile,
  type LifeOwner,
  type HeartbeatState,
} from "@aspenjs/data-directory/internal";
import type { BackupDestination } from "@aspenjs/ports";
import type { Random } from "@aspenjs/runtime";
import { bytesToHex } from "@aspenjs/runtime/internal";

const RENEWAL_BYTES = 8;

/** The name of `rewriteMarkerFile` in the log message about its failure. */
export const REWRITE_MARKER_STEP = "rewrite the marker for release 0.7.0";

/**
 * Overwrites a node's `.marker` file with new random content. Release 0.7.0 reads only that file to see whether the node
 * runs. A bucket may reject overwrites, so nothing else may depend on this.
 * @throws AspenError
 */
export function rewriteMarkerFile(
  { destination, random }: { readonly destination: BackupDestination; readonly random: Random },
  { seriesId, nodeId, process }: LifeOwner,
  state: HeartbeatState,
  signal: AbortSignal,
): Promise<void> {
  const marker = { state, renewal: bytesToHex(random.bytes(RENEWAL_BYTES)), process };
  return writeSmallFile(destination, heartbeatFileName(seriesId, nodeId), marker, signal);
}

/**
 * Returns the stored note only if it describes the restore from this origin. Release 0.7.0 writes no note, so after a
 * restore by that release, the note is missing or describes an earlier restore.
 */
export function noteOfRestore<Note extends { readonly origin: string }>(
  note: Note | undefined,
  origin: string | undefined,
): Note | undefined {
  return note?.origin === origin ? note : undefined;
}
