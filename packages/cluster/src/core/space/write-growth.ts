/** Estimates by how many bytes a write makes the keys and values grow. */
import type { KeyValueStateMachine, MoveStep, TransactionOperation, WriteCommand } from "@aspenjs/kv";
import { STAMP_LENGTH } from "@aspenjs/kv/internal";
import { unreachable, utf8ByteLength } from "@aspenjs/runtime/internal";

type Write = WriteCommand | TransactionOperation;
export type StoredKeys = Pick<KeyValueStateMachine, "get" | "scan">;

export interface Growth {
  /**
   * The growth that workers and locks need to keep running: leases, small keys that a transaction binds to a lease, and
   * the id that a claim adds to a job's key. In a transaction with a `move`, as every transaction of a worker has, it
   * also includes the bucket of a rate limit, and keys without a value, such as a queue's pause flag.
   */
  readonly upkeepBytes: number;
  /** All growth that is not in `upkeepBytes`. It is negative if the write frees space. */
  readonly dataBytes: number;
  /**
   * How much `dataBytes` is tolerated in a full cluster. A job grows by an id and an error when it is queued again, or
   * by another step in a transaction with a `move`.
   */
  readonly slackBytes: number;
}

const ROW_BYTES = 32;
const UPKEEP_VALUE_BYTES_MAX = 1_024;
const UPKEEP_NAME_BYTES_MAX = 64;
const SLACK_BYTES = 8_192;
const COUNTED_DELETIONS_MAX = 16;
const FROM_START = { reverse: false, keysOnly: false, after: undefined };
const NONE: Growth = { upkeepBytes: 0, dataBytes: 0, slackBytes: 0 };

/**
 * The most bytes that the `move` steps of a write can add by making keys longer. The size of the command does not show
 * that.
 */
export function movedBytesMax(write: Write): number {
  if (write.kind === "move") return write.limit * lengtheningOf(write);
  if (write.kind !== "transaction") return 0;
  const sum = (steps: readonly Write[]) => steps.reduce((bytes, step) => bytes + movedBytesMax(step), 0);
  return Math.max(sum(write.success), sum(write.failure));
}

function lengtheningOf({ from, to = from }: MoveStep): number {
  return Math.max(0, utf8ByteLength(to) - utf8ByteLength(from));
}

/**
 * Estimates the growth that a write causes. Each step is compared with the keys as they are now, so the estimate can be
 * wrong, and the caller must limit the sum of the errors.
 */
export function growthOf(write: Write, keys: StoredKeys, isStep = false): Growth {
  switch (write.kind) {
    case "set":
    case "compareAndSwap":
    case "append": {
      const isNew = write.kind === "append";
      const bytes = isNew
        ? sizeOf({ ...write, key: write.prefix }) + STAMP_LENGTH
        : sizeOf(write) - sizeOf(keys.get(write.key));
      const isUpkeep = isStep && write.leaseId !== undefined && write.value.byteLength <= UPKEEP_VALUE_BYTES_MAX;
      return grownBy(bytes, isUpkeep);
    }
    case "setMulti":
      return totalOf(
        write.pairs.map((pair) => ({ kind: "set", ...pair })),
        keys,
      );
    case "add":
      return keys.get(write.key) === undefined ? { ...NONE, dataBytes: utf8ByteLength(write.key) + ROW_BYTES } : NONE;
    case "leaseGrant":
      return { ...NONE, upkeepBytes: ROW_BYTES };
    case "move": {
      if (movedBytesMax(write) === 0) return NONE;
      const range = { kind: "prefix", prefix: write.from } as const;
      const { count, isTruncated } = keys.scan({ ...FROM_START, range, limit: write.limit, keysOnly: true });
      const bytes = (isTruncated ? write.limit : count) * lengtheningOf(write);
      return grownBy(bytes, lengtheningOf(write) <= UPKEEP_NAME_BYTES_MAX);
    }
    case "delete": {
      const bytes = sizeOf(keys.get(write.key));
      return { ...NONE, dataBytes: -bytes, slackBytes: bytes === 0 ? 0 : SLACK_BYTES };
    }
    case "deleteRange": {
      const { entries } = keys.scan({ ...FROM_START, range: write.range, limit: COUNTED_DELETIONS_MAX });
      return { ...NONE, dataBytes: entries.reduce((bytes, entry) => bytes - sizeOf(entry), 0) };
    }
    case "transaction": {
      // Assume the branch that grows more, because only the state machine knows which one runs.
      const success = totalOf(write.success, keys);
      const failure = totalOf(write.failure, keys);
      const larger = failure.dataBytes > Math.max(0, success.dataBytes) ? failure : success;
      return { ...larger, upkeepBytes: Math.max(success.upkeepBytes, failure.upkeepBytes) };
    }
    case "get":
    case "scan":
    case "touch":
    case "deleteMulti":
    case "compareAndDelete":
    case "leaseRevoke":
      return NONE;
    default:
      return unreachable(write);
  }
}

function grownBy(bytes: number, isUpkeep: boolean): Growth {
  return isUpkeep ? { ...NONE, upkeepBytes: bytes } : { ...NONE, dataBytes: bytes };
}

function totalOf(steps: readonly Write[], keys: StoredKeys): Growth {
  const hasMove = steps.some(({ kind }) => kind === "move");
  const parts = steps.map((step) => {
    const growth = growthOf(step, keys, true);
    const isMark =
      (step.kind === "add" && step.isDraining === true) || (step.kind === "set" && step.value.byteLength === 0);
    return hasMove && isMark && growth.dataBytes > 0 ? grownBy(growth.dataBytes, true) : growth;
  });
  const sum = (name: keyof Growth) => parts.reduce((bytes, part) => bytes + part[name], 0);
  const slackBytes = sum("slackBytes") + (hasMove ? SLACK_BYTES : 0);
  return { upkeepBytes: sum("upkeepBytes"), dataBytes: sum("dataBytes"), slackBytes };
}

function sizeOf(entry: { readonly key: string; readonly value: Uint8Array } | undefined): number {
  return entry === undefined ? 0 : utf8ByteLength(entry.key) + entry.value.byteLength + ROW_BYTES;
}
