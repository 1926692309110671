/** What an examination of a data directory can find. `aspen doctor` explains the findings, and says what to do. */
import { AspenError, type LogId, type LogIndex } from "@aspenjs/api";

/** The node does not start with the directory as it is, or must not. */
export type Damage =
  /** Others can read a file with secrets: the node refuses it. */
  | { readonly kind: "secretOpenToOthers"; readonly path: string; readonly mode: number }
  | { readonly kind: "identityMissing"; readonly path: string }
  | { readonly kind: "identityDamaged"; readonly path: string; readonly problem: string }
  /** A later release wrote the directory. */
  | { readonly kind: "laterVersion"; readonly version: number; readonly versionMax: number }
  | { readonly kind: "logMissing"; readonly path: string }
  | { readonly kind: "logDamaged"; readonly path: string; readonly problem: string }
  /** It was created for another identity. */
  | { readonly kind: "logOfAnotherNode"; readonly path: string }
  | {
      readonly kind: "stateDamaged";
      readonly path: string;
      readonly problem: string;
      /** The log is complete from its first entry on: without the damaged state, the node builds a new one from it. */
      readonly isRepeatable: boolean;
    }
  /** The log begins after `purged`, and the state ends before it or is missing. */
  | { readonly kind: "entriesMissing"; readonly applied: LogIndex; readonly purged: LogIndex }
  /** The log does not hold an entry that the state has applied: it has lost its end, or belongs to another state. */
  | { readonly kind: "logBehindState"; readonly applied: LogId; readonly last: LogId }
  /** The node serves them from other members, if these have them. Some of the hashes. */
  | { readonly kind: "blobsDamaged"; readonly path: string; readonly count: number; readonly hashes: readonly string[] }
  /** The list of the blobs cannot be read. */
  | { readonly kind: "blobCatalogDamaged"; readonly path: string; readonly problem: string }
  /** The copy of one document. The node serves everything else. */
  | { readonly kind: "documentDamaged"; readonly path: string; readonly problem: string }
  /** The disk fails, or the system does not allow reading. */
  | { readonly kind: "unreadable"; readonly path: string; readonly problem: string }
  | DiskFull;

/** The data may be healthy. The node stops when a write does not fit. */
interface DiskFull {
  readonly kind: "diskFull";
  readonly availableBytes: number;
}

/** Worth knowing. The node starts, and repairs by itself what needs to be repaired. */
export type Notice =
  | { readonly kind: "dataOpenToOthers"; readonly path: string; readonly mode: number }
  | { readonly kind: "neverStarted" }
  /** The log is complete from its first entry on: the node builds the state from it. */
  | { readonly kind: "stateMissing"; readonly path: string }
  /** A snapshot has replaced the state, and the log still has to be reset to begin after it. */
  | { readonly kind: "snapshotJustInstalled"; readonly applied: LogId }
  | { readonly kind: "snapshotInterrupted"; readonly paths: readonly string[] }
  | { readonly kind: "snapshotDamaged"; readonly paths: readonly string[] }
  /** Less free space than installing a snapshot needs. */
  | { readonly kind: "diskNearlyFull"; readonly availableBytes: number; readonly neededBytes: number };

/** What could not be examined, and may be damaged or not. */
export type Omission =
  /** A node uses log and state, or is starting. */
  | { readonly kind: "inUse" }
  /** The next start upgrades the directory to the version of this release, which cannot examine it before. */
  | { readonly kind: "earlierVersion"; readonly version: number; readonly versionMax: number }
  | { readonly kind: "upgradeInterrupted" }
  /** The user who runs the examination may not read this. Nothing else was examined. */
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
  /** An omission. Release 0.1.0 called it damage. */
  | ({ readonly severity: "damage" | "omission" } & DiskFull);

/**
 * Codes that say nothing about the file: too little memory, too many open files, or no room for what SQLite writes next
 * to its copy of the state.
 */
const SHORTAGE_START =
  /^(Error: )?(EMFILE|ENFILE|ENOMEM|EAGAIN|ENOBUFS|SQLITE_(NOMEM|CANTOPEN|IOERR_(NOMEM|SHM\w+|WRITE|TRUNCATE|FSYNC)))\b/;

/**
 * @param problem begins with the code of the error
 * @throws AspenError `conflict`: the examination lacks a resource
 */
export function unreadableFinding(path: string, problem: string): Finding {
  if (SHORTAGE_START.test(problem)) throw new AspenError("conflict", `cannot read ${path}: ${problem}`);
  return { severity: "damage", kind: "unreadable", path, problem };
}
