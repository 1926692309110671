import { createHash } from "node:crypto";
import { encodeRow } from "@aspenjs/codec";
import { membershipToRow } from "@aspenjs/codec/internal";
import type { IdentityStore } from "@aspenjs/data-directory";
import { FOUNDING_LEARNED } from "@aspenjs/data-directory/internal";
import type { Membership } from "@aspenjs/ports";
import { SerialQueue } from "@aspenjs/runtime/internal";
import type { ListAgreement } from "./list-agreement.ts";

/**
 * Moving the directory aside is safe advice here, because only a node with an empty log is asked to agree to a
 * bootstrap.
 */
const TO_START_ANEW =
  "to start anew, move its data directory aside: it has no keys yet, and loses its identity and its stored secret";

/**
 * Records that this node agrees to bootstrap (create) a cluster with certain members. The initiator is the new node
 * that asks the others for their agreement. A node agrees to one initial membership, and remembers it by its
 * digest, so that two initiators cannot make two clusters with the same node.
 */
export class BootstrapAgreement {
  /**
   * Further rules for a node with a configured list of members, because that list may change before the cluster exists.
   */
  list: ListAgreement | undefined;
  readonly #store: IdentityStore;
  readonly #otherCluster: () => string | undefined;
  /**
   * Responds to initiators one at a time, so that each agreement is on the disk before the next request is considered.
   */
  readonly #responses = new SerialQueue();

  /** @param otherCluster describes a cluster with the same secret that this node has seen */
  constructor(store: IdentityStore, otherCluster: () => string | undefined = () => undefined) {
    this.#otherCluster = otherCluster;
    this.#store = store;
  }

  /** Why this node agrees to no bootstrap at all, if it has adopted the id of a cluster from a peer. */
  get blockingReason(): string | undefined {
    const { identity, founding } = this.#store;
    if (founding !== FOUNDING_LEARNED) return undefined;
    return `this node has found the cluster ${identity.clusterId} and only joins it; ${TO_START_ANEW}`;
  }

  /**
   * Agrees to bootstrap a cluster with these members, and resolves when that is durable.
   * @returns the reason if this node does not agree
   */
  agree(membership: Membership): Promise<string | undefined> {
    return this.#responses.run(() => this.#agree(membership));
  }

  /**
   * Checks that the agreement still holds. The initiator calls it in the same turn of the event loop in which it writes
   * the first log entry.
   * @throws AspenError `unavailable`
   */
  assertAgreed(membership: Membership): void {
    this.list?.assertCurrent(membership);
  }

  async #agree(membership: Membership): Promise<string | undefined> {
    const { identity, founding } = this.#store;
    const digest = createHash("sha256")
      .update(encodeRow([identity.clusterId, membershipToRow(membership)]))
      .digest("hex");
    this.list?.agree(membership, founding !== undefined && founding !== digest && founding !== FOUNDING_LEARNED);
    if (founding === digest) return undefined;
    if (this.blockingReason !== undefined) return this.blockingReason;
    if (founding !== undefined && this.list === undefined) {
      return `this node has agreed to another founding membership; ${TO_START_ANEW}`;
    }
    const otherCluster = this.#otherCluster();
    if (otherCluster !== undefined) return otherCluster;
    await this.#store.recordFounding(digest);
    return undefined;
  }
}
