import type { AspenError } from "@aspenjs/runtime";

/** Work that several calls wait for, such as opening a session. */
export interface SharedCall {
  /** Returns the error of the shared work's latest attempt, if an attempt has failed. */
  lastError(): AspenError | undefined;
  /** Returns the error with which a node last rejected the shared work. */
  lastRefusal(): AspenError | undefined;
}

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
