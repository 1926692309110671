/**
 * Closes links that exceed the endpoint's limits, and tells their peers why in a goodbye frame. The goodbye is sent
 * only after the peer's first bytes, because libp2p loses what arrives before the peer has begun to read.
 */
import type { AspenError, Clock } from "@aspenjs/runtime";
import { FRAME_KINDS } from "../frames/frame-kind.ts";
import { OutgoingQueue } from "../frames/outgoing-queue.ts";
import { encodeWireError } from "../frames/wire-error.ts";
import type { TransportLimits } from "../limits.ts";
import type { SessionLink } from "../session-backend.ts";

export class RefusedLinks {
  readonly #clock: Clock;
  readonly #limits: TransportLimits;
  readonly #waiting = new Set<SessionLink>();

  constructor(clock: Clock, limits: TransportLimits) {
    this.#clock = clock;
    this.#limits = limits;
  }

  /** Closes the link within `handshakeTimeoutMs`, or at once and without a reason if too many others wait. */
  refuse(link: SessionLink, reason: AspenError): void {
    if (this.#waiting.size >= this.#limits.handshakesMax) {
      link.close();
      return;
    }
    this.#waiting.add(link);
    const close = (): void => {
      cancelTimer();
      if (this.#waiting.delete(link)) link.close();
    };
    const cancelTimer = this.#clock.setTimer(this.#limits.handshakeTimeoutMs, close);
    const sayGoodbye = (): void => {
      if (!this.#waiting.has(link)) return;
      const queue = new OutgoingQueue(link, this.#clock, this.#limits, close);
      queue.close(FRAME_KINDS.goodbye, encodeWireError(reason));
      close();
    };
    link.attach({ onData: sayGoodbye, onWritable: () => {}, onClosed: close });
  }

  stop(): void {
    for (const link of this.#waiting) link.close();
    this.#waiting.clear();
  }
}
