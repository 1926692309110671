import type { SharedCall } from "../calls/pending-call.ts";

/**
 * What calls and streams need to know in a client that starts at its first use. Other clients have no gate. As a `SharedCall`, it
 * tells why the start takes long.
 */
export interface ConnectionGate extends SharedCall {
  /** Whether the client has its ticket and its transport. */
  readonly isOpen: boolean;
  /**
   * Starts the client unless that is under way. Calls back, in the order of these calls, when the start has ended in any way.
   * If it has failed, all calls and streams have ended with its error by then.
   * @returns a function that removes the callback
   */
  wait(resume: () => void): () => void;
  /** Keeps the process alive until the matching `endWork`. */
  beginWork(): void;
  endWork(): void;
}

/** Resolves when the start has ended in any way. */
export function startEnded(gate: ConnectionGate): Promise<void> {
  return new Promise((resolve) => void gate.wait(resolve));
}
