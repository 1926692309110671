/** Makes the response to a request for several writes, which has a result or an error for each of them. */
import type { CommandResult } from "@aspenjs/kv";
import { encodeClientAnswer, protocolLimits } from "@aspenjs/protocol";
import type { BatchedAnswer, WriteAnswer } from "@aspenjs/protocol/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { encodeWireError } from "@aspenjs/transport/internal";
import type { WriteOutcome } from "../core/replication/write-batcher.ts";
import type { BatchHandler, Handler } from "../foundation/request-handlers.ts";
import type { ActivityRecorder } from "./activity-recorder.ts";

export interface BatchResponseDeps {
  /** Rejects with the error of a handler, extended by what the node knows about its cause. */
  readonly reject: (error: unknown) => Promise<never>;
  readonly activity: Pick<ActivityRecorder, "noteResponse">;
  readonly clock: Pick<Clock, "nowMs">;
}

/**
 * The bytes reserved in the response for each write. They are enough for the error that replaces a result that does not
 * fit.
 */
const RESERVED_BYTES = 128;

/** @param answerOf makes the response to one write from its result */
export function respondingToBatches(
  handler: BatchHandler,
  answerOf: (result: CommandResult) => WriteAnswer,
  { reject, activity, clock }: BatchResponseDeps,
): Handler<"writeBatch"> {
  return async (request, context) => {
    const startMs = clock.nowMs();
    const outcomes = await handler(request, context);
    // If every write failed with `not_leader`, the whole request fails, because the client reads the leader's id from
    // that error.
    const [first] = outcomes;
    if (first?.kind === "failed" && outcomes.every(isNotLeader)) return reject(first.error);
    const durationMs = clock.nowMs() - startMs;
    const responses: BatchedAnswer[] = [];
    for (const outcome of outcomes) {
      if (outcome.kind === "failed") responses.push(await reject(outcome.error).catch(errorResponse));
      else {
        activity.noteResponse("write", durationMs);
        responses.push(resultResponse(answerOf(outcome)));
      }
    }
    return fitting(responses);
  };
}

function isNotLeader(outcome: WriteOutcome): boolean {
  return outcome.kind === "failed" && AspenError.isCode(outcome.error, "not_leader");
}

function resultResponse(response: WriteAnswer): BatchedAnswer {
  if (response.kind === "written" && response.result.kind === "set" && response.result.previous === undefined) {
    return response.result.revision;
  }
  return { isError: false, bytes: encodeClientAnswer("write", response) };
}

/** An error that is no `AspenError` is a bug, and fails the whole batch. */
function errorResponse(error: unknown): BatchedAnswer {
  if (error instanceof AspenError) return { isError: true, bytes: encodeWireError(error) };
  throw error;
}

/**
 * Replaces results that would make the response too large with an error. The client then repeats that write alone, and
 * gets the result of its first attempt.
 */
function fitting(responses: readonly BatchedAnswer[]): readonly BatchedAnswer[] {
  let roomBytes = protocolLimits.clientAnswerBytesMax - (responses.length + 1) * RESERVED_BYTES;
  return responses.map((response) => {
    const byteLength = typeof response === "number" ? 0 : response.bytes.byteLength;
    if (byteLength > roomBytes) {
      return errorResponse(new AspenError("resource_exhausted", "the result does not fit the answer to its batch"));
    }
    roomBytes -= byteLength;
    return response;
  });
}
