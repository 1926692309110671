import type { PendingChanges } from "../directory/directory-record.ts";

export interface UpgradeSource {
  /** The data directory. The step only reads it. */
  readonly directory: string;
  /** Empty at first. The new content of `log/a` goes to `log/a` in here. */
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
  /** What changes, in a few words, for the log. */
  readonly name: string;
  /** This release can also use the directory as it is. The step waits until it is asked for, or until a later one needs it. */
  readonly isOptional?: boolean;
  /**
   * The step only upgrades the format version, because the stores upgrade their own files when they are opened. It does
   * not force an optional step before it, and the directory can be examined without it.
   */
  readonly isVersionOnly?: boolean;
  /** If it is interrupted, the next start calls it again. It need not sync the files that it writes. */
  prepare(source: UpgradeSource): Promise<UpgradeChanges>;
}
