/**
 * Decides how much more a node may store. All functions are pure.
 *
 * Invariants
 * FS1  A write that adds data is accepted only if it fits every member that answers, together with all writes that were
 *      accepted since that member measured its disk.
 * FS2  A node is full only after it has shrunk its log and WAL. Until then, writes that do not fit are told to retry.
 * FS3  A full node takes writes again at twice the room at which it stopped, so that it does not flap.
 */
import type { NodeSpace } from "@aspenjs/api";

const MIB = 1_048_576;

const spaceLimits = {
  /** The default reserve is an eighth of the disk within these bounds, plus room for a snapshot. */
  baseBytesMin: 16 * MIB,
  baseBytesMax: 256 * MIB,
  /** Below this, a reserve would not hold the log files and the WAL that writes need after a deletion. */
  reserveBytesMin: 64 * MIB,
  quotaBytesMin: MIB,
  /** A written byte lands in the log, and as value and history in the WAL and the state file, and in a snapshot, with some slack. */
  writeAmplification: 7,
  /** With less room, a node shrinks its log and WAL. Both exceed the cost of the largest command. */
  lowDiskBytes: 64 * MIB,
  lowQuotaBytes: 16 * MIB,
  /** Deletions and the entries of a leader may use the reserve down to this. A log file grows by up to 8 MiB at once. */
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
  /** The WAL of the state, which a checkpoint copies into the state file. */
  readonly walBytes: number;
  /** Snapshots of the state, including unfinished ones. */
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
  /** The reserve without the room for a snapshot. */
  readonly baseBytes: number;
  /** What can be written before the disk is really full. */
  readonly spareBytes: number;
}

/** The bytes that a write takes from the disk, and from the quota. */
export interface Cost {
  readonly diskBytes: number;
  readonly dataBytes: number;
}

export type Verdict =
  | { readonly kind: "fits" }
  | { readonly kind: "retry" | "refuse"; readonly limit: NodeSpace["limit"] };

export function budgetOf(measurement: Measurement, settings: SpaceSettings): Budget {
  const { disk, state, blobBytes, documentUsedBytes = disk.documentBytes } = measurement;
  const { baseBytesMin, baseBytesMax, floorBytes } = spaceLimits;
  const { usedBytes, reusableBytes, pendingBytes, historyBytes = 0, walBytes = 0 } = state;
  const baseBytes =
    settings.reserveBytes ?? Math.min(baseBytesMax, Math.max(baseBytesMin, Math.floor(disk.totalBytes / 8)));
  // While a snapshot is written, it holds the history twice.
  const snapshotBytes = usedBytes + pendingBytes + historyBytes;
  // New members, backups and compactions need a copy of the state. So does the WAL of a deletion of everything.
  const copyBytes = settings.reserveBytes === undefined ? Math.max(0, snapshotBytes - disk.snapshotBytes) : 0;
  const owedBytes = Math.max(pendingBytes, walBytes) + Math.max(0, pendingBytes + disk.walBytes - reusableBytes);
  // Files do not shrink after deletions. Writes into their free pages borrow from the reserve for the log and the WAL.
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
    // There is no reserve beyond this limit, so it allows for an estimate that is too low.
    spareBytes: disk.availableBytes - owedBytes - pendingBytes - floorBytes,
    quota: quotaBytes === undefined ? undefined : { quotaBytes, usedBytes: dataBytes },
  };
}

export function keyBytesOf(state: StateUsage | undefined): number {
  return state === undefined ? 0 : Math.max(0, state.usedBytes + state.pendingBytes - (state.historyBytes ?? 0));
}

function quotaRoomOf({ quota }: Pick<NodeSpace, "quota">): number {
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
 * (FS2, FS3)
 * @param isSettled hardly anything was written since the node last shrank its log and WAL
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
 * (FS1)
 * @param debt what was accepted and is not part of `space`
 */
export function verdictOf(space: NodeSpace, debt: Cost, cost: Cost): Verdict {
  const { status, roomBytes } = space;
  if (status === "full") return { kind: "refuse", limit: space.limit };
  const quotaRoom = quotaRoomOf(space);
  if (status === "ok" && cost.diskBytes > roomBytes) return { kind: "refuse", limit: "reserve" };
  if (status === "ok" && cost.dataBytes > quotaRoom) return { kind: "refuse", limit: "quota" };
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
