import type { Replay } from "@aspenjs/data-directory/internal";
import type { KeyValueEntry } from "@aspenjs/kv";
import type { BackupDestination } from "@aspenjs/ports";

/** How often a cluster makes backups, and what empty nodes do with them. Give every node the same settings. */
export interface BackupSettings {
  /** The time from one backup to the next, at least 1,000. Default 3,600,000, which is an hour. */
  readonly everyMs?: number | undefined;
  /** How many backups stay, from 1 to 10,000. Default 48. */
  readonly keep?: number | undefined;
  /**
   * What empty nodes do if they would found a cluster, and the destination has backups. With "latest" they restore the
   * latest one, and with "none" they start without data. By default they wait.
   */
  readonly restore?: "latest" | "none" | undefined;
}

/** A backup that is unpacked next to the stores of an empty node. @internal */
export interface StagedRestore {
  /** Replaces the node's identity and stores in one atomic step. The node has closed them by then. */
  commit(): Promise<void>;
  discard(): Promise<void>;
}

/** What a node needs for automatic backups. The node closes the destination when it stops. @internal */
export interface BackupParts extends BackupSettings {
  readonly destination: BackupDestination;
  /** The recovered clusters that were undone in this node's directory. They no longer replace its cluster. */
  readonly undoneClusterIds?: readonly string[];
  /** Makes the only member of a new cluster from a backup. That member keeps the id of this node. */
  readonly stage: (restore: {
    readonly source: AsyncIterable<Uint8Array>;
    readonly replay: Replay;
    readonly clusterId: string;
    readonly amend: (entries: readonly KeyValueEntry[]) => readonly KeyValueEntry[];
  }) => Promise<StagedRestore>;
  /** Asks the application to stop the node, which commits the restore, and to open it again. */
  readonly onRestartNeeded: () => void;
}
