/**
 * libp2p does not notice when this machine loses the local address of a connection, as it does when it gets another IP
 * address. The kernel drops what the connection sends, and both sides wait until their timeouts. This workaround closes
 * such connections within a few seconds (TL4 of SPEC.md), so that the node dials its peers from the new address.
 */
import type { Socket } from "node:net";
import type { CancelTimer, Clock, Logger } from "@aspenjs/runtime";
import type { TransportLimits } from "../limits.ts";

export interface StrandedSocketsOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly limits: Pick<TransportLimits, "addressPollMs" | "addressAbsencesMax">;
  /** The current addresses of this machine's interfaces. */
  readonly addresses: () => readonly string[];
}

/** Prefix of an IPv4 address in a socket that serves both versions of IP. */
const IPV4_MAPPED = "::ffff:";

export class StrandedSockets {
  readonly #options: StrandedSocketsOptions;
  readonly #sockets = new Set<Socket>();
  /**
   * For each local address, the number of consecutive checks in which it was missing. Only addresses that an interface
   * once had are tracked, because the kernel also serves addresses that no interface lists, such as most of
   * 127.0.0.0/8.
   */
  readonly #absences = new Map<string, number>();
  #cancelTimer: CancelTimer = () => {};

  constructor(options: StrandedSocketsOptions) {
    this.#options = options;
  }

  /** Watches the socket until it closes. */
  watch(socket: Socket): void {
    if (socket.destroyed) return;
    this.#sockets.add(socket);
    if (this.#sockets.size === 1) this.#check();
    socket.once("close", () => {
      this.#sockets.delete(socket);
      if (this.#sockets.size === 0) this.#cancelTimer();
    });
  }

  #check(): void {
    const { addresses, clock, limits } = this.#options;
    const present = addresses();
    for (const [address, absences] of this.#absences) {
      if (present.includes(address)) continue;
      this.#absences.set(address, absences + 1);
      if (absences + 1 >= limits.addressAbsencesMax) this.#closeAt(address);
    }
    for (const address of present) this.#absences.set(address, 0);
    this.#cancelTimer = clock.setTimer(limits.addressPollMs, () => this.#check());
  }

  #closeAt(address: string): void {
    this.#absences.delete(address);
    for (const socket of this.#sockets) {
      if (socket.localAddress?.replace(IPV4_MAPPED, "") !== address) continue;
      this.#options.logger.log("info", "closed a connection whose local address is gone", { address });
      socket.destroy(new Error(`${address} is no longer an address of this machine`));
    }
  }
}
