/**
 * Decides what a call does after a failed attempt: give up, or send the request again, and if so where and after which
 * wait. The decision depends only on the earlier attempts of the call. Attempts come in rounds: a round tries each
 * endpoint once, and the call backs off before the next round.
 *
 * CR1  A request is repeated only when that is harmless, or when the failure proves that the request had no effect.
 * CR2  The client follows hints about the leader at once, but only `leaderHintsMax` in a row. Nodes that name each
 *      other therefore cause waits, not a flood of requests.
 * CR3  After a lost connection the call does not wait while there is an endpoint that this round has not tried.
 * CR4  `mayHaveTakenEffect` is true once a request was sent whose failure does not prove that it had no effect. The
 *      error of the last attempt does not deny the effect of an earlier one.
 * CR5  A read that one node cannot answer because of its own fault goes to every other node before it fails. So does a
 *      change of a document, which may be made at every node.
 * CR6  A call gives up when no node of a round belongs to the cluster, because only an operator can change that. One
 *      node that was removed, or that became part of another cluster, does not end a call. The same holds for endpoints
 *      whose addresses the transport cannot dial. A round that has skipped an unresponsive node does not end a call
 *      either.
 * CR7  A call gives up when a node of a round rejected the ticket and no other accepted it.
 */
import type { NodeId } from "@aspenjs/ports";
import {
  deniesMembership,
  isOfOtherCluster,
  leaderHintOf,
  READ_ONLY_REASON,
  type Repeatability,
} from "@aspenjs/protocol/internal";
import { AspenError, type ErrorCode, type Random } from "@aspenjs/runtime";
import { backoffMs, isRetryable } from "@aspenjs/runtime/internal";
import { isUndialable } from "../connections/client-transport.ts";
import type { Endpoint } from "../connections/endpoint-selector.ts";
import { limits } from "../limits.ts";

export type AttemptFailure =
  /** There is no connection. Nothing was sent. */
  | { readonly kind: "unreachable"; readonly error: AspenError }
  /** The node rejected the ticket. Nothing was sent. */
  | { readonly kind: "ticketRefused"; readonly error: AspenError }
  /** The request was sent and failed: the node answered this error, or the connection was lost. */
  | {
      readonly kind: "failed";
      readonly error: AspenError;
      /** Whether the failure is specific to this node, such as a damaged row, so that another node may succeed. */
      readonly mayAskAnother?: boolean;
    };

export type RetryDecision =
  | { readonly kind: "giveUp"; readonly error: AspenError }
  /** Send the request to this node at once. */
  | { readonly kind: "followHint"; readonly leader: NodeId }
  /** Send the request to another endpoint at once. */
  | { readonly kind: "tryNext" }
  /** Present the ticket again in a `hello` request, then repeat the request at the same endpoint without waiting. */
  | { readonly kind: "repeatHello" }
  /** Wait for `nextBackOffMs` before the next attempt. */
  | { readonly kind: "backOff" };

/** What the policy needs to know about the endpoints. */
export interface EndpointStatus {
  readonly isPinned: boolean;
  /**
   * Whether the call can still go to an endpoint that it has not tried.
   * @param tried the keys of the endpoints that the call has tried since it last backed off
   * @param candidates `all` includes nodes that have recently failed to answer, which a call otherwise avoids
   */
  hasUntried(tried: ReadonlySet<string>, candidates?: "all"): boolean;
  /** Whether the node is known, and was neither unreachable nor unresponsive a moment ago. */
  isAvailable(nodeId: NodeId): boolean;
}

const TRY_NEXT: RetryDecision = { kind: "tryNext" };
const BACK_OFF: RetryDecision = { kind: "backOff" };

/** After an error with one of these codes, the request may or may not have taken effect. */
const EFFECT_UNKNOWN: ReadonlySet<ErrorCode> = new Set(["internal", "corrupt", "disk_full"]);

/** These codes mean that no node could handle the request at the moment, not that a node rejected it for a reason. */
const NO_REFUSAL: ReadonlySet<ErrorCode> = new Set(["unavailable", "timeout", "not_leader", "shutting_down"]);

const NONE_TRIED: ReadonlySet<string> = new Set();

export class RetryPolicy {
  readonly repeatability: Repeatability;
  /** The endpoints tried in this round. The set is created lazily, because most calls need only one attempt. */
  #tried: Set<string> | undefined;
  #hintsFollowed = 0;
  #backOffs = 0;
  #timeouts = 0;
  #requestBytes = 0;
  #isInFlight = false;
  #isInDoubt = false;
  #hasRepeatedHello = false;
  /**
   * Whether a failure in this round came from a member of the cluster. If so, a `not_initialized` from another node is
   * not final, because that node may still be waiting to join.
   */
  #hasMember = false;
  /** Whether each failure of this round came from a node that does not belong to the cluster. */
  #areAllOutside = true;
  /** The refusal of the ticket in this round, if there was one. */
  #ticketRefusal: AspenError | undefined;
  #isTicketAccepted = false;
  #lastError: AspenError | undefined;
  #lastRefusal: AspenError | undefined;

  constructor(repeatability: Repeatability) {
    this.repeatability = repeatability;
  }

  /** Keys of the endpoints that this round has tried. */
  get tried(): ReadonlySet<string> {
    return this.#tried ?? NONE_TRIED;
  }

  get lastError(): AspenError | undefined {
    return this.#lastError;
  }

  /** Why a node last rejected the call. Later attempts may have ended without a response. */
  get lastRefusal(): AspenError | undefined {
    return this.#lastRefusal;
  }

  /**
   * Whether attempts have failed, but none by a timeout. Such a call has been sent on to another node. After a timeout,
   * by contrast, other nodes may name the silent node as the leader again.
   */
  get isRedirected(): boolean {
    return this.#lastError !== undefined && this.#timeouts === 0;
  }

  get mayHaveTakenEffect(): boolean {
    return this.#isInFlight || this.#isInDoubt;
  }

  onSent(requestBytes = 0): void {
    this.#isInFlight = true;
    this.#requestBytes = requestBytes;
  }

  /** Notes a response, and begins a new round, so that a further request of this call may go to the same node. */
  onResponse(): void {
    this.#isInFlight = false;
    this.beginRound();
  }

  /**
   * How long the next attempt waits for its response. A request that must not be repeated waits until the deadline.
   * Others wait longer the more there is to send, so that a request is not sent again while it is still being sent.
   * @param bytesUnderWay earlier requests that the same node has not answered
   */
  attemptTimeoutMs(remainingMs: number, requestBytes = 0, bytesUnderWay = 0): number {
    if (this.repeatability === "once") return remainingMs;
    const { smallRequestBytesMax, linkBytesPerSecondMin, nodeBytesPerSecondMin } = limits;
    const bytesPerSecond = requestBytes > smallRequestBytesMax ? linkBytesPerSecondMin : nodeBytesPerSecondMin;
    const largeBytes = Math.max(0, requestBytes + bytesUnderWay - smallRequestBytesMax);
    const timeoutMs = limits.attemptTimeoutMs + Math.ceil((largeBytes * 1_000) / bytesPerSecond);
    return backoffMs(timeoutMs, this.#timeouts, remainingMs);
  }

  /**
   * Returns the wait before the next attempt. It is longer for large requests, because each attempt sends the whole
   * request.
   */
  nextBackOffMs(random: Pick<Random, "below">): number {
    const largeBytes = Math.max(0, this.#requestBytes - limits.smallRequestBytesMax);
    const delayMs = backOffMs(this.#backOffs, random) + Math.ceil((largeBytes * 1_000) / limits.nodeBytesPerSecondMin);
    this.#backOffs += 1;
    this.#hintsFollowed = 0;
    return delayMs;
  }

  /**
   * Records a failed attempt, and decides what the call does next.
   * @param nodeId the node at the endpoint, if it is known
   */
  decide(
    endpoint: Endpoint,
    nodeId: NodeId | undefined,
    failure: AttemptFailure,
    status: EndpointStatus,
  ): RetryDecision {
    this.#lastError = failure.error;
    if (!NO_REFUSAL.has(failure.error.code) || namesMissingVoters(failure.error)) this.#lastRefusal = failure.error;
    this.#areAllOutside &&= isOutsideCluster(failure.error) || isUndialable(failure.error);
    const decision = this.#decide(endpoint, nodeId, failure, status);
    return decision.kind === "giveUp" ? { kind: "giveUp", error: this.#withOutcome(decision.error) } : decision;
  }

  #decide(
    endpoint: Endpoint,
    nodeId: NodeId | undefined,
    failure: AttemptFailure,
    status: EndpointStatus,
  ): RetryDecision {
    switch (failure.kind) {
      case "unreachable":
        return this.#tryNext(endpoint, failure.error, status);
      case "ticketRefused":
        if (!isOutsideCluster(failure.error)) this.#ticketRefusal ??= failure.error;
        return this.#tryNext(endpoint, failure.error, status);
      case "failed":
        if (failure.error.code !== "unauthorized") this.#isTicketAccepted = true;
        if (failure.mayAskAnother === true) return this.#askAnother(endpoint, failure.error, status);
        return this.#decideFailed(endpoint, nodeId, failure.error, status);
    }
  }

  /**
   * Marks the error's outcome as unknown if an earlier attempt may have taken effect, although the last one did not
   * (CR4).
   */
  #withOutcome(error: AspenError): AspenError {
    if (!this.#isInDoubt || !provesNoEffect(error)) return error;
    const { code, message, retryable, details } = error;
    return new AspenError(code, message, { details: { ...details, outcome: "unknown" }, retryable, cause: error });
  }

  #noteTried({ key }: Endpoint): void {
    this.#tried ??= new Set();
    this.#tried.add(key);
  }

  #decideFailed(
    endpoint: Endpoint,
    nodeId: NodeId | undefined,
    error: AspenError,
    status: EndpointStatus,
  ): RetryDecision {
    this.#isInFlight = false;
    if (error.code !== "not_initialized" && !isOutsideCluster(error)) this.#hasMember = true;
    const isWithoutEffect = provesNoEffect(error);
    if (!isWithoutEffect) this.#isInDoubt = true;
    if (error.code === "unauthorized" && !this.#hasRepeatedHello) {
      this.#hasRepeatedHello = true;
      return { kind: "repeatHello" };
    }
    // A replaced cluster stays read-only until an operator acts, so the caller is told at once.
    if (!error.retryable || error.details["reason"] === READ_ONLY_REASON) return { kind: "giveUp", error };
    if (error.code === "not_leader") return this.#decideNotLeader(endpoint, nodeId, error, status);
    if (error.code === "not_initialized") {
      this.#noteTried(endpoint);
      if (status.hasUntried(this.tried)) return TRY_NEXT;
      if (!this.#hasMember && !status.hasUntried(this.tried, "all")) return { kind: "giveUp", error };
      this.beginRound();
      return BACK_OFF;
    }
    const mayRepeat = this.repeatability === "repeatable" || (isWithoutEffect && error.code === "unavailable");
    if (!mayRepeat) return { kind: "giveUp", error };
    if (error.code === "resource_exhausted") return BACK_OFF;
    if (error.code === "timeout") this.#timeouts += 1;
    return this.#tryNext(endpoint, error, status);
  }

  /** After a fault that is specific to one node, tries every other node before the call fails (CR5). */
  #askAnother(endpoint: Endpoint, error: AspenError, status: EndpointStatus): RetryDecision {
    this.#isInFlight = false;
    if (!provesNoEffect(error)) this.#isInDoubt = true;
    this.#noteTried(endpoint);
    return status.hasUntried(this.tried) ? TRY_NEXT : { kind: "giveUp", error };
  }

  #decideNotLeader(
    endpoint: Endpoint,
    nodeId: NodeId | undefined,
    error: AspenError,
    status: EndpointStatus,
  ): RetryDecision {
    const hint = leaderHintOf(error);
    const isAnotherNode = hint !== undefined && hint !== nodeId;
    if (isAnotherNode && status.isPinned) return { kind: "giveUp", error };
    this.#noteTried(endpoint);
    if (isAnotherNode && this.#hintsFollowed < limits.leaderHintsMax && status.isAvailable(hint)) {
      this.#hintsFollowed += 1;
      return { kind: "followHint", leader: hint };
    }
    if (!status.hasUntried(this.tried)) this.beginRound();
    return BACK_OFF;
  }

  /**
   * Tries the next endpoint of the round without waiting (CR3). After the last one, the call gives up if no node
   * belonged to the cluster (CR6) or accepted the ticket (CR7). Otherwise it backs off and begins another round.
   */
  #tryNext(endpoint: Endpoint, error: AspenError, status: EndpointStatus): RetryDecision {
    this.#noteTried(endpoint);
    if (status.hasUntried(this.tried)) return TRY_NEXT;
    const areAllOutside = this.#areAllOutside && !status.hasUntried(this.tried, "all");
    const refusal = this.#isTicketAccepted ? undefined : this.#ticketRefusal;
    this.beginRound();
    if (areAllOutside) return { kind: "giveUp", error };
    return refusal === undefined ? BACK_OFF : { kind: "giveUp", error: refusal };
  }

  beginRound(): void {
    this.#tried = undefined;
    this.#areAllOutside = true;
    this.#hasMember = false;
    this.#ticketRefusal = undefined;
    this.#isTicketAccepted = false;
  }
}

/** Whether the node was removed from the cluster, or belongs to another one. */
export function isOutsideCluster(error: AspenError): boolean {
  return deniesMembership(error) || isOfOtherCluster(error);
}

/**
 * Whether the error lists the voters that a node cannot reach. Such an error also explains why attempts at other nodes
 * failed.
 */
export function namesMissingVoters(error: AspenError | undefined): boolean {
  return error?.details["missingVoters"] !== undefined;
}

/** A random wait between the base and twice the base. The base doubles with every wait, up to its maximum. */
export function backOffMs(waitsBefore: number, random: Pick<Random, "below">): number {
  const baseMs = backoffMs(limits.backOffBaseMsMin, waitsBefore, limits.backOffBaseMsMax);
  return baseMs + random.below(baseMs + 1);
}

/**
 * Whether the error proves that the request was not proposed to Raft, and so had no effect (the protocol's SPEC.md,
 * section 2).
 */
function provesNoEffect({ code, details }: AspenError): boolean {
  if (details["outcome"] === "not_applied") return true;
  if (code === "not_leader" || code === "not_initialized") return true;
  return !isRetryable(code) && !EFFECT_UNKNOWN.has(code);
}
