import type { PeerId, RequestOptions } from "@aspenjs/ports";
import { AspenError, type Clock } from "@aspenjs/runtime";
import type { TransportLimits } from "../limits.ts";
import type { SessionBackend } from "../session-backend.ts";
import { callerGaveUp, deadlinePassed } from "../transport-error.ts";
import type { PeerDialer } from "./peer-dialer.ts";

/**
 * A backend's `dial` may return a link to a better address of the same peer, such as TCP instead of a WebSocket (TD7).
 * Such a backend also has `probe`, which dials exactly the given address.
 */
type ProbingBackend = SessionBackend & { readonly probe?: SessionBackend["dial"] };

/** The probes of one endpoint. They count against the same limit as its dials. */
export class PeerProbes {
  readonly #backend: ProbingBackend;
  readonly #dialer: PeerDialer;
  readonly #clock: Clock;
  readonly #limits: TransportLimits;
  readonly #probes = new Set<AbortController>();

  constructor(backend: SessionBackend, dialer: PeerDialer, clock: Clock, limits: TransportLimits) {
    this.#backend = backend;
    this.#dialer = dialer;
    this.#clock = clock;
    this.#limits = limits;
  }

  /** Finds out which peer answers at an address. Closes the link without opening a session on it. */
  async probe(address: string, expected: PeerId | undefined, options: RequestOptions): Promise<PeerId> {
    const { signal, deadlineMs } = options;
    if (signal?.aborted === true) throw callerGaveUp(signal);
    const controller = new AbortController();
    this.#probes.add(controller);
    const timeoutMs = Math.min(deadlineMs, this.#limits.connectTimeoutMs);
    const cancelTimer = this.#clock.setTimer(timeoutMs, () => controller.abort(deadlinePassed()));
    try {
      const signals = signal === undefined ? controller.signal : AbortSignal.any([controller.signal, signal]);
      const link = await this.#dialer.openLink(
        expected,
        () => this.#backend.probe?.(address, expected, signals) ?? this.#backend.dial(address, expected, signals),
      );
      link.close();
      return link.peerId;
    } finally {
      cancelTimer();
      this.#probes.delete(controller);
    }
  }

  stop(): void {
    const error = new AspenError("shutting_down", "shutting down");
    for (const controller of this.#probes) controller.abort(error);
  }
}
