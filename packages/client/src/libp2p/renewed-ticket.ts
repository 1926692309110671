/**
 * Keeps a ticket fresh by calling the application's ticket function. The function is called just before the ticket is
 * presented to a node, not by a timer: after the device has slept, a timer would fire only after the expired ticket had
 * been sent.
 */
import type { CallOptions } from "@aspenjs/kv";
import { decodeClientTicket } from "@aspenjs/protocol";
import { ticketError } from "@aspenjs/protocol/internal";
import { AspenError, SILENT_LOGGER, type Clock, type Logger } from "@aspenjs/runtime";
import { abandonedError, isError, waitAtMost } from "@aspenjs/runtime/internal";
import { deadlineOf } from "../calls/pending-call.ts";
import type { ClientTransport } from "../connections/client-transport.ts";
import { limits } from "../limits.ts";

/** Gives a client ticket that is valid now, for example from the server of a web application. */
export type TicketSource = () => string | Promise<string>;

const CLOCK_MARGIN_MS_MAX = 60_000;
/**
 * The margin before a ticket's expiry is at most this share of its lifetime, so that a short-lived ticket stays usable
 * for most of its life while the ticket function fails.
 */
const CLOCK_MARGIN_SHARE = 1 / 4;

export class RenewedTicket {
  readonly #source: TicketSource;
  readonly #clock: Clock;
  readonly #logger: Logger;
  #text = "";
  /**
   * When the client treats the ticket as expired. That is a little early, because this device's clock may be behind the
   * nodes'.
   */
  #expiresAtMs = Number.POSITIVE_INFINITY;
  #askedAtMs = 0;
  /** Why the latest renewal has failed. */
  #failure: AspenError | undefined;
  #renewal: Promise<void> | undefined;

  private constructor(source: TicketSource, clock: Clock, logger: Logger) {
    this.#source = source;
    this.#clock = clock;
    this.#logger = logger;
  }

  /** Fetches the first ticket from the application's function, and rejects with that function's error. */
  static async fetch(
    source: TicketSource,
    clock: Clock,
    options: CallOptions & { readonly logger?: Logger },
  ): Promise<RenewedTicket> {
    const ticket = new RenewedTicket(source, clock, options.logger ?? SILENT_LOGGER);
    await ticket.#fetch(deadlineOf(options, limits.deadlineMsDefault), options.signal ?? undefined);
    return ticket;
  }

  get text(): string {
    return this.#text;
  }

  /**
   * Wraps a transport so that `connect` renews the ticket. The client calls `connect` each time before it presents the
   * ticket, even on an open connection. While no node answers, no ticket is fetched.
   */
  renewingOn(transport: ClientTransport): ClientTransport {
    return {
      connect: async (address, options) => {
        const peerId = await transport.connect(address, options).catch(async (error: unknown) => {
          // An unexpected node answered. A deploy may have replaced all nodes that the ticket names, and a new ticket
          // has the new ones.
          if (error instanceof AspenError && "answeredBy" in error.details) await this.#renew();
          throw error;
        });
        await this.#renew();
        return peerId;
      },
      get connectedPeers() {
        return transport.connectedPeers;
      },
      refusalOf: (address) => transport.refusalOf?.(address),
      disconnect: (peerId) => transport.disconnect(peerId),
      onPeerEvent: (listener) => transport.onPeerEvent(listener),
      openStream: (...parameters) => transport.openStream(...parameters),
      request: (...parameters) => transport.request(...parameters),
      stop: () => transport.stop(),
    };
  }

  /**
   * Fetches a new ticket, unless one was fetched a moment ago. If fetching fails, the old ticket is used until it
   * expires. After that, calls and watches keep retrying as if the node were down.
   */
  async #renew(): Promise<void> {
    if (Math.abs(this.#clock.wallMs() - this.#askedAtMs) >= limits.ticketReuseMs) {
      this.#renewal ??= this.#tryToFetch().finally(() => (this.#renewal = undefined));
    }
    if (this.#renewal !== undefined && !this.#isExpired) {
      // The old ticket is still valid, so a slow ticket function must not delay a failover. The client still waits
      // briefly, because on a device whose clock is behind the old ticket may in fact have expired.
      await waitAtMost(this.#clock, limits.ticketPatienceMs, this.#renewal);
    }
    if (this.#isExpired) await this.#renewal;
    if (this.#isExpired && this.#failure !== undefined) throw this.#failure;
  }

  get #isExpired(): boolean {
    return this.#clock.wallMs() >= this.#expiresAtMs;
  }

  async #tryToFetch(): Promise<void> {
    try {
      await this.#fetch(limits.ticketFetchMs, undefined);
      this.#failure = undefined;
    } catch (cause) {
      this.#logger.log("warn", "renewing the ticket failed", { error: cause });
      const reason = isError(cause) ? cause.message : String(cause);
      this.#failure = new AspenError("unavailable", `the ticket is too old, and renewing it failed: ${reason}`, {
        cause,
      });
    }
  }

  async #fetch(deadlineMs: number, signal: AbortSignal | undefined): Promise<void> {
    try {
      const text = await waitAtMost(this.#clock, deadlineMs, (async () => this.#source())(), signal);
      if (signal?.aborted === true) throw abandonedError(signal, { outcome: "not_applied" });
      if (text === undefined) {
        throw new AspenError("timeout", `the function has not returned a ticket within ${deadlineMs} ms`);
      }
      const decoded = decodeClientTicket(text);
      if (decoded.kind === "refused") throw ticketError(decoded.reason);
      this.#text = text;
      const { expiresAtMs = Number.POSITIVE_INFINITY } = decoded.ticket;
      const lifetimeMs = Math.max(0, expiresAtMs - this.#clock.wallMs());
      this.#expiresAtMs = expiresAtMs - Math.min(CLOCK_MARGIN_MS_MAX, lifetimeMs * CLOCK_MARGIN_SHARE);
    } finally {
      this.#askedAtMs = this.#clock.wallMs();
    }
  }
}
