/** Makes the answer to a request for several writes, which has a result or an error for each of them. */
import { AspenError, type Clock, type CommandResult } from "@aspenjs/api";
import { encodeClientAnswer, protocolLimits } from "@aspenjs/protocol";
import type { BatchedAnswer } from "@aspenjs/protocol/internal";
import { encodeWireError } from "@aspenjs/transport/internal";
import { assertWithoutBlobs } from "../blobs/old-clients.ts";
import type { ActivityRecorder } from "../observation/activity-recorder.ts";
import type { WriteOutcome } from "../replication/write-batcher.ts";
import type { BatchHandler, Handler, RequestContext } from "./request-handlers.ts";

export interface BatchAnswerDeps {
  /** Rejects with the error of a handler, and what the node knows about its cause. */
  readonly refuse: (error: unknown) => Promise<never>;
  readonly activity: Pick<ActivityRecorder, "noteAnswer">;
  readonly clock: Pick<Clock, "nowMs">;
}

/** What each write may take in the answer in any case. The error for a result that does not fit is shorter. */
const RESERVED_BYTES = 128;

export function answeringBatches(
  handler: BatchHandler,
  { refuse, activity, clock }: BatchAnswerDeps,
): Handler<"writeBatch"> {
  return async (request, context) => {
    const startMs = clock.nowMs();
    const outcomes = await handler(request, context);
    // The client learns the leader from the error of the whole request.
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
