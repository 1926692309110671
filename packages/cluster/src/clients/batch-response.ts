/** Makes the answer to a request for several writes, which has a result or an error for each of them. */
import type { CommandResult } from "@aspenjs/kv";
import { encodeClientAnswer, protocolLimits } from "@aspenjs/protocol";
import type { BatchedAnswer } from "@aspenjs/protocol/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { encodeWireError } from "@aspenjs/transport/internal";
import type { WriteOutcome } from "../core/replication/write-batcher.ts";
import type { BatchHandler, Handler, RequestContext } from "../foundation/request-handlers.ts";
import type { ActivityRecorder } from "./activity-recorder.ts";
import { assertWithoutBlobs } from "../compat/clients-without-blobs.ts";

export interface BatchAnswerDeps {
  /** Rejects with the error of a handler, extended by what the node knows about its cause. */
  readonly refuse: (error: unknown) => Promise<never>;
  readonly activity: Pick<ActivityRecorder, "noteAnswer">;
  readonly clock: Pick<Clock, "nowMs">;
}

/**
 * The bytes reserved in the answer for each write. They are enough for the error that replaces a result that does not
 * fit.
 */
const RESERVED_BYTES = 128;

export function answeringBatches(
  handler: BatchHandler,
  { refuse, activity, clock }: BatchAnswerDeps,
): Handler<"writeBatch"> {
  return async (request, context) => {
    const startMs = clock.nowMs();
    const outcomes = await handler(request, context);
    // If every write failed with `not_leader`, the whole request fails, because the client reads the leader's id from
    // that error.
    const [first] = outcomes;
    if (first?.kind === "failed" && outcomes.every(isNotLeader)) return refuse(first.error);
    const durationMs = clock.nowMs() - startMs;
    const answers: BatchedAnswer[] = [];
    for (const outcome of outcomes) {
      if (outcome.kind === "failed") answers.push(await refuse(outcome.error).catch(errorAnswer));
      else {
        activity.noteAnswer("write", durationMs);
        answers.push(resultAnswer(outcome, context));
      }
    }
    return fitting(answers);
  };
}

function isNotLeader(outcome: WriteOutcome): boolean {
  return outcome.kind === "failed" && AspenError.isCode(outcome.error, "not_leader");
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

/**
 * Replaces results that would make the answer too large with an error. The client then repeats that write alone, and
 * gets the result of its first attempt.
 */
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
