import { AspenError, type Clock, type Logger, type PeerId, type Transport, type TransportStream } from "@aspenjs/api";
import { BACKUP_WORKING, encodeBackupBytes, PROTOCOL_IDS } from "@aspenjs/protocol";
import { limits } from "../limits.ts";
import { backupBytes, type BackupSourceDeps } from "./backup-source.ts";

export interface BackupServiceDeps extends Omit<BackupSourceDeps, "wallMs" | "isSkippingLostValues"> {
  readonly transport: Pick<Transport, "handle">;
  readonly clock: Clock;
  readonly logger: Logger;
  /** @throws AspenError if the client may not have all keys */
  readonly authorize: (peerId: PeerId) => void;
}

/** The header of the stream, which is empty otherwise. SPEC.md of `@aspenjs/protocol`, section 11. */
const SKIP_LOST_VALUES = 1;

/** Serves backups over `/aspen/backup/1`. */
export function serveBackups(deps: BackupServiceDeps): void {
  const { transport, clock, logger, authorize } = deps;
  let backupCount = 0;
  transport.handle(PROTOCOL_IDS.backup, {
    onStream: async (stream) => {
      authorize(stream.peerId);
      if (backupCount >= limits.backupsMax) {
        throw new AspenError(
          "resource_exhausted",
          `this node makes ${limits.backupsMax} backups already; try another one`,
        );
      }
      backupCount += 1;
      const startMs = clock.nowMs();
      try {
        logger.log("info", "a backup begins");
        const isSkippingLostValues = stream.header[0] === SKIP_LOST_VALUES;
        await send(stream, backupBytes({ ...deps, isSkippingLostValues, wallMs: () => clock.wallMs() }), deps);
        logger.log("info", "a backup was sent", { durationMs: Math.round(clock.nowMs() - startMs) });
      } catch (error) {
        logger.log("warn", "a backup ended early", { reason: error instanceof Error ? error.message : String(error) });
        throw error;
      } finally {
        backupCount -= 1;
      }
    },
  });
}

/** The client hears from this node at least every `streamProgressMs`, also while the next bytes are being read. */
async function send(
  stream: TransportStream,
  source: AsyncGenerator<Uint8Array, void>,
  { clock, authorize }: BackupServiceDeps,
): Promise<void> {
  try {
    for (let next = source.next(); ;) {
      const pause = Promise.withResolvers<undefined>();
      const cancelTimer = clock.setTimer(limits.streamProgressMs, () => pause.resolve(undefined));
      const result = await Promise.race([next, pause.promise]).finally(cancelTimer);
      // The ticket may have expired or been revoked.
      authorize(stream.peerId);
      if (result === undefined) {
        await stream.write(BACKUP_WORKING);
        continue;
      }
      if (result.done === true) break;
      for (let at = 0; at < result.value.byteLength; at += limits.streamChunkBytesMax) {
        await stream.write(encodeBackupBytes(result.value.subarray(at, at + limits.streamChunkBytesMax)));
      }
      next = source.next();
    }
  } finally {
    await source.return();
  }
  await stream.end();
}
