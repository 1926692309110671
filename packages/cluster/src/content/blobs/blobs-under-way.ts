import type { BlobHold, BlobStore } from "@aspenjs/blobs";
import type { ValueBlob } from "@aspenjs/ports";
import type { Clock } from "@aspenjs/runtime";

interface BlobUnderWay {
  readonly hold: BlobHold;
  /** The ids of the tickets of the clients that have uploaded this blob. */
  readonly ticketIds: Set<string>;
  untilMs: number;
}

/**
 * Protects blobs from garbage collection between their upload and the write that references them. Each is protected for
 * `keepMs`, which is far longer than a write takes once the leader has found enough replicas.
 */
export class BlobsUnderWay {
  readonly #store: BlobStore;
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #keepMs: number;
  readonly #blobs = new Map<string, BlobUnderWay>();

  constructor(store: BlobStore, clock: Pick<Clock, "nowMs">, keepMs: number) {
    this.#store = store;
    this.#clock = clock;
    this.#keepMs = keepMs;
  }

  /**
   * Protects a blob for `keepMs` from now. Call it before the content is fetched or added, and again when a write needs
   * it.
   */
  keep({ hash, format }: ValueBlob, ticketId: string | undefined): void {
    let blob = this.#blobs.get(hash);
    if (blob === undefined) {
      blob = { hold: this.#store.hold(), ticketIds: new Set(), untilMs: 0 };
      this.#blobs.set(hash, blob);
      blob.hold.protect({ hash, format: format ?? "raw" });
    } else if (format === "sequence") blob.hold.protect({ hash, format });
    blob.untilMs = this.#clock.nowMs() + this.#keepMs;
    if (ticketId !== undefined) blob.ticketIds.add(ticketId);
  }

  /**
   * Shortens the protection of a blob that a key now references. It does not end at once, because another write of the
   * same content may still be running.
   */
  noteNamed(hash: string, graceMs: number): void {
    const blob = this.#blobs.get(hash);
    if (blob !== undefined) blob.untilMs = Math.min(blob.untilMs, this.#clock.nowMs() + graceMs);
  }

  get isEmpty(): boolean {
    return this.#blobs.size === 0;
  }

  isAddedBy(hash: string, ticketId: string): boolean {
    return this.#blobs.get(hash)?.ticketIds.has(ticketId) === true;
  }

  release(hash: string): void {
    this.#blobs.get(hash)?.hold.release();
    this.#blobs.delete(hash);
  }

  releaseExpired(): void {
    for (const [hash, { untilMs }] of this.#blobs) if (untilMs <= this.#clock.nowMs()) this.release(hash);
  }
}
