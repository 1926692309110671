import { isAbsolute, relative, sep } from "node:path";
import type { LogStoreKind } from "@aspenjs/data-directory";
import { openBackupDestination } from "@aspenjs/data-directory/fs";
import { readUndoneClusterIds, stageRestore } from "@aspenjs/data-directory/internal/fs";
import type { BackupDestination, NodeId } from "@aspenjs/ports";
import { backupOptionsShape } from "@aspenjs/protocol/internal";
import { AspenError, type Logger, type Random } from "@aspenjs/runtime";
import type { BackupParts, BackupSettings } from "../foundation/backup-parts.ts";

/** Where a cluster keeps its automatic backups. */
export interface NodeBackupOptions extends BackupSettings {
  /** A directory, a bucket such as `s3://bucket/shop`, or a destination of your own, which the node closes. */
  readonly to: string | BackupDestination;
  /**
   * Called when the node has unpacked a backup. Stop the node, and open it again; it then has the data.
   * `restore: "latest"` needs this callback, and the built-in log store and state machine. The restored cluster has a
   * new id, which only nodes without `clusterId` can learn.
   */
  readonly onRestartNeeded?: (() => void) | undefined;
}

interface BackupContext {
  readonly directory: string;
  readonly nodeId: NodeId;
  readonly logStore: LogStoreKind;
  readonly hasOwnStores: boolean;
  readonly random: Random;
  readonly logger: Logger;
}

/**
 * Checks the options, and opens the destination without contacting it.
 * @throws AspenError `invalid_request`; `unsupported`: the package for S3 is missing
 */
export async function openBackups(
  { onRestartNeeded, ...options }: NodeBackupOptions,
  context: BackupContext,
): Promise<BackupParts> {
  const { to, ...settings } = options;
  const problem = backupOptionsShape(true)(options);
  if (problem !== undefined) throw new AspenError("invalid_request", `backups${problem}`);
  if (settings.restore === "latest" && context.hasOwnStores) {
    const problem = 'backups.restore: "latest" needs the built-in log store and state machine';
    throw new AspenError("invalid_request", `${problem}; leave the setting out`);
  }
  if (settings.restore === "latest" && onRestartNeeded === undefined) {
    throw new AspenError("invalid_request", 'backups.restore: "latest" needs backups.onRestartNeeded');
  }
  const undoneClusterIds = await readUndoneClusterIds(context.directory, context.logger);
  const destination = typeof to === "string" ? await openBackupDestination(to) : to;
  if (isWithin(context.directory, destination.location)) {
    await destination.close();
    throw new AspenError(
      "invalid_request",
      `backups in ${destination.location} would be lost with the data directory; choose a place outside it`,
    );
  }
  const stage: BackupParts["stage"] = (restore) => stageRestore({ ...context, ...restore });
  return { ...settings, destination, undoneClusterIds, stage, onRestartNeeded: () => onRestartNeeded?.() };
}

function isWithin(directory: string, location: string): boolean {
  const path = relative(directory, location);
  return isAbsolute(location) && !isAbsolute(path) && path.split(sep)[0] !== "..";
}
