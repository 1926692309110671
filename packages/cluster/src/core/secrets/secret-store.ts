import type { HeldSecrets, SecretStore } from "@aspenjs/data-directory";
import type { ClusterSecret } from "@aspenjs/protocol";

/** Keeps secrets in memory, for tests and simulations. */
export class MemorySecretStore implements SecretStore {
  #held: HeldSecrets;

  constructor(secret: ClusterSecret) {
    this.#held = { secrets: [secret], retired: [] };
  }

  get held(): HeldSecrets {
    return this.#held;
  }

  async keep(held: HeldSecrets): Promise<void> {
    this.#held = held;
  }
}
