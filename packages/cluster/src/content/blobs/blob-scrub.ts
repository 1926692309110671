/**
 * Looks for damage in the blobs of this node, and has it repaired.
 *
 * Invariants
 * KJ1  Every complete blob is compared with its hash once in `blobScrubMs`, and at once when a member has received
 *      wrong content of it. On a large store, the speed limit makes a pass longer.
 * KJ2  Damaged groups count as missing from then on, so that no client and no member gets them.
 * KJ3  A pass that a client has asked for begins at once with the first blob, in place of one that is under way.
 */
import type { BlobStore, ListedBlob, VerifyOptions } from "@aspenjs/blobs";
import type { BlobVerification } from "@aspenjs/kv";
import { AspenError, type Clock, type Logger } from "@aspenjs/runtime";
import { limits } from "../../limits.ts";
import { asAspenError, type BackgroundFaults } from "../../tasks/background-faults.ts";

export interface BlobScrubDeps {
  readonly store: Pick<BlobStore, "list" | "status" | "verify">;
  readonly pollScheduler?: Pick<Clock, "setTimer">;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly faults: BackgroundFaults;
  /** Called when verification has found damaged parts in a blob, which count as missing from then on. */
  readonly onDamaged: (hash: string, damagedBytes: number) => void;
}

const SECOND_MS = 1_000;
/** The limits on bytes per second are enforced in time slices of this length. */
const PACE_MS = 100;
const PAGE_BLOBS = 100;
const TASK = "the verification of large values";
/** The delay before the next verification pass, if the last one could not list the blobs. */
const RETRY_MS = 600_000;

export class BlobScrub {
  readonly #deps: BlobScrubDeps;
  /** The hashes of blobs for which a member has received wrong content from this node. They are verified next. */
  readonly #doubtful = new Set<string>();
  readonly #stopping = new AbortController();
  #running: Promise<void> = Promise.resolve();
  #wake: () => void = () => {};
  /** Bytes that may be read before the next pause. */
  #allowedBytes = 0;
  /** The progress of the latest verification pass that a client has asked for. */
  #requested: { -readonly [Field in keyof BlobVerification]: BlobVerification[Field] } = newVerification(false);
  /** The error that ended the verification pass that a client asked for, if it ended early. */
  #requestedFailure: AspenError | undefined;
  #unreadableCount = 0;

  constructor(deps: BlobScrubDeps) {
    this.#deps = deps;
  }

  start(): void {
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new AspenError("shutting_down", "the node stops"));
    this.#wake();
    await this.#running;
  }

  doubt(hash: string): void {
    if (this.#doubtful.size < limits.blobDoubtsMax) this.#doubtful.add(hash);
  }

  /**
   * The progress of the pass that a client has asked for.
   * @throws AspenError if the pass could not list the blobs, so that it does not look complete
   */
  get verification(): BlobVerification {
    if (this.#requestedFailure !== undefined) throw this.#requestedFailure;
    return { ...this.#requested };
  }

  /**
   * Starts verifying all blobs at once, in place of the background pass (KJ3). It does nothing if a requested pass is
   * running already.
   */
  verifyNow(): void {
    if (this.#requested.isRunning) return;
    this.#requested = newVerification(true);
    this.#requestedFailure = undefined;
    this.#wake();
  }

  /**
   * Compares some bytes of a blob with its hash.
   * @returns the number of damaged bytes
   * @throws AspenError if the store cannot be read
   */
  async verify(hash: string, options: Omit<VerifyOptions, "signal">): Promise<number> {
    const { store, onDamaged } = this.#deps;
    if (store.status(hash).kind !== "complete") return 0;
    const damagedBytes = await store.verify(hash, { ...options, signal: this.#stopping.signal });
    if (damagedBytes > 0) onDamaged(hash, damagedBytes);
    return damagedBytes;
  }

  async #run(): Promise<void> {
    const { clock } = this.#deps;
    for (let passAtMs = clock.nowMs(); !this.#stopping.signal.aborted;) {
      const startMs = clock.nowMs();
      if (this.#requested.isRunning || startMs >= passAtMs) {
        passAtMs = (await this.#pass()) ? startMs + limits.blobScrubMs : clock.nowMs() + RETRY_MS;
      }
      await this.#verifyDoubtful();
      await this.#pause(SECOND_MS, this.#deps.pollScheduler);
    }
  }

  /** Verifies all blobs once. @returns whether the blobs could be listed */
  async #pass(): Promise<boolean> {
    const { faults } = this.#deps;
    const { isRunning: isRequested } = this.#requested;
    this.#unreadableCount = 0;
    try {
      await (isRequested ? this.#verifyRequested() : this.#verifyAll());
    } catch (error) {
      faults.note(TASK, error);
      if (isRequested) {
        this.#requested.isRunning = false;
        this.#requestedFailure = asAspenError(error);
      }
      return false;
    }
    const isInterrupted = this.#requested.isRunning || this.#stopping.signal.aborted;
    if (this.#unreadableCount === 0 && !isInterrupted) faults.clear(TASK);
    return true;
  }

  async #verifyAll(): Promise<void> {
    for await (const { hash } of this.#blobs()) {
      if (this.#requested.isRunning) return;
      await this.#tryVerify(hash);
      await this.#verifyDoubtful();
    }
  }

  async #verifyRequested(): Promise<void> {
    const progress = this.#requested;
    for await (const { byteLength } of this.#blobs()) progress.totalBytes += byteLength;
    for await (const { hash, byteLength } of this.#blobs()) {
      const doneBytes = progress.verifiedBytes + byteLength;
      const damagedBytes = await this.#tryVerify(hash, (verifiedBytes) => {
        progress.verifiedBytes = Math.min(doneBytes, progress.verifiedBytes + verifiedBytes);
      });
      progress.verifiedBytes = doneBytes;
      if (damagedBytes !== 0) progress.damagedBlobs += 1;
      await this.#verifyDoubtful();
    }
    // The total is corrected, because blobs may have been added or removed during the pass.
    progress.totalBytes = progress.verifiedBytes;
    progress.isRunning = false;
  }

  /** Yields all complete blobs, and ends early if the node stops. */
  async *#blobs(): AsyncGenerator<ListedBlob, void> {
    const { store } = this.#deps;
    for (let page = store.list({ limit: PAGE_BLOBS }); page.length > 0;) {
      for (const blob of page) {
        if (this.#stopping.signal.aborted) return;
        if (blob.isComplete) yield blob;
      }
      // Yield to the event loop between pages, because each page is a synchronous database query and there may be many.
      await this.#pause(0);
      page = store.list({ limit: PAGE_BLOBS, after: page.at(-1)?.hash ?? "" });
    }
  }

  async #verifyDoubtful(): Promise<void> {
    for (const hash of this.#doubtful) {
      await this.#tryVerify(hash);
      this.#doubtful.delete(hash);
    }
  }

  /**
   * Verifies one blob within the speed limit.
   * @returns the number of damaged bytes, or `undefined` if the disk fails
   */
  async #tryVerify(hash: string, onVerified: (byteLength: number) => void = () => {}): Promise<number | undefined> {
    try {
      return await this.verify(hash, {
        onVerified: (byteLength) => {
          onVerified(byteLength);
          return this.#slowDown(byteLength);
        },
      });
    } catch (error) {
      const { message: reason } = asAspenError(error);
      if (this.#stopping.signal.aborted) return 0;
      this.#deps.logger.log("warn", "a stored value cannot be verified", { hash, reason });
      if (!this.#deps.faults.note(TASK, error)) return 0;
      this.#unreadableCount += 1;
      return undefined;
    }
  }

  async #slowDown(byteLength: number): Promise<void> {
    this.#allowedBytes -= byteLength;
    if (this.#allowedBytes > 0) return;
    await this.#pause(PACE_MS);
    const { blobScrubBytesPerSecond, blobVerifyBytesPerSecond } = limits;
    const bytesPerSecond = this.#requested.isRunning ? blobVerifyBytesPerSecond : blobScrubBytesPerSecond;
    this.#allowedBytes = (bytesPerSecond * PACE_MS) / SECOND_MS;
  }

  #pause(delayMs: number, timers: Pick<Clock, "setTimer"> = this.#deps.clock): Promise<void> {
    return new Promise((resolve) => {
      if (this.#stopping.signal.aborted) return resolve();
      const cancelTimer = timers.setTimer(delayMs, resolve);
      this.#wake = () => {
        cancelTimer();
        resolve();
      };
    });
  }
}

function newVerification(isRunning: boolean): BlobVerification {
  return { isRunning, verifiedBytes: 0, totalBytes: 0, damagedBlobs: 0 };
}
