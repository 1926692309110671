import type { ByteCursor } from "@aspenjs/codec/internal";
import type { PeerGate, PeerId, ProtocolHandlers } from "@aspenjs/ports";
import type { AspenError, Clock, Logger } from "@aspenjs/runtime";
import type { OutgoingQueue } from "../frames/outgoing-queue.ts";
import type { TransportLimits } from "../limits.ts";
import { forbidden, noHandler, violation, type ProtocolViolation } from "../transport-error.ts";
import type { ByteBudget } from "./byte-budget.ts";
import type { IncomingProtocolNames, OutgoingProtocolNames } from "./protocol-names.ts";
import type { RefusalLog } from "./refusal-log.ts";

/** What the requests, messages and streams of one session share. */
export interface SessionContext {
  readonly peerId: PeerId;
  readonly isDialer: boolean;
  readonly limits: TransportLimits;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly gate: PeerGate;
  readonly refusals: RefusalLog;
  readonly queue: OutgoingQueue;
  readonly outgoingNames: OutgoingProtocolNames;
  /**
   * The memory budget for received bodies. A body counts from its first fragment until its handler has returned (TC7).
   */
  readonly incomingBytes: ByteBudget;
  /** Reads the fields of the current frame. */
  readonly cursor: ByteCursor;
  /** Returns a body from the current frame in memory that stays valid after the frame has been handled. */
  readonly keepBody: (body: Uint8Array) => Uint8Array;
  /** Like `keepBody`, for a whole message. Its memory must not be freed. */
  readonly keepMessage: (body: Uint8Array) => Uint8Array;
  /** Like `keepBody`, for the body of a request or response. These are short-lived, so short ones share a buffer. */
  readonly keepCallBody: (body: Uint8Array) => Uint8Array;
}

/** The context of a session whose endpoint has handlers. */
export interface ServingContext extends SessionContext {
  readonly incomingNames: IncomingProtocolNames;
}

export type HandlerLookup<Handler> =
  | { readonly kind: "found"; readonly protocol: string; readonly handler: Handler }
  | { readonly kind: "refused"; readonly error: AspenError }
  | ProtocolViolation;

/**
 * The handler of a protocol, if the peer may use it now. The gate is asked first, so that a peer without permission
 * does not learn which protocols exist.
 */
export function findHandler<Handler>(
  context: ServingContext,
  protocolNumber: number,
  what: string,
  handlerOf: (handlers: ProtocolHandlers) => Handler | undefined,
): HandlerLookup<Handler> {
  const named = context.incomingNames.get(protocolNumber);
  if (named === undefined) return violation("a protocol is named before it is used");
  const { protocol } = named;
  if (!context.gate.mayUse(context.peerId, protocol)) {
    context.refusals.refused(context.peerId, what, "forbidden", protocol);
    return { kind: "refused", error: forbidden() };
  }
  const handler = named.handlers === undefined ? undefined : handlerOf(named.handlers);
  if (handler === undefined) {
    context.refusals.refused(context.peerId, what, "unsupported", protocol);
    return { kind: "refused", error: noHandler() };
  }
  return { kind: "found", protocol, handler };
}
