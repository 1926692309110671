/** What an examination of a data directory can find. `aspen doctor` explains the findings, and says what to do. */
import type { LogId, LogIndex } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";

/** A finding with which the node does not start, or must not be started. */
export type Damage =
  /** Other users can read a file with secrets, so the node refuses to use it. */
  | { readonly kind: "secretOpenToOthers"; readonly path: string; readonly mode: number }
  | { readonly kind: "identityMissing"; readonly path: string }
  | { readonly kind: "identityDamaged"; readonly path: string; readonly problem: string }
  /** A later release wrote the directory. */
  | { readonly kind: "laterVersion"; readonly version: number; readonly versionMax: number }
  | { readonly kind: "logMissing"; readonly path: string }
  | { readonly kind: "logDamaged"; readonly path: string; readonly problem: string }
  /** The log was created for another identity than that in `identity.json`. */
  | { readonly kind: "logOfAnotherNode"; readonly path: string }
  | {
      readonly kind: "stateDamaged";
      readonly path: string;
      readonly problem: string;
      /**
       * Whether the log is complete from its first entry, so that the node can rebuild the state once the damaged one
       * is removed.
       */
      readonly isRepeatable: boolean;
    }
  /**
   * There is a gap between the state and the log: the log begins after `purged`, and the state ends before that or is
   * missing.
   */
  | { readonly kind: "entriesMissing"; readonly applied: LogIndex; readonly purged: LogIndex }
  /**
   * The log lacks an entry that the state has applied. Either the log has lost its end, or it belongs to another state.
   */
  | { readonly kind: "logBehindState"; readonly applied: LogId; readonly last: LogId }
  /**
   * Some blobs are damaged. The node serves them from other members that have them. `hashes` lists only the first few.
   */
  | { readonly kind: "blobsDamaged"; readonly path: string; readonly count: number; readonly hashes: readonly string[] }
  /** The catalog that lists the node's blobs cannot be read. */
  | { readonly kind: "blobCatalogDamaged"; readonly path: string; readonly problem: string }
  /** This node's replica of one document is damaged. The node still serves everything else. */
  | { readonly kind: "documentDamaged"; readonly path: string; readonly problem: string }
  /** A file cannot be read, because the disk fails or the system does not allow it. */
  | { readonly kind: "unreadable"; readonly path: string; readonly problem: string }
  | DiskFull;

/** The disk is almost full. The data may be healthy, but the node stops when a write does not fit. */
interface DiskFull {
  readonly kind: "diskFull";
  readonly availableBytes: number;
}

/** A finding that is only worth knowing. The node starts, and makes any necessary repair by itself. */
export type Notice =
  | { readonly kind: "dataOpenToOthers"; readonly path: string; readonly mode: number }
  | { readonly kind: "neverStarted" }
  /** The state is missing, but the log is complete from its first entry, so the node rebuilds the state from it. */
  | { readonly kind: "stateMissing"; readonly path: string }
  /** A snapshot has replaced the state, and the log still has to be reset to begin after it. */
  | { readonly kind: "snapshotJustInstalled"; readonly applied: LogId }
  | { readonly kind: "snapshotInterrupted"; readonly paths: readonly string[] }
  | { readonly kind: "snapshotDamaged"; readonly paths: readonly string[] }
  /** The disk has less free space than installing a snapshot would need. */
  | { readonly kind: "diskNearlyFull"; readonly availableBytes: number; readonly neededBytes: number };

/** A part that could not be examined, so that it is unknown whether it is damaged. */
export type Omission =
  /** The log and the state were not examined, because a node is using them or is starting. */
  | { readonly kind: "inUse" }
  | { readonly kind: "upgradeInterrupted" }
  /** The node keeps this part in a backend of your own, which only your program can read. */
  | { readonly kind: "foreignPart"; readonly part: "log" | "state" }
  /** The user who runs the examination may not read this path, so nothing was examined. */
  | { readonly kind: "notPermitted"; readonly path: string }
  /** The state is examined on a copy, and the directory for temporary files has no room for it. */
  | {
      readonly kind: "noRoomForCopy";
      readonly path: string;
      readonly availableBytes: number;
      readonly neededBytes: number;
    };

/** What an examination reports: damage, something worth knowing, or a check that it could not make. */
export type Finding =
  | ({ readonly severity: "damage" } & Damage)
  | ({ readonly severity: "notice" } & Notice)
  | ({ readonly severity: "omission" } & Omission)
  /** A full disk is reported as an omission. The type still allows `damage`, so that code which expects it compiles. */
  | ({ readonly severity: "damage" | "omission" } & DiskFull);

/**
 * Error codes that do not indicate a damaged file: too little memory, too many open files, another program that holds
 * it, or no room for what SQLite writes next to its copy of the state.
 */
const SHORTAGE_START =
  /^(Error: )?(EBUSY|EMFILE|ENFILE|ENOMEM|EAGAIN|ENOBUFS|SQLITE_(NOMEM|CANTOPEN|IOERR_(NOMEM|SHM\w+|WRITE|TRUNCATE|FSYNC)))\b/;

/**
 * Returns the finding for a file that cannot be read.
 * @param problem begins with the code of the error
 * @throws AspenError `conflict` if the examination itself lacks a resource, which says nothing about the file
 */
export function unreadableFinding(path: string, problem: string): Finding {
  if (SHORTAGE_START.test(problem)) throw new AspenError("conflict", `cannot read ${path}: ${problem}`);
  return { severity: "damage", kind: "unreadable", path, problem };
}
