/**
 * Synchronizes the large values of a document with one peer. It fetches the values that the local replica lacks, and
 * waits until the peer has fetched those that it lacks.
 */
import type { SharedDocument } from "@aspenjs/docs-crdt";
import type { PeerId } from "@aspenjs/ports";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import { Alarm } from "./alarm.ts";
import { asAspenError } from "./sync-errors.ts";
import type { LargeValue, ValueChannel } from "./value-channel.ts";

export interface ValueTransfersDeps {
  readonly document: SharedDocument;
  readonly values: ValueChannel;
  readonly clock: Clock;
  readonly onChange: () => void;
}

export class ValueTransfers {
  readonly alarm: Alarm;
  /** Why the transfer of large values is not expected to complete, if there is such a reason. */
  problem: AspenError | undefined;
  readonly #deps: ValueTransfersDeps;
  readonly #peerId: PeerId;
  /** The local large values that the peer is not known to have, by the position of their entries in the replica. */
  readonly #offered = new Map<number, LargeValue>();
  /** The position up to which the replica's entries have been searched for large values. */
  #position: number | undefined;
  /**
   * The result of `#mark` when a round last found nothing to transfer. While it still matches, the values are settled.
   */
  #settledMark: string | undefined;
  #lackingCount = 0;
  #progressAtMs: number;

  constructor(deps: ValueTransfersDeps, peerId: PeerId) {
    this.#deps = deps;
    this.#peerId = peerId;
    this.#progressAtMs = deps.clock.nowMs();
    this.alarm = new Alarm(deps.clock);
  }

  /**
   * Whether nothing is left to transfer. Another author's value that the peer lacks too does not count, because that
   * author may be offline for weeks.
   */
  get isSettled(): boolean {
    return this.#settledMark === this.#mark();
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        this.problem = await this.#round(signal);
      } catch (error) {
        this.#settledMark = undefined;
        this.problem = this.#errorToReport(asAspenError(error));
      }
      this.#deps.onChange();
      // With a full disk this pause cannot be interrupted, because each change of the replica would otherwise trigger
      // another attempt.
      if (this.problem?.code === "disk_full") await sleep(this.#deps.clock, limits.syncFullPauseMs, signal);
      // The peer is polled, because it does not announce new content. The longer nothing has happened, the less often
      // it is asked.
      await this.alarm.pause(Math.min(limits.syncPauseMs + this.#quietMs() / 4, limits.syncCheckMs));
    }
  }

  async #round(signal: AbortSignal): Promise<AspenError | undefined> {
    const { document, values } = this.#deps;
    const mark = this.#mark();
    this.#updateOffered();
    const missing = await values.findMissing();
    const sizes = await values.ask(this.#peerId, [...missing, ...this.#offered.values()]);
    for (const { position, hash } of this.#offered.values()) if (sizes.has(hash)) this.#offered.delete(position);
    this.#noteLacking(missing.length + this.#offered.size);
    // A value is fetched only if the peer's size matches the entry's, because a false size could make this replica
    // fetch more than expected.
    const available = missing.filter(({ hash, byteLength }) => sizes.get(hash) === byteLength);
    const lost = missing.find(({ key, hash }) => !sizes.has(hash) && document.find(key)?.author === document.author);
    const [offered] = this.#offered.values();
    this.#settledMark = available.length === 0 && (lost ?? offered) === undefined ? mark : undefined;
    const failure = await this.#fetch(available, signal);
    if (failure !== undefined) return this.#errorToReport(failure);
    if (this.#quietMs() < limits.syncNoProgressMs) return undefined;
    return (lost && lostError(lost)) ?? (offered && notFetchedError(offered));
  }

  /** Fetches the values in batches. @returns the first failure, if there is one */
  async #fetch(available: readonly LargeValue[], signal: AbortSignal): Promise<AspenError | undefined> {
    const { values, clock, onChange } = this.#deps;
    let first: AspenError | undefined;
    for (const batch of batchesOf(available)) {
      onChange();
      const errors = (await values.fetch(this.#peerId, batch, signal)).map(asAspenError);
      if (errors.length < batch.length) this.#progressAtMs = clock.nowMs();
      // A full disk ends the fetching, because the remaining batches would fail in the same way.
      const full = errors.find(({ code }) => code === "disk_full");
      if (full !== undefined || signal.aborted) return full;
      first ??= errors[0];
    }
    return first;
  }

  #updateOffered(): void {
    const { set, durablePosition } = this.#deps.document.replica;
    if (this.#position === undefined) {
      for (const value of set.largeValues()) this.#offered.set(value.position, value);
    } else {
      for (const { position, signed } of set.entriesAfter(this.#position)) {
        const { key, content } = signed.entry;
        if (content.kind === "blob") this.#offered.set(position, { ...content, key, position });
      }
    }
    this.#position = durablePosition;
    for (const { key, position } of this.#offered.values()) {
      // An entry that is not durable yet is dropped, because it may be rolled back. If it stays, the next round finds
      // it again.
      const isCurrent = position <= durablePosition && set.deciding(key)?.position === position;
      if (!isCurrent || set.blobs.isMissing(position)) this.#offered.delete(position);
    }
  }

  #noteLacking(count: number): void {
    if (count !== this.#lackingCount) this.#progressAtMs = this.#deps.clock.nowMs();
    this.#lackingCount = count;
  }

  /**
   * Returns the error if it is to be reported. A retryable error is reported only after transfers have made no progress
   * for a while.
   */
  #errorToReport(error: AspenError): AspenError | undefined {
    const mayPass = error.retryable && error.code !== "disk_full";
    return mayPass && this.#quietMs() < limits.syncNoProgressMs ? undefined : error;
  }

  #quietMs(): number {
    const { clock, values } = this.#deps;
    return clock.nowMs() - Math.max(this.#progressAtMs, values.servedAtMs);
  }

  #mark(): string {
    const { durablePosition, set } = this.#deps.document.replica;
    return `${durablePosition} ${set.blobs.missingCount}`;
  }
}

/**
 * Groups values into batches of bounded count and size, because fetched values may be held in memory. A very large
 * value is alone.
 */
function* batchesOf(values: readonly LargeValue[]): Generator<readonly LargeValue[]> {
  let batch: LargeValue[] = [];
  let byteLength = 0;
  for (const value of values) {
    if (
      batch.length === limits.syncFetchesMax ||
      (batch.length > 0 && byteLength + value.byteLength > limits.syncFetchBytesMax)
    ) {
      yield batch;
      batch = [];
      byteLength = 0;
    }
    batch.push(value);
    byteLength += value.byteLength;
  }
  if (batch.length > 0) yield batch;
}

function lostError({ key }: LargeValue): AspenError {
  const problem = `neither this copy nor its peer has the content that was written to ${JSON.stringify(key)} with this ticket`;
  const remedy = "synchronize the copy that has it, or set or delete the key, which loses that content in every copy";
  return new AspenError("not_found", `${problem}: ${remedy}`);
}

function notFetchedError({ key }: LargeValue): AspenError {
  const remedy =
    "check that the peer has room for it; if this copy cannot read the key either, set or delete it, which loses that content in every copy";
  return new AspenError("unavailable", `the peer does not fetch the content of ${JSON.stringify(key)}: ${remedy}`);
}
