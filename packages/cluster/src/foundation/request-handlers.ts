import type { IncomingRequest } from "@aspenjs/ports";
import type { AnswerOfKind, RequestKind } from "@aspenjs/protocol";
import type { OperationGroup, RequestByKind, RequestKindOf } from "@aspenjs/protocol/internal";
import type { WriteOutcome } from "../core/replication/write-batcher.ts";
import type { ShownTicket } from "../core/tickets/ticket-checker.ts";

export interface RequestContext {
  /** The request as it arrived. Its signal is aborted when the client no longer waits. Few requests read it. */
  readonly incoming: Pick<IncomingRequest, "body" | "peerId" | "signal">;
  readonly deadlineMs: number;
  /** The client's ticket, which has been checked for the access and the keys that the operation requires. */
  readonly ticket: ShownTicket;
}

/** Validates the arguments of a request and answers it. Throws, or rejects, with `AspenError`. */
export type Handler<Kind extends RequestKind> = (
  request: RequestByKind[Kind],
  context: RequestContext,
) => AnswerOfKind<Kind> | Promise<AnswerOfKind<Kind>>;

/**
 * The handler of a batch of writes. It returns a result or an error for each write, and `batch-response.ts` encodes them.
 */
export type BatchHandler = (
  request: RequestByKind["writeBatch"],
  context: RequestContext,
) => Promise<readonly WriteOutcome[]>;

/** One handler for each operation of a group. A `hello` has no ticket yet, and `ClientAccess` answers it. */
export type Handlers<Group extends OperationGroup = OperationGroup> = {
  readonly [Kind in Exclude<RequestKindOf<Group>, "hello">]: Kind extends "writeBatch" ? BatchHandler : Handler<Kind>;
};
