/**
 * Opens spare connections for a client whose cluster has many clients.
 *
 * CC4  When a node reports many clients, the client connects to all members in advance, at random times. When the
 *      leader fails, the next one then needs no handshakes, of which thousands would take longer than a lease lives.
 */
import type { CancelTimer, Clock, Random } from "@aspenjs/runtime";
import { limits } from "../limits.ts";
import type { Endpoint } from "./endpoint-selector.ts";

/** A node that has many clients adds this name to its list of features. */
export const MANY_CLIENTS = "manyClients";

export interface StandbyOptions {
  readonly clock: Pick<Clock, "setTimer">;
  readonly random: Random;
  /** The members without a connection. */
  readonly missing: () => readonly Endpoint[];
  readonly dial: (endpoint: Endpoint) => Promise<unknown>;
}

export class StandbyConnections {
  readonly #options: StandbyOptions;
  #cancelTimer: CancelTimer | undefined;
  #hasFailed = false;

  constructor(options: StandbyOptions) {
    this.#options = options;
  }

  /** Dials one missing member after a while, unless that is planned already. */
  plan(): void {
    const { clock, random, missing, dial } = this.#options;
    if (this.#cancelTimer !== undefined) return;
    if (missing().length === 0) {
      this.#hasFailed = false;
      return;
    }
    const delayMs = this.#hasFailed
      ? limits.standbyRetryMsMin + random.below(limits.standbyRetrySpreadMs)
      : limits.standbyDelayMsMin + random.below(limits.standbySpreadMs);
    this.#cancelTimer = clock.setTimer(delayMs, () => {
      this.#cancelTimer = undefined;
      const endpoints = missing();
      const endpoint = endpoints[random.below(Math.max(1, endpoints.length))];
      if (endpoint !== undefined) void dial(endpoint);
    });
  }

  noteFailure(): void {
    this.#hasFailed = true;
  }

  cancel(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }
}
