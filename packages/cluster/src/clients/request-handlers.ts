import type { IncomingRequest } from "@aspenjs/api";
import type { AnswerOfKind, RequestKind } from "@aspenjs/protocol";
import type { OperationGroup, RequestByKind, RequestKindOf } from "@aspenjs/protocol/internal";
import type { ShownTicket } from "../tickets/ticket-checker.ts";

export interface RequestContext {
  /** The request as it arrived. Its signal is aborted when the client no longer waits. Few requests read it. */
  readonly incoming: Pick<IncomingRequest, "body" | "peerId" | "signal">;
  readonly deadlineMs: number;
  /** It has the access and reaches the keys that the definition of the operation asks for. */
  readonly ticket: ShownTicket;
}

/** Validates the arguments of a request and answers it. Throws, or rejects, with `AspenError`. */
export type Handler<Kind extends RequestKind> = (
  request: RequestByKind[Kind],
  context: RequestContext,
) => AnswerOfKind<Kind> | Promise<AnswerOfKind<Kind>>;

/** One handler for each operation of a group. `client-service.ts` itself answers `hello` and `writeBatch`. */
export type Handlers<Group extends OperationGroup = OperationGroup> = {
  readonly [Kind in Exclude<RequestKindOf<Group>, "hello" | "writeBatch">]: Handler<Kind>;
};
