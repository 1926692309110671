import type { PeerContact } from "@aspenjs/kv";
import { contactOfFailure } from "@aspenjs/kv/internal";
import type { PeerId, Transport } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import { limits } from "../../limits.ts";

/**
 * Dials the announced addresses of other members for them: a node behind a router cannot know by itself whether it can
 * be reached there. Each member may have only one request running, so that it cannot make this node dial without end.
 */
export class AddressProber {
  readonly #transport: Pick<Transport, "probe">;
  readonly #busy = new Set<PeerId>();

  constructor(transport: Pick<Transport, "probe">) {
    this.#transport = transport;
  }

  /**
   * Dials each address, and checks that this peer responds there.
   * @returns the outcome for each address, in their order
   * @throws AspenError `resource_exhausted`
   */
  async probe(peerId: PeerId, addresses: readonly string[]): Promise<readonly PeerContact[]> {
    if (this.#busy.has(peerId)) {
      throw new AspenError("resource_exhausted", "the addresses of this node are being probed already");
    }
    this.#busy.add(peerId);
    try {
      return await Promise.all(addresses.map((address) => this.#probeOne(peerId, address)));
    } finally {
      this.#busy.delete(peerId);
    }
  }

  async #probeOne(peerId: PeerId, address: string): Promise<PeerContact> {
    try {
      const responding = await this.#transport.probe(address, { deadlineMs: limits.observationStepMs });
      return responding === peerId ? "answering" : "unknown";
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      return contactOfFailure(error);
    }
  }
}
