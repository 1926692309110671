import type { CommandResult } from "@aspenjs/kv";
import type { IncomingRequest, Transport } from "@aspenjs/ports";
import {
  decodeClientCall,
  encodeClientAnswer,
  PROTOCOL_IDS,
  type ClientCall,
  type RequestKind,
} from "@aspenjs/protocol";
import { mustDecodeRequest, operationOf, type WriteAnswer } from "@aspenjs/protocol/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";
import type { Handler, Handlers } from "../foundation/request-handlers.ts";
import type { ActivityRecorder } from "./activity-recorder.ts";
import { respondingToBatches } from "./batch-response.ts";
import type { ClientAccess } from "./client-access.ts";
import { handlersWithoutDeadlines } from "./without-deadlines.ts";

export interface ClientServiceDeps {
  readonly transport: Pick<Transport, "handle">;
  readonly access: ClientAccess;
  readonly handlers: Handlers;
  /** Rejects with the error of a handler, extended by what the node knows about its cause. */
  readonly reject: (error: unknown) => Promise<never>;
  readonly activity: Pick<ActivityRecorder, "noteResponse">;
  readonly clock: Pick<Clock, "nowMs">;
  /** The log time that this node has applied. */
  readonly logTimeMs: () => number;
  /** Is called for each request that passes the check of its ticket. */
  readonly onRequest?: () => void;
}

/** Serves `/aspen/client/1`: checks each request as the definition of its operation says, and calls its handler. */
export function serveRequests(deps: ClientServiceDeps): void {
  const { transport, access, handlers, reject, activity, clock } = deps;
  // A `set` needs no log time, because it has taken a revision: a node at that revision is at its log time too.
  const withLogTime = (result: CommandResult): WriteAnswer =>
    result.kind === "written" && result.result.kind !== "set" ? { ...result, logTimeMs: deps.logTimeMs() } : result;
  const byKind = (given: Handlers, answerOf: typeof withLogTime) => {
    const served = { ...given, writeBatch: respondingToBatches(given.writeBatch, answerOf, deps) };
    // The cast is safe, because the type `Handlers` matches each handler with the request and the response of its kind.
    return new Map(Object.entries(served)) as ReadonlyMap<string, Handler<RequestKind>>;
  };
  const current = byKind(handlers, withLogTime);
  const withoutDeadlines = byKind(handlersWithoutDeadlines(handlers), (result) => result);

  /**
   * Handles one request, and may throw or reject. It is not `async`, so that writes and reads wait for no extra promise
   * here.
   */
  function onRequest(incoming: IncomingRequest): Promise<Uint8Array> {
    const { request, deadlineMs, knowsDeadlines = false } = decodeCall(incoming.body);
    if (request.kind === "hello") {
      return Promise.resolve(encodeClientAnswer("hello", access.greet(incoming.peerId, request.ticket)));
    }
    const handler = (knowsDeadlines ? current : withoutDeadlines).get(request.kind);
    if (handler === undefined) throw new AspenError("unsupported", `this node does not serve ${request.kind}`);
    const operation = operationOf<RequestKind>(request.kind);
    const ticket = access.authorize(operation, incoming.peerId, request);
    if (request.kind !== "exchangeFeatures") access.assertCurrent(incoming.peerId);
    access.assertReady(operation.routing.needs);
    deps.onRequest?.();
    const startMs = clock.nowMs();
    return Promise.resolve(handler(request, { incoming, deadlineMs, ticket })).then((response) => {
      activity.noteResponse(
        request.kind,
        clock.nowMs() - startMs,
        request.kind === "getMulti" ? request.keys.length : 1,
      );
      const isTimedWrite = knowsDeadlines && request.kind === "write";
      return encodeClientAnswer<RequestKind>(
        request.kind,
        isTimedWrite ? withLogTime(response as CommandResult) : response,
      );
    }, reject);
  }

  transport.handle(PROTOCOL_IDS.client, { onRequest });
}

function decodeCall(body: Uint8Array): ClientCall {
  // Decoded values may point into the body without being copied, because nothing else uses the body, and a write copies
  // its values into the log command.
  return mustDecodeRequest("client", () => decodeClientCall(body, true), body);
}
