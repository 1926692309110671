import type { ClusterSecret } from "@aspenjs/protocol";

/** The cluster secrets that a node has stored. */
export interface HeldSecrets {
  /**
   * The accepted secrets: two during a rotation, otherwise one. There is none if the only one was retired while the
   * node was away.
   */
  readonly secrets: readonly ClusterSecret[];
  /** Names of secrets that the node must never accept again. */
  readonly retired: readonly string[];
}

/** Keeps a node's secrets across restarts. */
export interface SecretStore {
  readonly held: HeldSecrets;
  /** Durably replaces the stored secrets, in a way that only the owner can read. @throws AspenError */
  keep(held: HeldSecrets): Promise<void>;
}
