import type { LeaseId } from "@aspenjs/kv";
import type { Clock } from "@aspenjs/runtime";
import { limits } from "../../limits.ts";

interface Batch {
  readonly leaseIds: Set<LeaseId>;
  readonly sent: Promise<void>;
}

/** Joins the leases that calls want ended in one turn of the event loop, so that they share a request and a log entry. */
export class LeaseBatches {
  readonly #clock: Pick<Clock, "defer">;
  readonly #send: (leaseIds: readonly LeaseId[]) => Promise<unknown>;
  #open: Batch | undefined;

  /** @param send gets at most `expiryBatchMax` leases */
  constructor(clock: Pick<Clock, "defer">, send: (leaseIds: readonly LeaseId[]) => Promise<unknown>) {
    this.#clock = clock;
    this.#send = send;
  }

  /** Settles when `send` has, for each batch with one of these leases. Without leases it waits for one batch too. */
  async add(leaseIds: readonly LeaseId[]): Promise<void> {
    const sent = new Set([this.#batchWithRoom().sent]);
    for (const leaseId of leaseIds) {
      const batch = this.#batchWithRoom();
      batch.leaseIds.add(leaseId);
      sent.add(batch.sent);
    }
    await Promise.all(sent);
  }

  #batchWithRoom(): Batch {
    if (this.#open !== undefined && this.#open.leaseIds.size < limits.expiryBatchMax) return this.#open;
    const leaseIds = new Set<LeaseId>();
    const sent = new Promise<void>((resolve) => this.#clock.defer(resolve)).then(async () => {
      if (this.#open?.leaseIds === leaseIds) this.#open = undefined;
      await this.#send([...leaseIds]);
    });
    this.#open = { leaseIds, sent };
    return this.#open;
  }
}
