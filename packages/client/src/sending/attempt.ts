/** An attempt is one request of a call to one node. */
import type { AnswerOfKind, RequestKind } from "@aspenjs/protocol";
import type { PendingCall } from "../calls/pending-call.ts";
import type { AttemptFailure } from "../calls/retry-policy.ts";
import type { Endpoint } from "../connections/endpoint-selector.ts";
import type { NodeConnection } from "../connections/node-connections.ts";

/** A node with an open connection, and the endpoint by which it was chosen. */
export interface Route {
  readonly endpoint: Endpoint;
  readonly connection: NodeConnection;
}

export interface EncodedRequest<Kind extends RequestKind> {
  readonly request: { readonly kind: Kind };
  readonly body: Uint8Array;
  /** Whether the transport sends the request at once, instead of at the end of the current tick of the event loop. */
  readonly isUrgent?: boolean;
  /** The least time to wait for the response, if the deadline allows it. */
  readonly timeoutMsMin?: number;
  /** Whether the values of the response may be views into its buffer. By default, the call decides. */
  readonly sharesBytes?: boolean;
}

export type SentOutcome<Result> =
  | { readonly kind: "response"; readonly response: Result; readonly responseBytes: number }
  | AttemptFailure;

export interface FailedAttempt {
  readonly endpoint: Endpoint;
  readonly failure: AttemptFailure;
}

export interface AttemptSender {
  send<Kind extends RequestKind>(
    call: PendingCall,
    route: Route,
    request: EncodedRequest<Kind>,
    signal: AbortSignal | undefined,
  ): Promise<SentOutcome<AnswerOfKind<Kind>>>;
}
