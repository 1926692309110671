/**
 * Decides how much more a node may store. All functions are pure.
 *
 * Invariants
 * FS1  A write that adds data is accepted only if it fits every member that responds, together with all writes that
 *      were accepted since that member measured its disk.
 * FS2  A node is full only after it has shrunk its log and WAL. Until then, writes that do not fit are told to retry.
 * FS3  A full node takes writes again at twice the room at which it stopped, so that it does not flap.
 */
import type { NodeSpace } from "@aspenjs/kv";

const MIB = 1_048_576;

const spaceLimits = {
  /** The default reserve is an eighth of the disk within these bounds, plus room for a snapshot. */
  baseBytesMin: 16 * MIB,
  baseBytesMax: 256 * MIB,
  /**
   * The smallest reserve that can be configured. Less would not hold the log files and the write-ahead log that writes
   * need after a deletion.
   */
  reserveBytesMin: 64 * MIB,
  quotaBytesMin: MIB,
  /**
   * The disk bytes to allow for each written byte. It lands in the log, as value and as history in both the write-ahead
   * log and the state file, and in a snapshot. The rest is slack.
   */
  writeAmplification: 7,
  /**
   * With less room on the disk, or in the quota, a node shrinks its log and write-ahead log. Both thresholds exceed the
   * cost of the largest command.
   */
  lowDiskBytes: 64 * MIB,
  lowQuotaBytes: 16 * MIB,
  /**
   * The part of the reserve that is never used, even by deletions and by the leader's entries. A log file grows by up
   * to 8 MiB at once.
   */
  floorBytes: 10 * MIB,
} as const;

export interface SpaceSettings {
  readonly reserveBytes?: number | undefined;
  readonly quotaBytes?: number | undefined;
}

/** How full a node's disk is, and which of its files take the space. */
export interface DiskUsage {
  readonly totalBytes: number;
  readonly availableBytes: number;
  /** The size of the state's write-ahead log (WAL), which a checkpoint copies into the state file. */
  readonly walBytes: number;
  /** The size of the snapshots of the state, including unfinished ones. */
  readonly snapshotBytes: number;
  /** The part of `snapshotBytes` that is being received. */
  readonly incomingBytes: number;
  readonly documentBytes: number;
}

export interface StateUsage {
  readonly usedBytes: number;
  readonly reusableBytes: number;
  readonly pendingBytes: number;
  readonly historyBytes?: number;
  /** What the next flush will write to the WAL. Scattered updates rewrite a page each. */
  readonly walBytes?: number;
}

export interface Measurement {
  readonly disk: DiskUsage;
  readonly state: StateUsage;
  readonly blobBytes: number;
  /** The part of the files of documents that holds data. `undefined`: all of it. */
  readonly documentUsedBytes?: number | undefined;
}

export interface Budget extends Omit<NodeSpace, "status" | "limit"> {
  /** The reserve of free disk space, without its extra room for a snapshot. */
  readonly baseBytes: number;
  /** The bytes that can be written, using the reserve, before the disk is really full. */
  readonly spareBytes: number;
}

/** The bytes that a write takes from the disk, and from the quota. */
export interface Cost {
  readonly diskBytes: number;
  readonly dataBytes: number;
}

export type Verdict =
  | { readonly kind: "fits" }
  | { readonly kind: "retry" | "reject"; readonly limit: NodeSpace["limit"] };

export function budgetOf(measurement: Measurement, settings: SpaceSettings): Budget {
  const { disk, state, blobBytes, documentUsedBytes = disk.documentBytes } = measurement;
  const { baseBytesMin, baseBytesMax, floorBytes } = spaceLimits;
  const { usedBytes, reusableBytes, pendingBytes, historyBytes = 0, walBytes = 0 } = state;
  const baseBytes =
    settings.reserveBytes ?? Math.min(baseBytesMax, Math.max(baseBytesMin, Math.floor(disk.totalBytes / 8)));
  // The history is added once more, because a snapshot holds it twice while it is written.
  const snapshotBytes = usedBytes + pendingBytes + historyBytes;
  // The default reserve includes room for a copy of the state, which new members, backups and compactions need. So does
  // the write-ahead log when all keys are deleted.
  const copyBytes = settings.reserveBytes === undefined ? Math.max(0, snapshotBytes - disk.snapshotBytes) : 0;
  const owedBytes = Math.max(pendingBytes, walBytes) + Math.max(0, pendingBytes + disk.walBytes - reusableBytes);
  // Files do not shrink after deletions, so their free pages count as room, up to half the base reserve. Writes into
  // those pages borrow from the reserve for the log and the write-ahead log.
  const borrowedBytes = Math.min(
    reusableBytes + Math.max(0, disk.documentBytes - documentUsedBytes),
    Math.floor(baseBytes / 2),
  );
  const reserveBytes = baseBytes + copyBytes;
  const dataBytes = keyBytesOf(state) + blobBytes + documentUsedBytes;
  const { quotaBytes } = settings;
  return {
    baseBytes,
    reserveBytes,
    roomBytes: disk.availableBytes - owedBytes - reserveBytes + borrowedBytes,
    // The pending bytes are subtracted once more, in case their estimate is too low, because no reserve lies beyond
    // this limit.
    spareBytes: disk.availableBytes - owedBytes - pendingBytes - floorBytes,
    quota: quotaBytes === undefined ? undefined : { quotaBytes, usedBytes: dataBytes },
  };
}

export function keyBytesOf(state: StateUsage | undefined): number {
  return state === undefined ? 0 : Math.max(0, state.usedBytes + state.pendingBytes - (state.historyBytes ?? 0));
}

export function quotaRoomOf({ quota }: Pick<NodeSpace, "quota">): number {
  return quota === undefined ? Infinity : quota.quotaBytes - quota.usedBytes;
}

/** The room below which a node is full. */
export function marginOf({ baseBytes, quota }: Budget): Cost {
  return {
    diskBytes: Math.min(8 * MIB, Math.floor(baseBytes / 4)),
    dataBytes: Math.min(2 * MIB, Math.floor((quota?.quotaBytes ?? 0) / 16)),
  };
}

export function isDiskLow({ roomBytes }: Budget): boolean {
  return roomBytes < spaceLimits.lowDiskBytes;
}

export function isLow(budget: Budget): boolean {
  return isDiskLow(budget) || quotaRoomOf(budget) < spaceLimits.lowQuotaBytes;
}

/**
 * Decides the status of a node's space. It is full only after it has shrunk its logs (FS2), and then stays full until
 * it has twice the room at which it stopped (FS3).
 * @param isSettled whether hardly anything was written since the node last shrank its log and write-ahead log
 */
export function spaceOf(budget: Budget, previous: NodeSpace | undefined, isSettled: boolean): NodeSpace {
  const { reserveBytes, roomBytes, quota } = budget;
  const sizes = { reserveBytes, roomBytes, quota };
  const margin = marginOf(budget);
  const limits = [
    { limit: "reserve", room: roomBytes, least: margin.diskBytes },
    { limit: "quota", room: quotaRoomOf(budget), least: margin.dataBytes },
  ] as const;
  const reached = limits.find(({ limit, room, least }) => {
    const wasReached = previous?.status === "full" && previous.limit === limit;
    return wasReached ? room < 2 * least : isSettled && room < least;
  });
  if (reached !== undefined) return { status: "full", limit: reached.limit, ...sizes };
  const limit = quotaRoomOf(budget) < roomBytes ? "quota" : "reserve";
  return { status: isLow(budget) && !isSettled ? "reclaiming" : "ok", limit, ...sizes };
}

/**
 * Decides whether a write fits a member, together with all writes that were accepted since that member measured its
 * disk (FS1).
 * @param debt the cost of those earlier writes, which `space` does not include
 */
export function verdictOf(space: NodeSpace, debt: Cost, cost: Cost): Verdict {
  const { status, roomBytes } = space;
  if (status === "full") return { kind: "reject", limit: space.limit };
  const quotaRoom = quotaRoomOf(space);
  if (status === "ok" && cost.diskBytes > roomBytes) return { kind: "reject", limit: "reserve" };
  if (status === "ok" && cost.dataBytes > quotaRoom) return { kind: "reject", limit: "quota" };
  if (debt.diskBytes + cost.diskBytes > roomBytes) return { kind: "retry", limit: "reserve" };
  if (debt.dataBytes + cost.dataBytes > quotaRoom) return { kind: "retry", limit: "quota" };
  return FITS;
}

const FITS: Verdict = { kind: "fits" };

export function costOfWrite(byteLength: number): Cost {
  return { diskBytes: byteLength * spaceLimits.writeAmplification, dataBytes: byteLength };
}

export function costOfFile(byteLength: number): Cost {
  return { diskBytes: byteLength, dataBytes: byteLength };
}

export function sumOf(left: Cost, right: Cost): Cost {
  return { diskBytes: left.diskBytes + right.diskBytes, dataBytes: left.dataBytes + right.dataBytes };
}

/** Names what is wrong with the settings. */
export function spaceSettingsProblem({ reserveBytes, quotaBytes }: SpaceSettings): string | undefined {
  const { reserveBytesMin, quotaBytesMin } = spaceLimits;
  const isBelow = (bytes: number | undefined, min: number): boolean =>
    bytes !== undefined && !(Number.isSafeInteger(bytes) && bytes >= min);
  if (isBelow(reserveBytes, reserveBytesMin)) return `the reserve of disk space is at least ${reserveBytesMin} bytes`;
  return isBelow(quotaBytes, quotaBytesMin) ? `the quota is at least ${quotaBytesMin} bytes` : undefined;
}
