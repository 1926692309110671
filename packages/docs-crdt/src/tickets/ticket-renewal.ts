/** Replaces the ticket of an open copy with those of a function. It has no timer: writes and `syncDocument` call it. */
import { AspenError, type Clock } from "@aspenjs/api";
import { waitFor } from "@aspenjs/runtime/internal";
import { expiryText } from "../document/held-back.ts";
import type { Membership } from "../document/membership.ts";
import { decodeDocumentTicket } from "./document-ticket.ts";

export type TicketSource = () => string | Promise<string>;
export type RenewalClock = Pick<Clock, "setTimer" | "wallMs">;

/** The parts of a `Replica` that this needs. */
interface Copy {
  readonly membership: Membership;
  readonly ticketSinceMs: number;
  replaceTicket(ticket: string, nowMs: number): Promise<void>;
}

const FETCH_MS = 10_000;
const PAUSE_MS_MIN = 500;
const PAUSE_MS_MAX = 16_000;

/** Rejects with the error of the source. */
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
  /** What the last attempt has thrown. */
  failure: { readonly cause: unknown } | undefined;
  /** The attempt that is under way. It does not reject. */
  #running: Promise<void> | undefined;
  /** The same, once a write waits for it. Later writes then wait too, and keep their order. */
  #blocking: Promise<void> | undefined;
  readonly #copy: Copy;
  readonly #source: TicketSource;
  readonly #clock: RenewalClock;
  #isDoubted = false;
  #askedAtMs = 0;
  #pauseMs = 0;

  constructor(copy: Copy, source: TicketSource, clock: RenewalClock) {
    this.#copy = copy;
    this.#source = source;
    this.#clock = clock;
  }

  /** The ticket does not work, whatever the clock of this device says. */
  doubt(): void {
    this.#isDoubted = true;
  }

  /** The network may be back, so the next attempt need not wait. */
  wake(): void {
    this.#pauseMs = 0;
  }

  /** Asks when half of the ticket's time has passed, which leaves the other half for work without a network. */
  renewIfDue(): Promise<void> | undefined {
    const nowMs = this.#clock.wallMs();
    const isDue = this.#isDoubted || nowMs >= Math.min(this.#endMs, (this.#copy.ticketSinceMs + this.#endMs) / 2);
    if (isDue && Math.abs(nowMs - this.#askedAtMs) >= this.#pauseMs) {
      this.#running ??= this.#renew().finally(() => (this.#running = undefined));
    }
    return this.#running;
  }

  /** What a write has to wait for: nothing while the ticket is valid. */
  whenUsable(): Promise<void> | undefined {
    const running = this.renewIfDue();
    if (running !== undefined && this.#blocking === undefined && this.#clock.wallMs() >= this.#endMs) {
      this.#blocking = running;
      void running.then(() => (this.#blocking = undefined));
    }
    return this.#blocking;
  }

  /** A write that an expired ticket has refused may succeed later. */
  explained(error: unknown): unknown {
    const grants = this.#copy.membership.grants.filter(({ access }) => access === "write");
    const expiry = expiryText(grants, this.#clock.wallMs());
    if (expiry === undefined || !AspenError.isCode(error, "forbidden")) return error;
    const why = this.failure ? `renewing it failed: ${String(this.failure.cause)}` : "check the clock of this device";
    return new AspenError("unavailable", `${expiry}; ${why}`, { details: { reason: "expired" }, ...this.failure });
  }

  get #endMs(): number {
    return Math.min(...this.#copy.membership.grants.map(({ expiresAtMs = Infinity }) => expiresAtMs));
  }

  async #renew(): Promise<void> {
    try {
      await this.#copy.replaceTicket(await fetchTicket(this.#source, this.#clock), this.#clock.wallMs());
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
