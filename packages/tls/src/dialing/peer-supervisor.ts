/**
 * Keeps this endpoint connected to its desired peers. Both sides of a pair dial, because perhaps only one can reach the
 * other. The side with the lower id dials first and the other one waits, so that two dials rarely cross. Keeps the
 * invariants TD1 to TD3 of SPEC.md.
 */
import type { PeerAddress, PeerId } from "@aspenjs/ports";
import { AspenError, type CancelTimer, type Clock, type Logger, type Random } from "@aspenjs/runtime";
import { backoffMs, withoutToken } from "@aspenjs/runtime/internal";
import type { TransportLimits } from "../limits.ts";
import { wrongCall } from "../transport-error.ts";

export interface PeerSupervisorInit {
  readonly localPeerId: PeerId;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly limits: TransportLimits;
  readonly isConnected: (peerId: PeerId) => boolean;
  /**
   * Dials one address, and resolves when a session with the peer is open. Calls for several addresses of one peer race
   * each other.
   */
  readonly connect: (address: string, peerId: PeerId, signal: AbortSignal) => Promise<unknown>;
}

type DialState =
  | { readonly kind: "connected"; readonly sinceMs: number }
  | { readonly kind: "waiting"; readonly cancelTimer: CancelTimer }
  | { readonly kind: "dialling"; readonly controller: AbortController }
  /** No address is known, so only the peer can dial. */
  | { readonly kind: "unreachable" };

interface DesiredPeer {
  readonly peerId: PeerId;
  addresses: readonly string[];
  /** The number of consecutive rounds of dials that have failed. It sets the back-off. */
  failures: number;
  dialState: DialState;
}

const RANDOM_BOUND = 2 ** 32;
const JITTER = 0.2;

export class PeerSupervisor {
  readonly #init: PeerSupervisorInit;
  readonly #desired = new Map<PeerId, DesiredPeer>();
  #isRunning = false;

  constructor(init: PeerSupervisorInit) {
    this.#init = init;
  }

  start(): void {
    this.#isRunning = true;
    for (const peer of this.#desired.values()) this.#scheduleDial(peer, this.#headStartMs(peer.peerId));
  }

  stop(): void {
    this.#isRunning = false;
    for (const peer of this.#desired.values()) end(peer.dialState);
    this.#desired.clear();
  }

  isDesired(peerId: PeerId): boolean {
    return this.#desired.has(peerId);
  }

  addressesOf(peerId: PeerId): readonly string[] {
    return this.#desired.get(peerId)?.addresses ?? [];
  }

  setDesired(peers: readonly PeerAddress[]): void {
    const wanted = new Map(peers.map((peer) => [peer.peerId, peer.addresses]));
    wanted.delete(this.#init.localPeerId);
    const { desiredPeersMax, relaysMax } = this.#init.limits;
    if (wanted.size > desiredPeersMax + relaysMax) {
      throw wrongCall(`a transport stays connected to at most ${desiredPeersMax} peers: raise limits.desiredPeersMax`);
    }
    for (const peer of [...this.#desired.values()]) {
      if (wanted.has(peer.peerId)) continue;
      end(peer.dialState);
      this.#desired.delete(peer.peerId);
    }
    for (const [peerId, addresses] of wanted) this.#setAddresses(peerId, [...addresses]);
  }

  onConnected(peerId: PeerId): void {
    const peer = this.#desired.get(peerId);
    if (peer === undefined) return;
    end(peer.dialState);
    peer.dialState = { kind: "connected", sinceMs: this.#init.clock.nowMs() };
  }

  onDisconnected(peerId: PeerId): void {
    const peer = this.#desired.get(peerId);
    if (peer === undefined || peer.dialState.kind !== "connected") return;
    const { clock, limits } = this.#init;
    const wasStable = clock.nowMs() - peer.dialState.sinceMs >= limits.stableSessionMs;
    peer.failures = wasStable ? 0 : peer.failures + 1;
    this.#scheduleDial(peer, this.#headStartMs(peerId) + this.#backOffMs(peer.failures));
  }

  #setAddresses(peerId: PeerId, addresses: readonly string[]): void {
    const known = this.#desired.get(peerId);
    if (known === undefined) {
      const peer: DesiredPeer = { peerId, addresses, failures: 0, dialState: { kind: "unreachable" } };
      this.#desired.set(peerId, peer);
      this.#scheduleDial(peer, this.#headStartMs(peerId));
      return;
    }
    const isSame = known.addresses.join("\n") === addresses.join("\n");
    known.addresses = addresses;
    if (isSame || known.dialState.kind === "connected") return;
    known.failures = 0;
    if (known.dialState.kind === "dialling" && addresses.length > 0) void this.#dial(known);
    else this.#scheduleDial(known, this.#headStartMs(peerId));
  }

  #scheduleDial(peer: DesiredPeer, delayMs: number): void {
    end(peer.dialState);
    if (!this.#isRunning) return;
    if (this.#init.isConnected(peer.peerId)) {
      peer.dialState = { kind: "connected", sinceMs: this.#init.clock.nowMs() };
    } else if (peer.addresses.length === 0) {
      peer.dialState = { kind: "unreachable" };
    } else {
      const cancelTimer = this.#init.clock.setTimer(delayMs, () => void this.#dial(peer));
      peer.dialState = { kind: "waiting", cancelTimer };
    }
  }

  /**
   * Runs one round of dials, which tries every address of the peer. The previous round is ended only after the new one
   * has joined its dials, so a running dial of an address in both rounds continues.
   */
  async #dial(peer: DesiredPeer): Promise<void> {
    const before = peer.dialState;
    const controller = new AbortController();
    const { signal } = controller;
    peer.dialState = { kind: "dialling", controller };
    const tries = peer.addresses.map((address) => this.#try(peer.peerId, address, signal));
    end(before);
    const isConnected = (await Promise.all(tries)).includes(true);
    // The signal is aborted if the peer has meanwhile connected, has new addresses, or is no longer desired. No retry
    // is needed then.
    if (isConnected || signal.aborted) return;
    peer.failures += 1;
    this.#scheduleDial(peer, this.#backOffMs(peer.failures - 1));
  }

  async #try(peerId: PeerId, address: string, signal: AbortSignal): Promise<boolean> {
    try {
      await this.#init.connect(address, peerId, signal);
      return true;
    } catch (error) {
      if (!signal.aborted) {
        this.#init.logger.log("debug", "a dial failed", { peerId, address: withoutToken(address), error });
      }
      return false;
    }
  }

  #headStartMs(peerId: PeerId): number {
    return this.#init.localPeerId < peerId ? 0 : this.#init.limits.dialHeadStartMs;
  }

  #backOffMs(failures: number): number {
    const { redialMinMs, redialMaxMs } = this.#init.limits;
    const factor = 1 - JITTER + (2 * JITTER * this.#init.random.below(RANDOM_BOUND)) / RANDOM_BOUND;
    return backoffMs(redialMinMs, failures, redialMaxMs) * factor;
  }
}

function end(state: DialState): void {
  if (state.kind === "waiting") state.cancelTimer();
  if (state.kind === "dialling") state.controller.abort(new AspenError("unavailable", "the dial is no longer needed"));
}
