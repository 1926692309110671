/**
 * Keeps the blobs of this node as the applied state needs them: fetches what is missing, and has the rest collected.
 *
 * Invariant
 * KX2  A failure leaves the blobs as they are, and the work is tried again.
 */
import type { BlobStore } from "@aspenjs/blobs";
import type { BlobRepairs } from "@aspenjs/kv";
import type { ValueBlob } from "@aspenjs/ports";
import { AspenError, type Clock, type Logger } from "@aspenjs/runtime";
import { throwIfAborted } from "@aspenjs/runtime/internal";
import { limits } from "../../limits.ts";
import type { ContentRequest } from "../../membership/changes/content-ports.ts";
import type { BackgroundFaults } from "../../tasks/background-faults.ts";
import { fetchEach } from "../../tasks/fetch-each.ts";
import { RepeatingTask } from "../../tasks/repeating-task.ts";
import type { BlobCollector } from "./blob-collector.ts";
import type { BlobReplicas } from "./blob-replicas.ts";
import type { BlobsUnderWay } from "./blobs-under-way.ts";
import { awayMembersOf, isLostError, type LostValues } from "./lost-values.ts";
import type { ReferencedBlobs } from "./referenced-blobs.ts";

export interface BlobKeeperDeps {
  readonly store: BlobStore;
  readonly collector: Pick<BlobCollector, "noteRound">;
  readonly references: ReferencedBlobs;
  readonly underWay: BlobsUnderWay;
  readonly replicas: BlobReplicas;
  readonly lost: Pick<LostValues, "fetch">;
  readonly pollScheduler?: Pick<Clock, "setTimer">;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly faults: BackgroundFaults;
  readonly graceMs: number;
}

const REVIEW = "the search for missing large values";
const REPAIR = "the repair of large values";

export class BlobKeeper {
  readonly #deps: BlobKeeperDeps;
  /** The blobs that keys reference and that this node lacks in whole or in part, by hash. */
  readonly #missing = new Map<string, ValueBlob>();
  /** The hashes of blobs that were complete on this node, and were then found damaged. */
  readonly #damaged = new Set<string>();
  /** Blobs whose last fetch failed because of a storage fault. */
  readonly #unstored = new Set<string>();
  #damagedCount = 0;
  #repairedCount = 0;
  #reviewAtMs = 0;
  #homesKey = "";
  readonly #stopping = new AbortController();
  readonly #rounds = new RepeatingTask();

  constructor(deps: BlobKeeperDeps) {
    this.#deps = deps;
  }

  start(): void {
    this.#rounds.start(this.#deps.pollScheduler ?? this.#deps.clock, limits.blobKeepMs, () => this.#work());
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new AspenError("shutting_down", "the node stops"));
    await this.#rounds.stop();
  }

  /** The numbers of damaged and of repaired blobs since the node started. */
  get repairs(): BlobRepairs {
    return { damagedBlobs: this.#damagedCount, repairedBlobs: this.#repairedCount };
  }

  /** Schedules the repair of a blob in which verification has found damaged parts. Those parts now count as missing. */
  noteDamage(hash: string, damagedBytes: number): void {
    const { references, logger, replicas } = this.#deps;
    replicas.forget(hash);
    const blob = references.find(hash);
    const hasSequences = references.blobs.some(({ format }) => format === "sequence");
    // A blob that no key references will soon be garbage-collected and needs no repair, unless it may be the child of a
    // sequence.
    if (blob === undefined && references.isScanned && !hasSequences) return;
    logger.log("warn", "a large value was damaged on the disk, and is fetched again", { hash, damagedBytes });
    if (!this.#damaged.has(hash)) this.#damagedCount += 1;
    this.#damaged.add(hash);
    // Start a review of all references, which finds the blob if it is still needed.
    if (blob === undefined) this.#reviewAtMs = 0;
    else this.#missing.set(hash, blob);
  }

  /**
   * Fetches all blobs that this node must store if the cluster has these voters, except those that no running member
   * has.
   */
  async fetchAll({ voters, signal, isOnline, onLeft }: ContentRequest): Promise<void> {
    const { references, replicas, lost, clock } = this.#deps;
    if (!references.isScanned) await references.scan();
    const { blobs } = references;
    let left = blobs.length;
    await fetchEach(blobs, clock, async (blob) => {
      throwIfAborted(signal);
      left -= 1;
      const isNamed = (): boolean => references.keysOf(blob.hash).length > 0;
      if ((await replicas.isHere(blob)) || !replicas.isHome(blob.hash, voters) || !isNamed()) return;
      onLeft(left + 1);
      await lost.fetch(blob, { signal }).catch((error: unknown) => {
        if (isNamed() && !isLostError(error) && awayMembersOf(error)?.some(isOnline) !== false) throw error;
      });
    });
  }

  /**
   * Runs one round: finds missing blobs, collects garbage and repairs. A step that fails is tried again in a later
   * round (KX2), and does not stop the other steps once the references are known.
   */
  async #work(): Promise<void> {
    const { references, collector, clock, faults } = this.#deps;
    const nowMs = clock.nowMs();
    await this.#findMissing(nowMs).catch((error: unknown) => faults.note(REVIEW, error));
    if (!references.isScanned) return;
    collector.noteRound();
    await this.#repair();
  }

  async #findMissing(nowMs: number): Promise<void> {
    const { references, replicas, underWay, graceMs, faults } = this.#deps;
    if (!references.isScanned) {
      await references.scan();
      this.#reviewAtMs = nowMs;
    }
    // All blobs are checked again when the members change, because the others must take over the blobs of a lost
    // member.
    const isReview = nowMs >= this.#reviewAtMs || replicas.homesKey !== this.#homesKey;
    if (isReview) {
      this.#reviewAtMs = nowMs + limits.blobReviewMs;
      this.#homesKey = replicas.homesKey;
    }
    const named = references.takeNew();
    for (const { hash } of named) underWay.noteNamed(hash, graceMs);
    for (const blob of isReview ? references.blobs : named) {
      if (replicas.isHome(blob.hash) && !(await replicas.isHere(blob))) this.#missing.set(blob.hash, blob);
    }
    if (isReview) faults.clear(REVIEW);
  }

  /**
   * Fetches the missing blobs. It stops early when most fetches fail, or when it is time to collect garbage and look at
   * new references again.
   */
  async #repair(): Promise<void> {
    const { references, lost, clock, logger, faults } = this.#deps;
    const endMs = clock.nowMs() + limits.blobCollectMs;
    let failuresLeft: number = limits.blobRepairsMax;
    await fetchEach([...this.#missing.values()], clock, async (blob) => {
      if (failuresLeft <= 0 || clock.nowMs() > endMs || this.#stopping.signal.aborted) return;
      this.#missing.delete(blob.hash);
      this.#unstored.delete(blob.hash);
      if (references.find(blob.hash) === undefined) return;
      try {
        await lost.fetch(blob, { signal: this.#stopping.signal });
        failuresLeft += 1;
        this.#noteRepaired();
      } catch (error) {
        failuresLeft -= 1;
        // The health check reports lost values separately, with their keys.
        if (isLostError(error)) logger.log("debug", "fetching a lost blob will be retried", { hash: blob.hash });
        else if (faults.note(REPAIR, error)) this.#unstored.add(blob.hash);
        if (!this.#stopping.signal.aborted) this.#missing.set(blob.hash, blob);
      }
    });
    if (this.#unstored.size === 0) faults.clear(REPAIR);
  }

  #noteRepaired(): void {
    for (const hash of this.#damaged) {
      if (this.#deps.store.status(hash).kind !== "complete") continue;
      this.#damaged.delete(hash);
      this.#repairedCount += 1;
      const fields = { hash, mendedSinceStart: this.#repairedCount };
      this.#deps.logger.log("info", "a damaged large value is whole again", fields);
    }
  }
}
