/**
 * The cluster secrets of this node. Which ones it holds is kept on its disk; which of them are valid is decided by
 * consensus, under names from which nothing of a secret can be learned.
 *
 * Invariants
 * KS1  A node takes a secret from another node only if the replicated state names it. So a peer that knows an old
 *      secret cannot introduce one of its own.
 * KS2  A retired secret is not accepted, is removed from the disk, and is not taken back.
 */
import type { KeyObject } from "node:crypto";
import type { HeldSecrets, SecretStore } from "@aspenjs/data-directory";
import type { OwnSecrets } from "@aspenjs/data-directory/internal";
import type { ClusterSecret, SecretRotation } from "@aspenjs/protocol";
import { decodeSecretRotation, encodeSecretRotation, SECRET_ROTATION_KEY } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { SerialQueue } from "@aspenjs/runtime/internal";
import type { ConsensusGateway } from "../replication/consensus-gateway.ts";
import { SystemValue } from "../replication/system-value.ts";
import { withRetired } from "./rotation-steps.ts";

export interface KeyringSecret {
  readonly name: string;
  readonly secret: ClusterSecret;
  readonly admissionKey: KeyObject;
  readonly ticketKey: KeyObject;
}

export interface KeyringDeps {
  /** Only `SecretStoreFile` has `isGenerated`. The secret of any other store counts as configured. */
  readonly store: SecretStore & { readonly isGenerated?: boolean };
  readonly state: ConsensusGateway;
}

export class Keyring {
  readonly #store: KeyringDeps["store"];
  /** The replicated state of replacing the secret. It has no value in a cluster that still has its first secret. */
  readonly #rotation: SystemValue<SecretRotation>;
  #held: readonly KeyringSecret[];
  #accepted: readonly KeyringSecret[];
  /** Runs the writes of secrets to the disk one at a time. */
  readonly #writes = new SerialQueue();
  readonly #listeners: (() => void)[] = [];

  constructor({ store, state }: KeyringDeps) {
    this.#store = store;
    this.#rotation = new SystemValue(state, {
      key: SECRET_ROTATION_KEY,
      decode: decodeSecretRotation,
      encode: encodeSecretRotation,
      onChange: () => {
        this.#accepted = this.#validSecrets();
        for (const listener of this.#listeners) listener();
      },
    });
    this.#held = store.held.secrets.map(keyringSecret);
    this.#accepted = this.#validSecrets();
  }

  /** The valid secrets as of the last `refresh`, the preferred one first. */
  get accepted(): readonly KeyringSecret[] {
    return this.#accepted;
  }

  /** The secret with which new tickets are signed. @throws AspenError `unauthorized` */
  get preferred(): KeyringSecret {
    const [preferred] = this.#accepted;
    if (preferred !== undefined) return preferred;
    const message = "the secret of this node was retired while it was away; start it with the current one";
    throw new AspenError("unauthorized", message);
  }

  /**
   * The state from which the next step of a rotation starts. That is the replicated one, unless this node holds none of
   * the secrets that it names. Then the node's own secret counts as current: it is the cluster's first, or operators
   * have given all nodes another one while they were stopped.
   */
  get rotation(): SecretRotation {
    const rotation = this.#rotation.value;
    if (rotation === undefined) return { phase: "settled", current: this.preferred.name, retired: [] };
    const named = rotation.phase === "settled" ? [rotation.current] : [rotation.current, rotation.next];
    if (named.some((name) => this.find(name) !== undefined)) return rotation;
    const retired = withRetired(rotation.retired, ...named);
    return { phase: "settled", current: this.preferred.name, retired };
  }

  /**
   * The names by which the node recognizes its backups. A secret that operators have replaced while all nodes were
   * stopped does not count as retired here: the disks may be copies, and the original may still use that secret.
   * @throws AspenError `unauthorized`
   */
  get names(): OwnSecrets {
    const { rotation } = this;
    return {
      accepted: [...new Set([this.preferred, ...this.#accepted].map(({ name }) => name))],
      retired: rotation === this.#rotation.value ? rotation.retired : [],
      isConfigured: this.#store.isGenerated !== true,
    };
  }

  /** Whether a secret is being replaced, or a retired one is still on the disk. */
  get isRotating(): boolean {
    const rotation = this.#rotation.value;
    return rotation !== undefined && (rotation.phase !== "settled" || this.#remaining().length < this.#held.length);
  }

  isAccepted(name: string): boolean {
    return this.#accepted.some((secret) => secret.name === name);
  }

  /** The secret of this name, if this node holds it. */
  find(name: string): KeyringSecret | undefined {
    return this.#held.find((secret) => secret.name === name);
  }

  /** Reads from the replicated state which secrets are valid. */
  refresh(): void {
    this.#rotation.refresh();
  }

  /** Called when `refresh` has found another state of the rotation. */
  onRotationChanged(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /**
   * Changes the rotation in the replicated state. `step` is called again when another node changes it first.
   * @param step returns `undefined` when there is nothing to change
   * @returns whether there was something to change
   * @throws AspenError as `RaftNode.propose`
   */
  updateRotation(step: (present: SecretRotation) => SecretRotation | undefined): Promise<boolean> {
    return this.#rotation.update(() => step(this.rotation));
  }

  /**
   * Makes sure that a secret which is no longer in use cannot return (KS2). One that operators have replaced while all
   * nodes were stopped is not retired yet.
   * @returns whether the secret is retired
   * @throws AspenError as `RaftNode.propose`
   */
  async retireIfReplaced(name: string): Promise<boolean> {
    const isRetired = (): boolean => this.#rotation.value?.retired.includes(name) === true;
    await this.updateRotation((present) => {
      if (isRetired() || present.current === name || this.isAccepted(name)) return undefined;
      return present.retired.includes(name) ? present : { ...present, retired: withRetired(present.retired, name) };
    });
    return isRetired();
  }

  /**
   * Stores the offered secrets, but only those that the replicated state names, so that a peer cannot introduce one of
   * its own (KS1).
   * @returns whether this node holds all that members are to hold
   */
  hold(offered: readonly ClusterSecret[]): Promise<boolean> {
    return this.#writes.run(async () => {
      this.refresh();
      const wanted = this.#wantedNames();
      const added = offered
        .map(keyringSecret)
        .filter(({ name }) => wanted.includes(name) && this.find(name) === undefined);
      if (added.length > 0) await this.#keep([...this.#remaining(), ...added]);
      return wanted.length > 0 && wanted.every((name) => this.find(name) !== undefined);
    });
  }

  /**
   * Removes retired secrets from the disk, so that they are never accepted again (KS2).
   * @returns whether there were any
   */
  dropRetired(): Promise<boolean> {
    return this.#writes.run(async () => {
      this.refresh();
      const remaining = this.#remaining();
      if (remaining.length === this.#held.length) return false;
      await this.#keep(remaining);
      return true;
    });
  }

  /** Resolves when all writes to the disk have ended. */
  async close(): Promise<void> {
    await this.#writes.settled;
  }

  /** Returns the names of the old and the new secret while a rotation is running, and none otherwise. */
  #wantedNames(): readonly string[] {
    const rotation = this.#rotation.value;
    return rotation === undefined || rotation.phase === "settled" ? [] : [rotation.current, rotation.next];
  }

  /**
   * Returns the secrets to keep. After a rotation that is only the current one. A node that has missed the rotation
   * keeps those that were not retired.
   */
  #remaining(): readonly KeyringSecret[] {
    const rotation = this.#rotation.value;
    const current = rotation?.phase === "settled" ? this.find(rotation.current) : undefined;
    if (current !== undefined) return [current];
    return this.#held.filter(({ name }) => rotation?.retired.includes(name) !== true);
  }

  #validSecrets(): readonly KeyringSecret[] {
    const rotation = this.#rotation.value;
    const remaining = this.#remaining();
    if (rotation?.phase !== "shared") return remaining;
    const next = this.find(rotation.next);
    return next === undefined ? remaining : [next, ...remaining.filter(({ name }) => name !== next.name)];
  }

  async #keep(secrets: readonly KeyringSecret[]): Promise<void> {
    const held: HeldSecrets = {
      secrets: secrets.map(({ secret }) => secret),
      retired: this.#rotation.value?.retired ?? this.#store.held.retired,
    };
    await this.#store.keep(held);
    this.#held = secrets;
    this.#accepted = this.#validSecrets();
  }
}

function keyringSecret(secret: ClusterSecret): KeyringSecret {
  return { name: secret.name(), secret, admissionKey: secret.admissionKey(), ticketKey: secret.ticketKey() };
}
