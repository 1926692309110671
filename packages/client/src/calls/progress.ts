/** What the client notes in the turn of each call, for the calls that follow it. */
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
   * The length of the chain of writes that ends with this one, in which each was sent before the previous was
   * answered.
   */
  readonly depth: number;
}

export class Progress {
  /** The latest request that was made in this turn. */
  call: PendingCall | undefined;
  sent: SentWrite | undefined;
  /**
   * The calls that wait in one line with this one. `failed` has the errors of the latest of them that has failed, so
   * that the timeouts of the others can name the cause.
   */
  backlog: (Backlog & { failed?: Reasons | undefined }) | undefined;
  /** Runs when a write has to wait for this call. */
  onFollowed: (() => void) | undefined;
  /** Stops repeating the transaction of a read for which no call waits any more. */
  onAbandoned: (() => void) | undefined;
}

type Reasons = Pick<RetryPolicy, "lastError" | "lastRefusal">;

/** Returns the failed attempts of the call itself, or of shared work for which it waits, such as opening the session. */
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

/** The search for the head of a line ends after this many calls, so that its cost does not grow with the line. */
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

/** Explains the timeout of a call that has waited for its turn. */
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
