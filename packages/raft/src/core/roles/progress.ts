import type { LogIndex } from "@aspenjs/ports";
import { assert } from "@aspenjs/runtime/internal";
import type { RaftConfig } from "../config.ts";
import type { SnapshotTransferId } from "../event.ts";

/** How the leader sends entries to one follower. */
export type Flow =
  /** The leader sends one append at a time, until it has found the last entry that both logs have. */
  | { readonly kind: "probe"; isWaiting: boolean }
  /** The leader sends appends without waiting for answers. `inflight` has those under way, the oldest first. */
  | { readonly kind: "replicate"; readonly inflight: InflightAppend[]; inflightBytes: number }
  /**
   * The leader sends no appends until the snapshot transfer ends. It keeps the entries after `lastIncluded` for the
   * follower.
   */
  | { readonly kind: "snapshot"; readonly transfer: SnapshotTransferId; lastIncluded: LogIndex | undefined }
  /** The follower no longer has entries that it confirmed: it gets no appends, and counts for no quorum. */
  | { readonly kind: "lost" };

type InflightBounds = Pick<RaftConfig, "inflightMessagesMax" | "inflightBytesMax">;

export interface InflightAppend {
  readonly lastIndex: LogIndex;
  readonly byteLength: number;
}

/** What a leader knows of one follower during its term. */
export interface Progress {
  /** The follower's log is durable and equal to the leader's up to this index. It never decreases (R9). */
  matchIndex: LogIndex;
  nextIndex: LogIndex;
  /** The highest commit index that was sent to the follower. @internal */
  toldIndex: LogIndex;
  flow: Flow;
  /** Number of the last append sent to this follower. The leader numbers its appends over all followers. */
  sequence: number;
  /**
   * Answers to appends up to this sequence number are ignored. They come from an earlier member with the same node id,
   * which may have had another disk.
   */
  readonly sinceSequence: number;
  /**
   * Answers to read rounds up to this number carry no lease promise, because they come from an earlier member with this
   * node id.
   */
  readonly sinceRound: number;
  /** Number of the latest append that was answered. Refusals of earlier ones are out of date. */
  answeredSequence: number;
  /**
   * The number of the last append that had been sent when `matchIndex` grew. Only the refusal of a later append shows
   * that the follower has lost entries.
   */
  matchSequence: number;
  /** The latest read round that the follower confirmed. */
  confirmedRound: number;
  /**
   * The tick until which the follower has promised to keep out of elections, on which the lease relies (R13). It is
   * minus infinity without a promise.
   */
  promisedTick: number;
  /** When the follower last answered in this term; at first, when replication to it started. */
  contactTick: number;
  /** When `matchIndex` last grew, or the leader last restarted the pipeline or asked what has arrived. */
  advanceTick: number;
  /** Index of the entry that removes the follower from the cluster. */
  removedAt: LogIndex | undefined;
  /**
   * The tick at which the leader stops telling a removed follower of its removal. It is set once the removal is
   * committed.
   */
  forgetTick: number | undefined;
}

export function createProgress(nextIndex: LogIndex, tick: number, sinceSequence: number, sinceRound: number): Progress {
  return {
    matchIndex: 0,
    nextIndex,
    toldIndex: 0,
    flow: { kind: "probe", isWaiting: false },
    sequence: sinceSequence,
    sinceSequence,
    sinceRound,
    answeredSequence: sinceSequence,
    matchSequence: sinceSequence,
    confirmedRound: 0,
    promisedTick: Number.NEGATIVE_INFINITY,
    contactTick: tick,
    advanceTick: tick,
    removedAt: undefined,
    forgetTick: undefined,
  };
}

/**
 * Restarts replication from the follower's last confirmed entry. With `isWaiting`, that waits until it answers a
 * heartbeat.
 */
export function startProbe(progress: Progress, tick: number, isWaiting: boolean): void {
  if (progress.flow.kind === "lost") return;
  progress.flow = { kind: "probe", isWaiting };
  progress.nextIndex = progress.matchIndex + 1;
  progress.advanceTick = tick;
}

/** The follower confirmed everything up to `index`. @returns whether `matchIndex` grew */
export function advanceMatch(progress: Progress, index: LogIndex, tick: number): boolean {
  const hasGrown = index > progress.matchIndex;
  if (hasGrown) {
    progress.matchIndex = index;
    progress.matchSequence = progress.sequence;
    progress.advanceTick = tick;
  }
  progress.nextIndex = Math.max(progress.nextIndex, progress.matchIndex + 1);
  switch (progress.flow.kind) {
    case "replicate":
      while ((progress.flow.inflight[0]?.lastIndex ?? Number.POSITIVE_INFINITY) <= progress.matchIndex) {
        progress.flow.inflightBytes -= progress.flow.inflight.shift()?.byteLength ?? 0;
      }
      break;
    case "probe":
      progress.flow = { kind: "replicate", inflight: [], inflightBytes: 0 };
      progress.nextIndex = progress.matchIndex + 1;
      break;
    case "snapshot":
    case "lost":
      break;
  }
  return hasGrown;
}

/** Records an append that leaves now. */
export function recordSent(progress: Progress, sequence: number, append: InflightAppend, tick: number): void {
  assert(sequence > progress.sequence, "appends are numbered upwards (R9)");
  progress.sequence = sequence;
  switch (progress.flow.kind) {
    case "probe":
      progress.flow.isWaiting = true;
      progress.advanceTick = tick;
      return;
    case "replicate":
      assert(append.lastIndex >= progress.nextIndex - 1, "appends in a pipeline follow each other");
      if (append.lastIndex < progress.nextIndex) return;
      if (progress.flow.inflight.length === 0) progress.advanceTick = tick;
      progress.flow.inflight.push(append);
      progress.flow.inflightBytes += append.byteLength;
      progress.nextIndex = append.lastIndex + 1;
      return;
    case "snapshot":
    case "lost":
      assert(false, "no append is sent during a snapshot transfer or to a lost follower");
  }
}

/**
 * Whether another append may be sent to the follower. The append's size is not considered, so at most the last one
 * exceeds `inflightBytesMax` (R12).
 */
export function canSend(progress: Progress, bounds: InflightBounds): boolean {
  switch (progress.flow.kind) {
    case "probe":
      return !progress.flow.isWaiting;
    case "replicate":
      return (
        progress.flow.inflight.length < bounds.inflightMessagesMax &&
        progress.flow.inflightBytes < bounds.inflightBytesMax
      );
    case "snapshot":
    case "lost":
      return false;
  }
}
