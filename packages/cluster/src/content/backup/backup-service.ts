import type { Transport, TransportStream } from "@aspenjs/ports";
import { PROTOCOL_IDS, type BackupOmissions } from "@aspenjs/protocol";
import { BACKUP_STREAM, BACKUP_WORKING, encodeBackupBytes, encodeBackupOmissions } from "@aspenjs/protocol/internal";
import { AspenError, type Clock, type Logger } from "@aspenjs/runtime";
import { freeBytes, isError, waitAtMost } from "@aspenjs/runtime/internal";
import type { ClientAccess } from "../../clients/client-access.ts";
import { limits } from "../../limits.ts";
import { backupBytes, type BackupSourceDeps } from "./backup-source.ts";

export interface BackupServiceDeps extends Omit<BackupSourceDeps, "wallMs" | "isSkippingLostValues" | "onOmitted"> {
  readonly transport: Pick<Transport, "handle">;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly access: ClientAccess;
}

/**
 * A flag in the header of a backup stream: leave out lost large values. See section 11 of SPEC.md of
 * `@aspenjs/protocol`.
 */
const SKIP_LOST_VALUES = 1;
/**
 * A header flag with which the client asks for a report of omitted content. It is optional because a client that
 * does not know that chunk would fail on it.
 */
const REPORT_OMISSIONS = 2;
const LOGGED_KEYS_MAX = 5;
const NOT_ALL_KEYS = "a backup holds all keys, and this ticket is for some; use one without prefixes";

/** Serves backups over `/aspen/backup/1`. */
export function serveBackups(deps: BackupServiceDeps): void {
  const { transport, clock, logger, access } = deps;
  let backupCount = 0;
  transport.handle(PROTOCOL_IDS.backup, {
    onStream: async (stream) => {
      access.authorizeStream(BACKUP_STREAM, stream.peerId, undefined, NOT_ALL_KEYS);
      if (backupCount >= limits.backupsMax) {
        throw new AspenError(
          "resource_exhausted",
          `this node is already making ${limits.backupsMax} backups; try another one`,
        );
      }
      backupCount += 1;
      const startMs = clock.nowMs();
      try {
        logger.log("info", "a backup begins");
        const [flags = 0] = stream.header;
        const isSkippingLostValues = (flags & SKIP_LOST_VALUES) !== 0;
        let omissions: BackupOmissions | undefined;
        const onOmitted = (omitted: BackupOmissions): void => void (omissions = omitted);
        await send(
          stream,
          backupBytes({ ...deps, isSkippingLostValues, onOmitted, wallMs: () => clock.wallMs() }),
          deps,
        );
        if (omissions !== undefined) {
          logOmissions(logger, omissions);
          if ((flags & REPORT_OMISSIONS) !== 0) await stream.write(encodeBackupOmissions(omissions));
        }
        await stream.end();
        logger.log("info", "a backup was sent", { durationMs: Math.round(clock.nowMs() - startMs) });
      } catch (error) {
        logger.log("warn", "a backup ended early", { reason: isError(error) ? error.message : String(error) });
        throw error;
      } finally {
        backupCount -= 1;
      }
    },
  });
}

function logOmissions(logger: Logger, { keyCount, keys }: BackupOmissions): void {
  const fields = { keyCount, keys: JSON.stringify(keys.slice(0, LOGGED_KEYS_MAX)) };
  logger.log("warn", "a backup lacks content of documents that no reachable member has", fields);
}

/**
 * Writes the backup to the stream. While the next bytes are being read, it sends a heartbeat every `streamProgressMs`.
 */
async function send(
  stream: TransportStream,
  source: AsyncGenerator<Uint8Array, void>,
  { clock, access }: BackupServiceDeps,
): Promise<void> {
  try {
    for (let next = source.next(); ;) {
      const result = await waitAtMost(clock, limits.streamProgressMs, next);
      // The ticket is checked again for each part, because it may have expired or been revoked during the backup.
      access.authorizeStream(BACKUP_STREAM, stream.peerId, undefined, NOT_ALL_KEYS);
      if (result === undefined) {
        await stream.write(BACKUP_WORKING);
        continue;
      }
      if (result.done === true) break;
      for (let at = 0; at < result.value.byteLength; at += limits.streamChunkBytesMax) {
        const chunk = encodeBackupBytes(result.value.subarray(at, at + limits.streamChunkBytesMax));
        await stream.write(chunk);
        freeBytes(chunk);
      }
      freeBytes(result.value);
      next = source.next();
    }
  } finally {
    await source.return();
  }
}
