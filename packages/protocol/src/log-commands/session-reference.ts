import type { RowReader } from "@aspenjs/codec";
import { assert } from "@aspenjs/runtime/internal";
import { protocolLimits } from "../limits.ts";

/**
 * Identifies one write of one client session. Every retry of the write has the same session and sequence, by which the
 * state machine recognises it and responds with the first result.
 */
export interface SessionReference {
  /** The log index of the entry that opened the session. */
  readonly sessionId: number;
  /** The client numbers its writes in a row, from any positive number. */
  readonly sequence: number;
  /** The client has the results of all writes up to this sequence and will not retry them. */
  readonly acknowledgedThrough: number;
  /**
   * Earlier writes of the session that must be applied first: this write is rejected unless the session has their
   * results. The list is never empty, and needs write level 3.
   */
  readonly after?: readonly number[];
}

function assertSessionReference(session: SessionReference): void {
  assert(Number.isSafeInteger(session.sessionId) && session.sessionId >= 1, "a session id is a log index");
  assert(Number.isSafeInteger(session.sequence) && session.sequence >= 1, "sequence numbers start at 1");
  assert(Number.isSafeInteger(session.acknowledgedThrough), "acknowledgedThrough is a safe integer");
  assert(session.acknowledgedThrough >= 0, "acknowledgedThrough is not negative");
  if (session.after === undefined) return;
  assert(
    session.after.length > 0 && session.after.length <= protocolLimits.earlierWritesMax,
    "a write follows a few others",
  );
  for (const sequence of session.after) {
    assert(Number.isSafeInteger(sequence) && sequence >= 1, "sequence numbers start at 1");
  }
}

/** Encodes the reference as `[sessionId, sequence, acknowledgedThrough, ...after]`. */
export function sessionReferenceRow(session: SessionReference): readonly number[] {
  assertSessionReference(session);
  const { sessionId, sequence, acknowledgedThrough, after } = session;
  const row = [sessionId, sequence, acknowledgedThrough];
  return after === undefined ? row : [...row, ...after];
}

/** Reads the row to its end. @throws DecodeError */
export function readSessionReference(row: RowReader): SessionReference {
  const session = {
    sessionId: row.integer("sessionId", 1),
    sequence: row.integer("sequence", 1),
    acknowledgedThrough: row.integer("acknowledgedThrough"),
  };
  const after: number[] = [];
  while (row.remaining > 0 && after.length < protocolLimits.earlierWritesMax) after.push(row.integer("after", 1));
  row.end();
  return after.length === 0 ? session : { ...session, after };
}
