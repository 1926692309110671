/**
 * Browsers delay the WebSockets of a page that has failed often, Chromium by up to 5 s and Firefox by up to a minute, and
 * log each failure. So the callers of an address that has just failed get the same error for a while (TW7).
 */
import type { AspenError, Clock, Random } from "@aspenjs/runtime";
import { backoffMs } from "@aspenjs/runtime/internal";

const PAUSE_MS_MIN = 200;
export const PAUSE_MS_MAX = 2_000;
/** Browsers are sometimes wrong about being offline, for example with a VPN, so dials do not stop altogether. */
export const OFFLINE_PAUSE_MS = 15_000;
const ADDRESSES_MAX = 256;

interface Pause {
  readonly failures: number;
  readonly untilMs: number;
  readonly error: AspenError;
}

export class DialPauses {
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #random: Random;
  /** The pause of each address whose last dial has failed, the oldest failure first. */
  readonly #pauses = new Map<string, Pause>();

  constructor(clock: Pick<Clock, "nowMs">, random: Random) {
    this.#clock = clock;
    this.#random = random;
  }

  /** Returns the last error of an address while its pause lasts, or `undefined` if it may be dialled. */
  errorOf(address: string): AspenError | undefined {
    const pause = this.#pauses.get(address);
    return pause !== undefined && this.#clock.nowMs() < pause.untilMs ? pause.error : undefined;
  }

  onFailed(address: string, error: AspenError, isOffline: boolean): void {
    const failures = (this.#pauses.get(address)?.failures ?? 0) + 1;
    const longestMs = isOffline ? OFFLINE_PAUSE_MS : backoffMs(PAUSE_MS_MIN, failures - 1, PAUSE_MS_MAX);
    // The pause has random jitter, so that the pages that have lost one node do not all dial it again at the same time.
    const untilMs = this.#clock.nowMs() + longestMs - this.#random.below(longestMs / 4);
    this.#pauses.delete(address);
    this.#pauses.set(address, { failures, untilMs, error });
    const [oldest] = this.#pauses.keys();
    if (oldest !== undefined && this.#pauses.size > ADDRESSES_MAX) this.#pauses.delete(oldest);
  }

  onConnected(address: string): void {
    this.#pauses.delete(address);
  }

  clear(): void {
    this.#pauses.clear();
  }
}
