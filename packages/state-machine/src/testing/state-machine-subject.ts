import type { KeyValueStateMachine } from "@aspenjs/kv";

/** A disk, and the state machine that runs on it. */
export interface StateMachineReplica {
  /** The state machine that currently runs on the disk. Every restart replaces it. */
  readonly machine: KeyValueStateMachine;
  /** Closes the machine and opens one on the same disk. */
  restart(): Promise<void>;
  /** Simulates a power cut: what was not flushed is lost. */
  restartAfterPowerCut(): Promise<void>;
}

/** What the acceptance suite tests. The creator of the subject closes all replicas. */
export interface StateMachineSubject {
  /** Opens a replica on an empty disk. */
  openReplica(): Promise<StateMachineReplica>;
}
