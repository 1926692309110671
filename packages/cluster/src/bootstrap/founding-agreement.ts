import { createHash } from "node:crypto";
import type { Membership } from "@aspenjs/api";
import { encodeRow } from "@aspenjs/codec";
import { membershipToRow } from "@aspenjs/codec/internal";
import type { IdentityStore } from "@aspenjs/data-directory";
import { FOUNDING_LEARNED } from "@aspenjs/data-directory/internal";
import { SerialQueue } from "@aspenjs/runtime/internal";
import type { ListAgreement } from "../formation/list-agreement.ts";

/** Only a node with an empty log is asked to agree. */
const TO_START_ANEW =
  "to start anew, move its data directory aside: it has no keys yet, and loses its identity and its stored secret";

/**
 * Agrees to found a cluster with certain members. A node agrees to one founding membership, and remembers it by its
 * digest, so that two founders cannot make two clusters with the same node.
 */
export class FoundingAgreement {
  /** Set for a node with a list of members, which may change before the cluster exists. */
  list: ListAgreement | undefined;
  readonly #store: IdentityStore;
  readonly #otherCluster: () => string | undefined;
  /** The last answer. The next one waits until it is on the disk. */
  readonly #answers = new SerialQueue();

  /** @param otherCluster describes a cluster with the same secret that this node has seen */
  constructor(store: IdentityStore, otherCluster: () => string | undefined = () => undefined) {
    this.#otherCluster = otherCluster;
    this.#store = store;
  }

  /** Durable when it resolves. @returns why this node does not agree, if so */
  agree(membership: Membership): Promise<string | undefined> {
    return this.#answers.run(() => this.#agree(membership));
  }

  /** A founder calls it in the turn in which it writes the first entry. @throws AspenError `unavailable` */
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
    if (founding === FOUNDING_LEARNED) {
      return `this node has found the cluster ${identity.clusterId} and only joins it; ${TO_START_ANEW}`;
    }
    if (founding !== undefined && this.list === undefined) {
      return `this node has agreed to another founding membership; ${TO_START_ANEW}`;
    }
    const otherCluster = this.#otherCluster();
    if (otherCluster !== undefined) return otherCluster;
    await this.#store.recordFounding(digest);
    return undefined;
  }
}
