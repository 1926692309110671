/**
 * Which commands and rules a cluster uses. A node stops at a log entry that it cannot decode, and replicas must apply the
 * same rules. So the replicated state holds a level, which the leader raises when every member supports a higher one.
 */
import { SYSTEM_KEY_PREFIX } from "../entries/key.ts";
import type { KeyValueEntry } from "../entries/key-value-entry.ts";
import type { LeaseBinding } from "../leases/lease.ts";
import type { TransactionCommand } from "./transaction.ts";
import type { WriteCommand } from "./write-command.ts";

export const WRITE_LEVELS = {
  /** The level of releases 0.1.0 and 0.2.0. */
  first: 0,
  /**
   * This level adds swaps with a lifetime, `keepLifetime`, the steps `append`, `move` and `add`, nested transactions,
   * and compares of ranges.
   */
  coordination: 1,
  /** The leases of keys with a time to live are in the expiry index, and do not count towards the limit of leases. */
  expiryIndex: 2,
  /** A write may name earlier writes of its session that it must follow. */
  writeOrder: 3,
  /** Documents and their tickets have a system entry each. */
  documentRows: 4,
  /** One log entry may hold several writes. */
  batches: 5,
  /** The step `get` may ask for the time that its key has left. */
  ttlStep: 6,
  /** No leader gives a vote to an instance with `voter: false`. It came in the same release as `ttlStep`. */
  permanentLearners: 6,
} as const;

export const WRITE_LEVEL_MAX: number = WRITE_LEVELS.ttlStep;

/**
 * The highest level that adds a command, a step or a field that subscribers of the log get. Clients announce it, so
 * that they are not sent what they cannot decode.
 */
export const COMMAND_LEVEL_MAX: number = WRITE_LEVELS.coordination;

/** The system key that stores the cluster's write level, as one byte. Without this key the level is 0. */
export const WRITE_LEVEL_KEY = `${SYSTEM_KEY_PREFIX}write-level`;

export function writeLevelIn(table: { get(key: string): KeyValueEntry | undefined }): number {
  return table.get(WRITE_LEVEL_KEY)?.value[0] ?? WRITE_LEVELS.first;
}

type Step = TransactionCommand["success"][number];
type Condition = TransactionCommand["compares"][number];

const { first, coordination, ttlStep } = WRITE_LEVELS;

/** The level that each kind needs. A kind without an entry does not compile. */
const LEVELS: Readonly<Record<WriteCommand["kind"] | Step["kind"] | Condition["target"], number>> = {
  set: first,
  setMulti: first,
  delete: first,
  deleteMulti: first,
  deleteRange: first,
  compareAndSwap: first,
  compareAndDelete: first,
  transaction: first,
  leaseGrant: first,
  leaseRevoke: first,
  get: first,
  scan: first,
  append: coordination,
  move: coordination,
  add: coordination,
  value: first,
  version: first,
  createRevision: first,
  modRevision: first,
  lease: first,
  count: coordination,
  newestModRevision: coordination,
};

/** The level that a valid command or step needs. */
export function writeLevelOf(item: WriteCommand | Step): number {
  if (item.kind === "set") return item.keepLifetime === true ? coordination : first;
  if (item.kind === "compareAndSwap") return hasLifetime(item) ? coordination : first;
  if (item.kind === "get") return item.onlyTtl === true ? ttlStep : first;
  let level = LEVELS[item.kind];
  if (item.kind !== "transaction") return level;
  for (const { target } of item.compares) level = Math.max(level, LEVELS[target]);
  for (const step of item.success) level = Math.max(level, levelOfStep(step));
  for (const step of item.failure) level = Math.max(level, levelOfStep(step));
  return level;
}

/**
 * Returns the release that nodes need for a command of this write level (1 or higher), for errors that ask for an
 * upgrade.
 */
export function releaseOfCommandLevel(level: number): string {
  return level < ttlStep ? "0.3.0" : "0.7.0";
}

function levelOfStep(step: Step): number {
  return Math.max(writeLevelOf(step), step.kind === "transaction" ? coordination : first);
}

function hasLifetime({ leaseId, ttlMs, keepLifetime }: LeaseBinding): boolean {
  return leaseId !== undefined || ttlMs !== undefined || keepLifetime === true;
}

/**
 * The part of a command that clients of level 0 can decode.
 * @returns the same object if that is all of it; `undefined` if nothing is left
 */
export function atFirstLevel(command: WriteCommand): WriteCommand | undefined {
  if (writeLevelOf(command) === first) return command;
  if (command.kind === "set") return { ...command, keepLifetime: false };
  if (command.kind === "compareAndSwap") {
    return { kind: command.kind, key: command.key, value: command.value, expected: command.expected };
  }
  if (command.kind !== "transaction") return undefined;
  const compares = command.compares.filter(({ target }) => LEVELS[target] === first);
  const success = stepsAtFirstLevel(command.success);
  const failure = stepsAtFirstLevel(command.failure);
  return compares.length + success.length + failure.length === 0
    ? undefined
    : { ...command, compares, success, failure };
}

function stepsAtFirstLevel(steps: readonly Step[]): readonly Step[] {
  return steps
    .map((step) => (step.kind === "set" ? { ...step, keepLifetime: false } : step))
    .filter((step) => levelOfStep(step) === first);
}

/**
 * Returns the feature names by which a node or client announces its write levels: one name for each level from 1 on.
 */
export function writeLevelFeatures(levelMax: number): readonly string[] {
  return Array.from({ length: levelMax }, (_, below) => `writeLevel${below + 1}`);
}

export function writeLevelOfFeatures(features: readonly string[]): number {
  let level = 0;
  while (features.includes(`writeLevel${level + 1}`)) level += 1;
  return level;
}
