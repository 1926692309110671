/**
 * Requests that wait for a response from every other server, although servers come and go. A server reads messages and
 * registrations from one watch, in the order of the cluster's revisions. When it reads its own request there, it knows
 * exactly which servers were registered at that revision. Each of those was listening already, because a server listens
 * before it registers. So the request waits for exactly those servers.
 */
import { AspenError, type CancelTimer, type Clock } from "@aspenjs/runtime";
import { MessageType } from "socket.io-adapter";
import { NO_NAMESPACE, type Message } from "./messages.ts";

export interface Request {
  readonly timeoutMs: number;
  readonly onResponse: (response: Message) => void;
  /**
   * Whether the caller has all that it needs. It is asked once all servers have responded, and after each later
   * response.
   */
  readonly isComplete?: () => boolean;
  /** Is called when every server has responded or is gone. */
  readonly onAllResponded: () => void;
  /** Is called if the request fails or times out before every server has responded. */
  readonly onFailed: (error: unknown) => void;
}

type Phase =
  | { readonly kind: "sending" }
  | { readonly kind: "waiting"; readonly missing: Set<string> }
  | { readonly kind: "responded" };

interface Pending {
  readonly request: Request;
  readonly cancelTimer: CancelTimer;
  phase: Phase;
}

/**
 * The message types of which each server sends one in response to a request. Acknowledgements of its clients may follow.
 */
const RESPONSE_TYPES: ReadonlySet<Message["type"]> = new Set([
  MessageType.FETCH_SOCKETS_RESPONSE,
  MessageType.SERVER_SIDE_EMIT_RESPONSE,
  MessageType.BROADCAST_CLIENT_COUNT,
  NO_NAMESPACE,
]);

export function isResponse({ type }: Message): boolean {
  return RESPONSE_TYPES.has(type) || type === MessageType.BROADCAST_ACK;
}

export class Requests {
  readonly #clock: Pick<Clock, "setTimer">;
  readonly #byId = new Map<string, Pending>();

  constructor(clock: Pick<Clock, "setTimer">) {
    this.#clock = clock;
  }

  add(id: string, request: Request): void {
    const cancelTimer = this.#clock.setTimer(request.timeoutMs, () => this.fail(id, timeoutError(pending.phase)));
    const pending: Pending = { request, cancelTimer, phase: { kind: "sending" } };
    this.#byId.set(id, pending);
  }

  has(id: string): boolean {
    return this.#byId.has(id);
  }

  /** Notes that the request has been published, and that it must wait for responses from these servers. */
  expect(id: string, servers: Set<string>): void {
    const pending = this.#byId.get(id);
    if (pending?.phase.kind !== "sending") return;
    pending.phase = { kind: "waiting", missing: servers };
    this.#settle(id, pending);
  }

  receive(id: string, response: Message): void {
    const pending = this.#byId.get(id);
    if (pending === undefined) return;
    if (response.type !== NO_NAMESPACE) pending.request.onResponse(response);
    if (pending.phase.kind === "waiting" && RESPONSE_TYPES.has(response.type) && response.serverId !== undefined) {
      pending.phase.missing.delete(response.serverId);
    }
    this.#settle(id, pending);
  }

  forgetServer(serverId: string): void {
    for (const [id, pending] of this.#byId) {
      if (pending.phase.kind === "waiting" && pending.phase.missing.delete(serverId)) this.#settle(id, pending);
    }
  }

  fail(id: string, error: unknown): void {
    const pending = this.#byId.get(id);
    if (pending === undefined) return;
    this.#remove(id, pending);
    if (pending.phase.kind !== "responded") pending.request.onFailed(error);
  }

  /** Completes all pending requests, so that their callers get the responses that have arrived so far. */
  close(): void {
    for (const [id, pending] of this.#byId) {
      this.#remove(id, pending);
      if (pending.phase.kind !== "responded") pending.request.onAllResponded();
    }
  }

  #settle(id: string, pending: Pending): void {
    const { phase, request } = pending;
    if (phase.kind === "sending" || (phase.kind === "waiting" && phase.missing.size > 0)) return;
    pending.phase = { kind: "responded" };
    if (request.isComplete?.() !== false) this.#remove(id, pending);
    if (phase.kind === "waiting") request.onAllResponded();
  }

  #remove(id: string, { cancelTimer }: Pending): void {
    cancelTimer();
    this.#byId.delete(id);
  }
}

/** Returns the error for a request that has timed out, with the same message as in the other adapters of Socket.IO. */
function timeoutError(phase: Phase): AspenError {
  const reason = phase.kind === "waiting" ? `missing ${phase.missing.size} responses` : "the request was not delivered";
  return new AspenError("timeout", `timeout reached: ${reason}`);
}
