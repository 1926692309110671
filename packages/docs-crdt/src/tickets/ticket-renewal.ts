/**
 * Renews the ticket of an open replica by calling a function of the user. It has no timer: writes and `syncDocument`
 * check whether a renewal is due.
 */
import { AspenError, type Clock } from "@aspenjs/runtime";
import { waitFor } from "@aspenjs/runtime/internal";
import { expiryText } from "../document/held-back.ts";
import type { Membership } from "../document/membership.ts";
import { decodeDocumentTicket } from "./document-ticket.ts";

export type TicketSource = () => string | Promise<string>;
export type RenewalClock = Pick<Clock, "setTimer" | "wallMs">;

/** The members of `Replica` that `TicketRenewal` uses. */
interface RenewedReplica {
  readonly membership: Membership;
  readonly ticketSinceMs: number;
  replaceTicket(ticket: string, nowMs: number): Promise<void>;
}

const FETCH_MS = 10_000;
const PAUSE_MS_MIN = 500;
const PAUSE_MS_MAX = 16_000;

/**
 * Calls the user's function for a ticket, with a deadline, and validates the result. It rejects if the function does.
 */
export async function fetchTicket(source: TicketSource, clock: RenewalClock): Promise<string> {
  const asked = (async () => source())();
  const text: unknown = await waitFor(asked, clock, { deadlineMs: FETCH_MS }, "the function has not returned a ticket");
  if (typeof text !== "string") {
    const example = 'ticket: async () => (await fetch("/ticket")).text()';
    throw new AspenError("invalid_request", `the function must return the text of a ticket, as in { ${example} }`);
  }
  decodeDocumentTicket(text.trim());
  return text.trim();
}

export class TicketRenewal {
  /** The error of the last renewal, or `undefined` if it succeeded. */
  failure: { readonly cause: unknown } | undefined;
  /** The attempt that is under way. It does not reject. */
  #running: Promise<void> | undefined;
  /**
   * The renewal under way, once a write waits for it. Later writes then wait for it too, so that they keep their order.
   */
  #blocking: Promise<void> | undefined;
  readonly #replica: RenewedReplica;
  readonly #source: TicketSource;
  readonly #clock: RenewalClock;
  #isDoubted = false;
  #askedAtMs = 0;
  #pauseMs = 0;

  constructor(replica: RenewedReplica, source: TicketSource, clock: RenewalClock) {
    this.#replica = replica;
    this.#source = source;
    this.#clock = clock;
  }

  /** Makes a renewal due because the ticket was found not to work, even if it is valid by the local clock. */
  doubt(): void {
    this.#isDoubted = true;
  }

  /** Ends the pause between attempts. Call it when the network may be back. */
  wake(): void {
    this.#pauseMs = 0;
  }

  /**
   * Starts a renewal once half of the ticket's lifetime has passed, which leaves the other half for offline work.
   * @returns the renewal that is under way, if any
   */
  renewIfDue(): Promise<void> | undefined {
    const nowMs = this.#clock.wallMs();
    const isDue = this.#isDoubted || nowMs >= Math.min(this.#endMs, (this.#replica.ticketSinceMs + this.#endMs) / 2);
    if (isDue && Math.abs(nowMs - this.#askedAtMs) >= this.#pauseMs) {
      this.#running ??= this.#renew().finally(() => (this.#running = undefined));
    }
    return this.#running;
  }

  /**
   * Returns the renewal that a write has to wait for, or `undefined` if the write can proceed with the current ticket.
   */
  whenUsable(): Promise<void> | undefined {
    const running = this.renewIfDue();
    if (running !== undefined && this.#blocking === undefined && this.#clock.wallMs() >= this.#endMs) {
      this.#blocking = running;
      void running.then(() => (this.#blocking = undefined));
    }
    return this.#blocking;
  }

  /**
   * Turns the `forbidden` error of an expired ticket into `unavailable`, because the write may succeed after a renewal.
   */
  explained(error: unknown): unknown {
    const grants = this.#replica.membership.grants.filter(({ access }) => access === "write");
    const expiry = expiryText(grants, this.#clock.wallMs());
    if (expiry === undefined || !AspenError.isCode(error, "forbidden")) return error;
    const why = this.failure ? `renewing it failed: ${String(this.failure.cause)}` : "check the clock of this device";
    return new AspenError("unavailable", `${expiry}; ${why}`, { details: { reason: "expired" }, ...this.failure });
  }

  get #endMs(): number {
    return Math.min(...this.#replica.membership.grants.map(({ expiresAtMs = Infinity }) => expiresAtMs));
  }

  async #renew(): Promise<void> {
    try {
      await this.#replica.replaceTicket(await fetchTicket(this.#source, this.#clock), this.#clock.wallMs());
      this.failure = undefined;
      this.#isDoubted = false;
    } catch (cause) {
      this.failure = { cause };
    }
    this.#askedAtMs = this.#clock.wallMs();
    const hasHelped = this.failure === undefined && this.#askedAtMs < this.#endMs;
    this.#pauseMs = hasHelped ? PAUSE_MS_MIN : Math.min(PAUSE_MS_MAX, 2 * this.#pauseMs + PAUSE_MS_MIN);
  }
}
