import type { ClusterSecret } from "@aspenjs/protocol";

/** The cluster secrets that a node has stored. */
export interface HeldSecrets {
  /** Two while a secret is being replaced, else one. None if the only one was retired while the node was away. */
  readonly secrets: readonly ClusterSecret[];
  /** Names of secrets that the node must never accept again. */
  readonly retired: readonly string[];
}

/** Keeps a node's secrets across restarts. */
export interface SecretStore {
  readonly held: HeldSecrets;
  /** Replaces all that is stored. Durable when it resolves, and readable by the owner alone. @throws AspenError */
  keep(held: HeldSecrets): Promise<void>;
}
