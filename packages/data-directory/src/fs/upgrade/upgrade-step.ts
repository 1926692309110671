import type { PendingChanges } from "../directory/directory-record.ts";

export interface UpgradeSource {
  /** The data directory. The step only reads it. */
  readonly directory: string;
  /** An empty directory for the step's output. The new content of `log/a` goes to `log/a` in here. */
  readonly stagingDirectory: string;
  /** The fields of `identity.json`. */
  readonly fields: Readonly<Record<string, unknown>>;
}

export interface UpgradeChanges extends PendingChanges {
  /** The fields of the next `identity.json`. */
  readonly fields: Readonly<Record<string, unknown>>;
}

/** Upgrades a directory from one version to the next. */
export interface UpgradeStep {
  /** A few words on what the step changes, for the log message. */
  readonly name: string;
  /**
   * Whether this release can also use the directory without the step. It then runs only on request, or if a later step
   * needs it.
   */
  readonly isOptional?: boolean;
  /**
   * The step only upgrades the format version, because the stores upgrade their own files when they are opened. It does
   * not force an optional step before it, and the directory can be examined without it.
   */
  readonly isVersionOnly?: boolean;
  /**
   * Writes the changed files into the staging directory, without syncing them. If it is interrupted, the next start
   * calls it again.
   */
  prepare(source: UpgradeSource): Promise<UpgradeChanges>;
}
