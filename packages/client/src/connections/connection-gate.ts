import type { PendingCall, SharedCall } from "../calls/pending-call.ts";

/**
 * Makes the calls and streams of a lazy client wait until the client has started. Other clients have no gate. Its
 * `SharedCall` methods say why the start takes long.
 */
export interface ConnectionGate extends SharedCall {
  /** Whether the client has its ticket and its transport. */
  readonly isOpen: boolean;
  /**
   * Starts the client unless a start is under way, and calls `resume` when the start has succeeded or failed. Callbacks
   * run in the order in which they were added. After a failure, all calls and streams have already ended with its
   * error.
   * @returns a function that removes the callback
   */
  wait(resume: () => void): () => void;
  /** Keeps the process alive until the matching `endWork`. */
  beginWork(): void;
  endWork(): void;
}

/** Starts a lazy client if necessary, and resolves when the start has succeeded or failed. */
export function startEnded(gate: ConnectionGate): Promise<void> {
  return new Promise((resolve) => void gate.wait(resolve));
}

/** Starts a call at once, unless the client is lazy and has not started yet. The call then waits for that. */
export function startAfter<Answer>(
  gate: ConnectionGate | undefined,
  call: PendingCall<Answer>,
  start: (call: PendingCall<Answer>) => void,
): void {
  if (gate === undefined || gate.isOpen) return start(call);
  call.blockedBy = gate;
  call.onEnd = gate.wait(() => {
    call.blockedBy = undefined;
    call.onEnd = undefined;
    start(call);
  });
}
