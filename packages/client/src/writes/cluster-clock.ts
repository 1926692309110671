import type { WriteCommand } from "@aspenjs/kv";
import { withDurations } from "@aspenjs/kv/internal";
import type { Clock } from "@aspenjs/runtime";
import type { PendingCall } from "../calls/pending-call.ts";
import type { CallDriver } from "../sending/call-driver.ts";

/** How long a reading of the cluster's time is reused before the client asks again. */
const READING_AGE_MS_MAX = 1_000;
/** The local wall clock is used if it is within this distance of the cluster's, because it is free of network delay. */
const OWN_CLOCK_MS = 250;

/** Estimates the wall-clock time of the cluster. Calls that need it at about the same time share one request. */
export class ClusterClock {
  readonly #driver: CallDriver;
  readonly #clock: Clock;
  #reading: { readonly wallMs?: number | undefined; readonly atMs: number; readonly ownMs?: number } = {
    atMs: -Infinity,
  };
  #asking: Promise<void> | undefined;

  constructor(driver: CallDriver, clock: Clock) {
    this.#driver = driver;
    this.#clock = clock;
  }
  async read(call: PendingCall): Promise<number | undefined> {
    const clock = this.#clock;
    // Only the wall clock shows that the machine was suspended since the reading.
    if (clock.wallMs() - (this.#reading.ownMs ?? Infinity) > READING_AGE_MS_MAX) this.#reading = { atMs: -Infinity };
    const oldestMs = clock.nowMs() - READING_AGE_MS_MAX;
    while (this.#reading.atMs < oldestMs) {
      call.assertPending();
      // Another call's request is awaited. If it fails, for example at that call's deadline, the loop lets this call
      // ask.
      if (this.#asking !== undefined) await this.#asking;
      else {
        const { promise, resolve } = Promise.withResolvers<void>();
        const forget = (): void => {
          if (this.#asking === promise) this.#asking = undefined;
          call.onEnd = undefined;
          resolve();
        };
        this.#asking = promise;
        // The request of a call that ends during a back-off never settles.
        call.onEnd = forget;
        await this.#ask(call).finally(forget);
      }
    }
    const { wallMs, atMs } = this.#reading;
    if (wallMs === undefined) return undefined;
    const ownMs = clock.wallMs();
    const clusterMs = wallMs + clock.nowMs() - atMs;
    return Math.floor(Math.abs(ownMs - clusterMs) < OWN_CLOCK_MS ? ownMs : clusterMs);
  }

  /** Returns the command with its expiry dates converted to durations, by the cluster's time. */
  async convert(call: PendingCall, command: WriteCommand): Promise<WriteCommand> {
    return withDurations(command, (await this.read(call)) ?? this.#clock.wallMs());
  }

  async #ask(call: PendingCall): Promise<void> {
    const request = { kind: "getTime" } as const;
    const wallMs = await this.#driver.request(call, request.kind, () => request);
    this.#reading = { wallMs, atMs: this.#clock.nowMs(), ownMs: this.#clock.wallMs() };
  }
}
