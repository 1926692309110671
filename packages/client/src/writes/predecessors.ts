/**
 * Lets the client send a write while the earlier writes to its keys, its predecessors, are still in flight. The request
 * lists their sequence numbers, and the cluster rejects the write unless they were applied first (CO2 in SPEC.md).
 */
import { protocolLimits, type SessionReference } from "@aspenjs/protocol";
import { assert } from "@aspenjs/runtime/internal";
import type { CallPlace } from "../calls/progress.ts";
import { limits } from "../limits.ts";
import type { WriteNumber } from "./session-window.ts";

/**
 * One chain of writes may take half of the slots and of the session's sequence numbers, which leaves the rest to other
 * keys.
 */
const DEPTH_MAX = limits.callsInFlightMax / 2;

export function predecessorsOf(place: CallPlace): readonly CallPlace[] {
  return place.predecessors(protocolLimits.earlierWritesMax);
}

/**
 * Returns a promise if a write has to wait for one of its predecessors. Normally the predecessors only have to be sent
 * first, because the state machine enforces the order. They must have ended if the write could overtake them, or cannot
 * list them all.
 * @param fragments the size of the write, or `undefined` if the cluster cannot order it
 */
export function waitForPredecessors(
  place: CallPlace,
  earlier: readonly CallPlace[],
  fragments: number | undefined,
): Promise<void> | undefined {
  const [first] = earlier;
  if (first === undefined) return undefined;
  if (fragments === undefined || earlier.length > protocolLimits.earlierWritesMax) {
    return place.waitFor(place.blocker() ?? first, "ended");
  }
  for (const { note } of earlier) note.onFollowed?.();
  const own = place.note.sent?.attempt ?? 0;
  const awaited = earlier.find(
    ({ note: { sent } }) =>
      sent === undefined || sent.fragments > fragments || sent.attempt < own || sent.depth >= DEPTH_MAX,
  );
  return awaited && place.waitFor(awaited, "sent");
}

export function depthBehind(earlier: readonly CallPlace[]): number {
  let depth = 0;
  for (const { note } of earlier) depth = Math.max(depth, note.sent?.depth ?? 0);
  return depth + 1;
}

export function fragmentsOf(bytes: number): number {
  return 1 + Math.floor(bytes / limits.smallRequestBytesMax);
}

/**
 * Whether a rejected write must exchange its sequence number for a new one, so that the results of later writes can be
 * acknowledged. That is so if it has the lowest unacknowledged number, or if a write that it must follow now has a
 * higher number.
 */
export function blocksWindow(refused: SessionReference | undefined, earlier: readonly CallPlace[]): boolean {
  if (refused === undefined) return false;
  if (refused.after === undefined) return refused.sequence === refused.acknowledgedThrough + 1;
  return earlier.some(({ note: { sent } }) => sent !== undefined && sent.number.sequence > refused.sequence);
}

export function referenceOf({ session, sequence }: WriteNumber, earlier: readonly CallPlace[]): SessionReference {
  const {
    sessionId,
    window: { acknowledgedThrough },
  } = session;
  assert(sequence > acknowledgedThrough, "a write that is sent is not acknowledged yet");
  if (earlier.length === 0) return { sessionId, sequence, acknowledgedThrough };
  // A request cannot name a write of an earlier session. It names its own number instead, which the node rejects as too
  // early. The client then waits until that earlier write has ended.
  const after = earlier.map(({ note: { sent } }) =>
    sent?.number.session === session ? sent.number.sequence : sequence,
  );
  return { sessionId, sequence, acknowledgedThrough, after };
}
