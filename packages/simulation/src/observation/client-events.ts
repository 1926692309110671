/** The events in which simulated clients report their calls and the answers to the checkers. */
import type {
  GetMultiResult,
  GetResult,
  KeyRange,
  LeaseId,
  LogBatch,
  ReadConsistency,
  ReadFallback,
  Revision,
  ScanResult,
  WatchBatch,
  WatchFilter,
  WriteCommand,
  WriteResult,
} from "@aspenjs/kv";
import type { LogIndex, NodeId } from "@aspenjs/ports";

interface ReadCall {
  readonly consistency: ReadConsistency;
  readonly fallback?: ReadFallback;
}

export type Call =
  | { readonly kind: "write"; readonly command: WriteCommand }
  | ({ readonly kind: "get"; readonly key: string } & ReadCall)
  | ({ readonly kind: "getMulti"; readonly keys: readonly string[] } & ReadCall)
  | ({
      readonly kind: "scan";
      readonly range: Extract<KeyRange, { readonly kind: "prefix" }>;
      /** The scan was made as an SQL query. */
      readonly isInSql: boolean;
    } & ReadCall);

export type Answer =
  | { readonly kind: "write"; readonly result: WriteResult }
  | { readonly kind: "get"; readonly result: GetResult }
  | { readonly kind: "getMulti"; readonly result: GetMultiResult }
  | { readonly kind: "scan"; readonly result: ScanResult };

export type CallOutcome =
  | { readonly kind: "answered"; readonly answer: Answer }
  /** An error that guarantees that the call took no effect and never will. For reads: any error. */
  | { readonly kind: "refused"; readonly code: string }
  /** An error that leaves the outcome open, or no answer. */
  | { readonly kind: "unknown"; readonly code: string };

export interface RecordedCall {
  readonly client: string;
  /** Names a sequence of calls that do not overlap. A client with concurrent calls has several such lanes. */
  readonly lane: string;
  /** The only node that the client asks; `undefined` if it asks any. */
  readonly askedNode?: NodeId | undefined;
  readonly call: Call;
  readonly startedUs: number;
  /** When the call ended, or `Infinity` if the client died first. */
  readonly endedUs: number;
  readonly outcome: CallOutcome;
  /**
   * Which of the process's successive clients made the call, and its start and end by a counter. Times cannot give that
   * order, because several calls may start and end in one microsecond.
   * @internal
   */
  readonly place?: Readonly<Record<"connection" | "invokedAt" | "returnedAt" | "deadlineMs", number>>;
}

/** Whether a read asked for more than `stale` and fell back to it because there was no leader in time. */
export function fellBack({ call, outcome }: Pick<RecordedCall, "call" | "outcome">): boolean {
  if (call.kind === "write" || call.fallback === undefined || call.consistency === "stale") return false;
  if (outcome.kind !== "answered" || outcome.answer.kind === "write") return false;
  return outcome.answer.result.consistency === "stale";
}

/** The time in which a client relied on holding a lock. */
export interface LockHolding {
  readonly lock: string;
  readonly holder: string;
  readonly leaseId: LeaseId;
  readonly fromUs: number;
  readonly untilUs: number;
}

/** A client was told that its lease has ended. */
export interface LeaseLoss {
  readonly holder: string;
  readonly leaseId: LeaseId;
  readonly toldUs: number;
  /** The lease must not end before this time. */
  readonly aliveUntilUs: number;
}

/** A watch without a given start revision has started. */
export interface WatchStart {
  readonly watcher: string;
  readonly fromRevision: Revision;
  readonly requestedUs: number;
}

export interface WatchDelivery {
  readonly watcher: string;
  readonly filter: WatchFilter;
  /** The first revision that the watcher had not received yet. */
  readonly nextRevision: Revision;
  readonly batch: WatchBatch;
}

export interface LogDelivery extends LogBatch {
  readonly follower: string;
  /** The first entry that the follower had not received yet. */
  readonly nextIndex: LogIndex;
}
