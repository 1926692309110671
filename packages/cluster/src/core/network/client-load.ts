/**
 * KCL4  With thousands of connections, a node's garbage collections and turns of the event loop can take as long as an
 *       election timeout, and an election would send all of its clients elsewhere. So members wait longer for each
 *       other's messages.
 */
import type { Transport } from "@aspenjs/ports";
import { limits } from "../../limits.ts";

/**
 * Tells whether this node has many clients. It counts connection events, because listing thousands of connected peers
 * takes long.
 */
export class ClientLoad {
  #peerCount: number;

  constructor(transport: Pick<Transport, "connectedPeers" | "onPeerEvent">) {
    this.#peerCount = transport.connectedPeers.length;
    transport.onPeerEvent(({ kind }) => {
      this.#peerCount += kind === "connected" ? 1 : -1;
    });
  }

  get isHigh(): boolean {
    return this.#peerCount > limits.fewClientsMax;
  }

  /**
   * How much longer the election timeout is. It grows with the number of clients, because the pauses of a node do too
   * (KCL4).
   */
  get electionGraceMs(): number {
    const graceMs = (this.#peerCount - limits.fewClientsMax) * limits.electionGracePerClientMs;
    return Math.max(0, Math.min(limits.electionGraceMsMax, graceMs));
  }
}
