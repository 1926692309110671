/** Describes the keys that a call touches, which are the keys that must not be overdue when it runs. */
import { limits, type KeyRange, type LeaseId, type TransactionOperation, type WriteCommand } from "@aspenjs/kv";
import { unreachable } from "@aspenjs/runtime/internal";

/** The first keys of a range. */
export interface TouchedRange {
  readonly range: KeyRange;
  /** How many keys that are not overdue the call can reach. It is `Infinity` for a count. */
  readonly limit: number;
  readonly reverse?: boolean | undefined;
  readonly after?: string | undefined;
  /** As in a `move`: the call skips the keys whose stamps are not due. */
  readonly isDueOnly?: boolean | undefined;
  /** Whether keys with a lease do not count towards `limit`. A write needs that, as they may end before it is applied. */
  readonly skipsLeased?: boolean | undefined;
}

export interface TouchedKeys {
  readonly keys?: readonly string[];
  readonly ranges?: readonly TouchedRange[];
  /** Leases that the call names. Each may be the lease of a key's own time to live. */
  readonly leaseIds?: readonly LeaseId[];
}

export interface TouchedByWrite extends TouchedKeys {
  /** How many keys the write can give a time to live. */
  readonly ttlCount: number;
  /** How many keys the write can delete or move. */
  readonly removedCount: number;
}

export const ALL_KEYS: TouchedKeys = { ranges: [{ range: { kind: "prefix", prefix: "" }, limit: Infinity }] };

interface Collected {
  readonly keys: string[];
  readonly ranges: TouchedRange[];
  readonly leaseIds: LeaseId[];
  ttlCount: number;
  removedCount: number;
}

/**
 * Returns the keys that a valid write touches, in both branches of a transaction. A step reaches further into its range if
 * the first keys are removed before it runs, by other steps or by earlier writes.
 * @param removedBefore how many keys the writes that are not applied yet can remove
 */
export function touchedBy(command: WriteCommand, removedBefore: number): TouchedByWrite {
  const all: Collected = { keys: [], ranges: [], leaseIds: [], ttlCount: 0, removedCount: 0 };
  collect(command, all);
  if (all.ranges.length === 0) return all;
  const margin = all.removedCount + removedBefore;
  return { ...all, ranges: all.ranges.map((range) => ({ ...range, limit: range.limit + margin, skipsLeased: true })) };
}

function collect(write: WriteCommand | TransactionOperation, all: Collected): void {
  switch (write.kind) {
    case "set":
    case "compareAndSwap":
      if (write.ttlMs !== undefined) all.ttlCount += 1;
      return void all.keys.push(write.key);
    case "add":
      if (write.isDraining === true) all.ttlCount += 1;
      return void all.keys.push(write.key);
    case "get":
      return void all.keys.push(write.key);
    case "delete":
    case "compareAndDelete":
      all.removedCount += 1;
      return void all.keys.push(write.key);
    case "setMulti":
      return void all.keys.push(...write.pairs.map(({ key }) => key));
    case "deleteMulti":
      all.removedCount += write.keys.length;
      return void all.keys.push(...write.keys);
    case "deleteRange":
      // The write is rejected if the range has more keys than it may delete, so it reaches no further.
      all.removedCount += limits.changedKeysMax;
      return void all.ranges.push({ range: write.range, limit: 1 });
    case "scan": {
      const limit = write.limit ?? limits.scanLimitDefault;
      return void all.ranges.push({ ...write, limit: limit === 0 ? Infinity : limit + 1 });
    }
    case "move":
      all.removedCount += write.limit;
      return void all.ranges.push({
        range: { kind: "prefix", prefix: write.from },
        limit: 1,
        isDueOnly: write.isDueOnly,
      });
    case "transaction":
      for (const compare of write.compares) {
        if ("range" in compare) all.ranges.push({ range: compare.range, limit: Infinity });
        else all.keys.push(compare.key);
      }
      for (const step of write.success) collect(step, all);
      for (const step of write.failure) collect(step, all);
      return undefined;
    case "leaseGrant":
    case "leaseRevoke":
      if (write.leaseId !== undefined) all.leaseIds.push(write.leaseId);
      return undefined;
    // An `append` creates a key that has never existed.
    case "append":
      return undefined;
    default:
      return unreachable(write);
  }
}
