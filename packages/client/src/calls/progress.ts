/** The state that the client attaches to the `QueuePlace` of each call, so that later calls can see its progress. */
import { AspenError } from "@aspenjs/runtime";
import type { QueuePlace } from "@aspenjs/store-kit/internal";
import type { SharedCall } from "../connections/connection-gate.ts";
import type { Backlog } from "./admission.ts";
import type { PendingCall } from "./pending-call.ts";
import type { RetryPolicy } from "./retry-policy.ts";

export type CallPlace = QueuePlace<Progress>;

/** What later writes need to know about the latest attempt of a write. */
export interface SentWrite {
  readonly number: { readonly session: object; readonly sequence: number };
  /** The client numbers every sending of a write, retries included. Comparing two numbers tells which was sent first. */
  readonly attempt: number;
  /**
   * How many transport fragments the request has. A later request with fewer would overtake it. It is infinite for a
   * write with blobs, which the node has to check first.
   */
  readonly fragments: number;
  /**
   * The length of the chain of writes that ends with this write, in which each write was sent while the previous one
   * was in flight.
   */
  readonly depth: number;
}

export class Progress {
  /** The latest request that was made under this place. */
  call: PendingCall | undefined;
  sent: SentWrite | undefined;
  /**
   * The backlog that this call heads or belongs to. `failed` contains the errors of the backlog's latest failed call,
   * so that the timeouts of the other calls can name the cause.
   */
  backlog: (Backlog & { failed?: Reasons | undefined }) | undefined;
  /** Runs when a write has to wait for this call. */
  onFollowed: (() => void) | undefined;
  /** Stops retrying a read through the log, once no call waits for its result. */
  onAbandoned: (() => void) | undefined;
}

type Reasons = Pick<RetryPolicy, "lastError" | "lastRefusal">;

/** Returns the errors of the call's own attempts, or of shared work for which it waits, such as opening the session. */
function reasonsOf({ policy, blockedBy }: PendingCall): Reasons {
  const shared = blockedBy instanceof Behind ? undefined : blockedBy;
  return {
    lastError: policy.lastError ?? shared?.lastError(),
    lastRefusal: policy.lastRefusal ?? shared?.lastRefusal(),
  };
}

export function noteEnd(backlog: NonNullable<Progress["backlog"]>, call: PendingCall): void {
  if (call.slot.state !== "running") return;
  const reasons = call.hasFailed ? reasonsOf(call) : undefined;
  if (reasons === undefined || reasons.lastError !== undefined) backlog.failed = reasons;
}

/**
 * The search for the head of a backlog stops after this many calls, so that its cost does not grow with the backlog.
 */
const HOPS_MAX = 8;

function reasonsAhead(place: CallPlace): Reasons | undefined {
  let head = place.firstBlocker();
  for (let hops = 1, next = head; next !== undefined && hops < HOPS_MAX; hops += 1) {
    next = next.firstBlocker();
    head = next ?? head;
  }
  return head?.note.call && reasonsOf(head.note.call);
}

/**
 * Finds the oldest call that this one waits for, directly or through others, and returns the error of its latest
 * failed attempt, if any.
 */
export function failureAhead(place: CallPlace): AspenError | undefined {
  return reasonsAhead(place)?.lastError;
}

/** Explains the timeout of a call that has waited for earlier calls. */
export class Behind implements SharedCall {
  readonly #place: CallPlace;

  constructor(place: CallPlace) {
    this.#place = place;
  }

  lastError(): AspenError | undefined {
    const place = this.#place;
    const error = failureAhead(place) ?? place.note.backlog?.failed?.lastError;
    if (error !== undefined || place.blocker() === undefined) return error;
    return new AspenError("timeout", "an earlier call of this client on the same key is still under way");
  }

  lastRefusal(): AspenError | undefined {
    return reasonsAhead(this.#place)?.lastRefusal ?? this.#place.note.backlog?.failed?.lastRefusal;
  }
}
