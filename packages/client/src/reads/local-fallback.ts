/**
 * Reads with `fallback: "local"` return stale data when there is no leader. The first half of the call's time is for the
 * requested consistency, the second half for the data that any node has applied.
 *
 * CF1  A result of the second half is labelled `stale`, even if the node labelled it otherwise.
 * CF2  The second half begins only if no leader could serve the read in time. A refusal is final.
 * CF3  The second half may use a node that did not respond in the first half, because a stale read needs no leader.
 * CF4  Both halves are one call, with one deadline and one signal. Each takes a slot in its own lane.
 */
import type { CallOptions } from "@aspenjs/kv";
import type { AnswerOf } from "@aspenjs/protocol";
import type { RequestByKind } from "@aspenjs/protocol/internal";
import { AspenError, type ErrorCode } from "@aspenjs/runtime";
import { detailsOf } from "@aspenjs/store-kit/internal";
import { asSubRequest } from "../calls/call-table.ts";
import { sharedCallOf } from "../calls/pending-call.ts";
import type { CallDriver } from "../sending/call-driver.ts";

/** The reads of a store that take the option `fallback`. */
export type ReadRequest = RequestByKind["get" | "getMulti" | "scan" | "getLease" | "listLeases"];

/** The error codes with which a read ends when no leader could serve it. */
const WITHOUT_LEADER: ReadonlySet<ErrorCode> = new Set(["unavailable", "timeout", "not_leader"]);

export function readWithFallback<Request extends ReadRequest>(
  driver: CallDriver,
  request: Request,
  options: CallOptions | undefined,
): Promise<AnswerOf<Request>> {
  return driver.run({ ...options, repeatability: "repeatable", lane: "fallback" }, async (call) => {
    const { signal } = call;
    const subOptions = asSubRequest({ repeatability: "repeatable", ...(signal && { signal }) } as const);
    try {
      // A late read has spent its first half waiting for earlier writes of its client.
      if (detailsOf(options).parent?.isLate !== true) {
        return await driver.call(request, { ...subOptions, deadlineMs: Math.ceil(call.remainingMs() / 2) });
      }
    } catch (error) {
      // There is no fallback if the whole call has ended, because the caller aborted it or the client was closed.
      call.assertPending();
      if (!(error instanceof AspenError) || !WITHOUT_LEADER.has(error.code)) throw error;
    }
    const secondHalf = { ...subOptions, deadlineMs: call.remainingMs(), lane: "anyNode", candidates: "all" } as const;
    const response = await driver.run(secondHalf, (stale) => {
      call.blockedBy = sharedCallOf([stale]);
      return driver.request(stale, request.kind, () => ({ ...request, consistency: "stale" }));
    });
    return { ...response, consistency: "stale" };
  });
}
