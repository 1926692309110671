/** Answers `writeBatch`, a request that holds the requests of several writes. Each of them succeeds or fails alone. */
import { AspenError, type Clock, type CommandResult, type PeerId } from "@aspenjs/api";
import { encodeClientAnswer, protocolLimits } from "@aspenjs/protocol";
import { operationOf, type BatchedAnswer } from "@aspenjs/protocol/internal";
import { encodeWireError } from "@aspenjs/transport/internal";
import { assertWithoutBlobs } from "../blobs/old-clients.ts";
import type { ActivityRecorder } from "../observation/activity-recorder.ts";
import type { ClientAccess } from "./client-access.ts";
import { decodeOrRefuse } from "./decode-request.ts";
import type { Handler, RequestContext } from "./request-handlers.ts";

export interface BatchHandlerDeps {
  readonly write: Handler<"write">;
  readonly access: Pick<ClientAccess, "authorize">;
  /** Rejects with the error of a handler, and what the node knows about its cause. */
  readonly refuse: (error: unknown) => Promise<never>;
  readonly activity: Pick<ActivityRecorder, "noteAnswer">;
  readonly clock: Pick<Clock, "nowMs">;
}

/** What each write may take in the answer in any case. The error for a result that does not fit is shorter. */
const RESERVED_BYTES = 128;
const WRITE = operationOf("write");

/** One request of a batch. The transport makes a signal only when somebody reads it, so this class does not read it early. */
class BatchedRequest {
  readonly body: Uint8Array;
  readonly peerId: PeerId;
  readonly #batch: RequestContext["incoming"];

  constructor(body: Uint8Array, batch: RequestContext["incoming"]) {
    this.body = body;
    this.peerId = batch.peerId;
    this.#batch = batch;
  }

  get signal(): AbortSignal {
    return this.#batch.signal;
  }
}

export function batchHandler(deps: BatchHandlerDeps): Handler<"writeBatch"> {
  const { refuse, activity, clock } = deps;
  return async ({ requests }, context) => {
    const startMs = clock.nowMs();
    // All writes start in their order and in one turn, so that they can share a log entry.
    const outcomes = await Promise.allSettled(requests.map((body) => startWrite(deps, body, context)));
    // The client learns the leader from the error of the whole request.
    const [first] = outcomes;
    if (first?.status === "rejected" && outcomes.every(isNotLeader)) return refuse(first.reason);
    const durationMs = clock.nowMs() - startMs;
    const answers: BatchedAnswer[] = [];
    for (const outcome of outcomes) {
      if (outcome.status === "rejected") answers.push(await refuse(outcome.reason).catch(errorAnswer));
      else {
        activity.noteAnswer("write", durationMs);
        answers.push(resultAnswer(outcome.value, context));
      }
    }
    return fitting(answers);
  };
}

function startWrite(
  { write, access }: BatchHandlerDeps,
  body: Uint8Array,
  { incoming, ticket }: RequestContext,
): Promise<CommandResult> {
  try {
    const { request, deadlineMs } = decodeOrRefuse(body);
    if (request.kind !== "write") throw new AspenError("invalid_request", `a batch holds writes, not ${request.kind}`);
    // The batch has shown that the ticket may write, which is enough for a ticket for all keys.
    if (ticket.keyPrefixes.length > 0) access.authorize(WRITE, incoming.peerId, request);
    return Promise.resolve(write(request, { incoming: new BatchedRequest(body, incoming), deadlineMs, ticket }));
  } catch (error) {
    return Promise.reject(error);
  }
}

function isNotLeader(outcome: PromiseSettledResult<CommandResult>): boolean {
  return outcome.status === "rejected" && AspenError.isCode(outcome.reason, "not_leader");
}

function resultAnswer(answer: CommandResult, { ticket }: RequestContext): BatchedAnswer {
  if (answer.kind === "written" && answer.result.kind === "set" && answer.result.previous === undefined) {
    return answer.result.revision;
  }
  try {
    if (ticket.knowsLargeValues !== true) assertWithoutBlobs(answer);
    return { isError: false, bytes: encodeClientAnswer("write", answer) };
  } catch (error) {
    return errorAnswer(error);
  }
}

/** An error that is no `AspenError` is a bug, and fails the whole batch. */
function errorAnswer(error: unknown): BatchedAnswer {
  if (error instanceof AspenError) return { isError: true, bytes: encodeWireError(error) };
  throw error;
}

/** The results of several writes may be too large together. The client then repeats a write alone, and gets its first result. */
function fitting(answers: readonly BatchedAnswer[]): readonly BatchedAnswer[] {
  let roomBytes = protocolLimits.clientAnswerBytesMax - (answers.length + 1) * RESERVED_BYTES;
  return answers.map((answer) => {
    const byteLength = typeof answer === "number" ? 0 : answer.bytes.byteLength;
    if (byteLength > roomBytes) {
      return errorAnswer(new AspenError("resource_exhausted", "the result does not fit the answer to its batch"));
    }
    roomBytes -= byteLength;
    return answer;
  });
}
