import { AspenError, type Clock, type WriteCommand } from "@aspenjs/api";
import { withDurations } from "@aspenjs/api/internal";
import type { CallDriver } from "./calls/call-driver.ts";
import type { PendingCall } from "./calls/pending-call.ts";

/** How long an answer is used. */
const READING_AGE_MS_MAX = 1_000;
/** The local clock has no delay, so it tells the date if it is this close to that of the cluster. */
const OWN_CLOCK_MS = 250;

/** The date by the clocks of the cluster. Calls that need it at about the same time share one question. */
export class ClusterClock {
  readonly #driver: CallDriver;
  readonly #clock: Clock;
  #reading: { readonly wallMs?: number | undefined; readonly atMs: number } = { atMs: -Infinity };
  #asking: Promise<void> | undefined;

  constructor(driver: CallDriver, clock: Clock) {
    this.#driver = driver;
    this.#clock = clock;
  }
  async read(call: PendingCall): Promise<number | undefined> {
    const clock = this.#clock;
    const oldestMs = clock.nowMs() - READING_AGE_MS_MAX;
    while (this.#reading.atMs < oldestMs) {
      call.assertPending();
      // If the question of another call fails, for example at its deadline, this one asks.
      if (this.#asking !== undefined) await this.#asking;
      else {
        const asked = this.#ask(call);
        const forget = (): void => (this.#asking = undefined);
        this.#asking = asked.then(forget, forget);
        await asked;
      }
    }
    const { wallMs, atMs } = this.#reading;
    if (wallMs === undefined) return undefined;
    const [ownMs, clusterMs] = [clock.wallMs(), wallMs + clock.nowMs() - atMs];
    return Math.floor(Math.abs(ownMs - clusterMs) < OWN_CLOCK_MS ? ownMs : clusterMs);
  }

  /** The command with durations in place of its dates. */
  async convert(call: PendingCall, command: WriteCommand): Promise<WriteCommand> {
    return withDurations(command, (await this.read(call)) ?? this.#clock.wallMs());
  }

  async #ask(call: PendingCall): Promise<void> {
    const request = { kind: "getTime" } as const;
    const wallMs = await this.#driver
      .request(call, request.kind, () => request)
      .catch((error: unknown) => {
        // Nodes of earlier releases do not know the question.
        if (!AspenError.isCode(error, "invalid_request")) throw error;
        return undefined;
      });
    this.#reading = { wallMs, atMs: this.#clock.nowMs() };
  }
}
