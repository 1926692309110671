import type { PeerEvent, PeerId, Transport } from "@aspenjs/ports";
import { AspenError, type CancelTimer, type Clock, type Logger } from "@aspenjs/runtime";
import type { PeerDirectory } from "../../core/network/peer-directory.ts";
import type { UnauthenticatedPeers } from "../../core/network/unauthenticated-peers.ts";
import { limits } from "../../limits.ts";
import type { AdmissionService } from "./admission-service.ts";

export interface PeerConnectionsDeps {
  readonly transport: Pick<Transport, "connectedPeers" | "onPeerEvent">;
  readonly directory: PeerDirectory;
  readonly admission: AdmissionService;
  readonly unauthenticated: UnauthenticatedPeers;
  /**
   * The relays through which this node is reached. The node proves the secret to them even before it belongs to a
   * cluster.
   */
  readonly relayIds: readonly PeerId[];
  readonly clock: Pick<Clock, "setTimer">;
  readonly logger: Logger;
  readonly onDisconnected: (peerId: PeerId) => void;
}

/**
 * Reacts to new connections: starts the proof of the secret with members, and the authentication timeout for all other
 * peers.
 */
export class PeerConnections {
  readonly #deps: PeerConnectionsDeps;
  readonly #retries = new Map<PeerId, CancelTimer>();
  #unsubscribe: () => void = () => {};

  constructor(deps: PeerConnectionsDeps) {
    this.#deps = deps;
  }

  start(): void {
    this.#unsubscribe = this.#deps.transport.onPeerEvent((event) => this.#note(event));
  }

  stop(): void {
    this.#unsubscribe();
    for (const cancel of this.#retries.values()) cancel();
    this.#retries.clear();
    this.#deps.unauthenticated.clear();
  }

  #note({ kind, peerId }: PeerEvent): void {
    const { directory, relayIds, unauthenticated, admission, onDisconnected } = this.#deps;
    if (kind === "disconnected") {
      unauthenticated.remove(peerId);
      this.#retries.get(peerId)?.();
      this.#retries.delete(peerId);
      admission.forget(peerId);
      onDisconnected(peerId);
      return;
    }
    if (directory.isMember(peerId) || relayIds.includes(peerId)) this.#admit(peerId);
    else if (!directory.isAdmitted(peerId)) unauthenticated.add(peerId);
  }

  /**
   * Proves the secret to a member, and retries while it stays connected. The member may not know yet that this node is
   * a member too, and accepts its messages only after the proof.
   */
  #admit(peerId: PeerId): void {
    const { admission, transport, clock, logger } = this.#deps;
    admission.admit(peerId).catch((error: unknown) => {
      const isConnected = transport.connectedPeers.includes(peerId);
      // A member with another secret disconnects at once. That case is logged too, because no other log line gives the
      // reason.
      const isWorthALine = isConnected || AspenError.isCode(error, "unauthorized");
      if (isWorthALine) logger.log("warn", "a member did not admit this node", { peerId, reason: String(error) });
      if (!isConnected) return;
      const cancel = clock.setTimer(limits.admissionRetryMs, () => {
        this.#retries.delete(peerId);
        if (transport.connectedPeers.includes(peerId)) this.#admit(peerId);
      });
      this.#retries.set(peerId, cancel);
    });
  }
}
