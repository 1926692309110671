/**
 * Removes the blobs that nothing needs: soon after the start, once in each period, and when space is short.
 *
 * The grace of a replaced value and the protection of a blob that waits for its write are kept in memory, so a node
 * that has just started does not know them. It cannot simply wait, because a script may never run for a whole period.
 * So a collection in the first period records on the disk which blobs are unused, and a later run removes them.
 *
 * Invariants
 * KX1  Garbage is collected only when this node knows all references, as of a moment at which it had applied everything
 *      that was acknowledged. Blobs of writes that were admitted later are protected by `BlobsUnderWay`.
 * KX3  In its first period, a node removes by itself only blobs that have been recorded as unused for the whole grace.
 *      The exception is a node without other members that lacks space.
 */
import type { BlobStore } from "@aspenjs/blobs";
import type { BlobCollection } from "@aspenjs/kv";
import type { NodeId } from "@aspenjs/ports";
import { DOCUMENT_CATALOG_KEY } from "@aspenjs/protocol/internal";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { throwIfAborted, unlessAborted, waitAtMost } from "@aspenjs/runtime/internal";
import type { PeerDirectory } from "../../core/network/peer-directory.ts";
import type { ConsensusGateway } from "../../core/replication/consensus-gateway.ts";
import type { SpaceGuard } from "../../core/space/space-guard.ts";
import { limits } from "../../limits.ts";
import type { BackgroundFaults } from "../../tasks/background-faults.ts";
import type { BlobsUnderWay } from "./blobs-under-way.ts";
import type { ReferencedBlobs } from "./referenced-blobs.ts";

export interface BlobCollectorDeps {
  readonly store: BlobStore;
  readonly state: Pick<ConsensusGateway, "freshen" | "machine">;
  readonly space?: Pick<SpaceGuard, "describe" | "recount">;
  readonly directory: Pick<PeerDirectory, "members">;
  readonly leader: () => NodeId | undefined;
  readonly references: ReferencedBlobs;
  readonly underWay: BlobsUnderWay;
  readonly clock: Clock;
  readonly faults: BackgroundFaults;
  /** Resolves when the blobs of all documents are protected from garbage collection. @throws AspenError */
  readonly protectDocuments: () => Promise<void>;
  readonly graceMs: number;
}

export type CollectedBlobs = Omit<BlobCollection, "nodeId">;

const TASK = "the garbage collection of large values";
/**
 * With this many blobs, collecting garbage would slow the node's start. The collector then waits for the first
 * upload or the first periodic check.
 */
const MANY_BLOBS = 256;
const FINISH_MS_MAX = 10_000;
/**
 * After collecting for lack of space, the collector pauses for this many times the duration of that collection, so
 * that a node that stays full does not collect all the time.
 */
const PAUSE_FACTOR = 20;

export class BlobCollector {
  readonly #deps: BlobCollectorDeps;
  readonly #periodMs: number;
  readonly #firstPeriodEndMs: number;
  readonly #stopping = new AbortController();
  /** The event that starts the first collection ahead of the periodic check: a known leader, or an upload. */
  #awaited: "leader" | "upload" | undefined;
  #hasCollected = false;
  #dueMs: number;
  #pausedUntilMs = -Infinity;
  #running: Promise<void> | undefined;
  #makingRoom: Promise<void> | undefined;

  constructor(deps: BlobCollectorDeps) {
    this.#deps = deps;
    this.#periodMs = Math.min(limits.blobCollectMs, Math.max(limits.blobKeepMs, deps.graceMs));
    this.#firstPeriodEndMs = deps.clock.nowMs() + this.#periodMs;
    this.#dueMs = this.#firstPeriodEndMs;
  }

  start(): void {
    const { store, faults } = this.#deps;
    try {
      this.#awaited = store.list({ limit: MANY_BLOBS }).length < MANY_BLOBS ? "leader" : "upload";
    } catch (error) {
      faults.note(TASK, error);
    }
    this.noteApplied();
  }

  /** A run that has stored large values finishes its first collection, or the disk could grow with every such run. */
  async stop(): Promise<void> {
    const { underWay, clock } = this.#deps;
    this.#awaited = undefined;
    if (this.#running && !this.#hasCollected && !underWay.isEmpty) {
      await waitAtMost(clock, FINISH_MS_MAX, this.#running);
    }
    this.#stopping.abort(new AspenError("shutting_down", "the node stops"));
    await this.#running;
  }

  noteApplied(): void {
    if (this.#awaited === undefined || this.#deps.leader() === undefined) return;
    if (this.#awaited === "leader" || !this.#deps.underWay.isEmpty) void this.#run(false);
  }

  /** Starts a collection if one is due. */
  noteRound(): void {
    const { clock, space } = this.#deps;
    const nowMs = clock.nowMs();
    if (this.#running !== undefined) return;
    if (nowMs >= this.#dueMs) {
      this.#dueMs = nowMs + this.#periodMs;
      void this.#run(false);
    } else if (space?.describe()?.status === "full") void this.makeRoom();
    else if (!this.#hasCollected && nowMs < this.#firstPeriodEndMs) void this.#run(false);
  }

  /** Collects because space is short, unless it has just done so. */
  makeRoom(): Promise<void> {
    const { clock, directory } = this.#deps;
    const collect = async (): Promise<void> => {
      await this.#running;
      const startMs = clock.nowMs();
      if (startMs < this.#pausedUntilMs) return;
      await this.#run(directory.members.length === 1);
      this.#pausedUntilMs = clock.nowMs() + PAUSE_FACTOR * (clock.nowMs() - startMs);
    };
    return (this.#makingRoom ??= collect().finally(() => (this.#makingRoom = undefined)));
  }

  /**
   * Removes the blobs that nothing references any more.
   * @throws AspenError `unavailable` if this node does not know the current state
   */
  async collect(isDryRun: boolean): Promise<CollectedBlobs> {
    await this.#protectNeeded();
    return await this.#deps.store.collectGarbage({ isDryRun });
  }

  #run(isUrgent: boolean): Promise<void> {
    this.#awaited = undefined;
    if (this.#stopping.signal.aborted) return Promise.resolve();
    this.#running ??= this.#deps.faults
      .run(TASK, () => this.#collectUnasked(isUrgent))
      .then((isDone) => {
        this.#hasCollected ||= isDone;
        this.#running = undefined;
      });
    return this.#running;
  }

  async #collectUnasked(isUrgent: boolean): Promise<void> {
    const { store, state, space, references, clock } = this.#deps;
    const isEmpty = store.list({ limit: 1 }).length === 0;
    if (isEmpty && (this.#hasCollected || !(await hasLeftFiles(store)))) return;
    await unlessAborted(this.#protectNeeded(), this.#stopping.signal);
    // The catalog is empty although keys or documents may use blobs, so it may have been lost. The blob files must
    // stay, because the catalog can be rebuilt only from them.
    if (isEmpty && (references.blobs.length > 0 || state.machine.get(DOCUMENT_CATALOG_KEY) !== undefined)) return;
    const isCautious = !isUrgent && clock.nowMs() < this.#firstPeriodEndMs;
    const { removedBlobs } = await (isCautious ? store.collectLongUnused() : store.collectGarbage());
    if (removedBlobs > 0) await space?.recount();
  }

  /** Protects every blob that keys, documents and pending writes need, and releases the others (KX1). */
  async #protectNeeded(): Promise<void> {
    const { state, references, underWay, protectDocuments } = this.#deps;
    await state.freshen("linearizable");
    throwIfAborted(this.#stopping.signal);
    if (!references.isScanned) await references.scan();
    await references.refresh();
    await protectDocuments();
    if (!references.isScanned) throw new AspenError("unavailable", "the state was replaced");
    underWay.releaseExpired();
  }
}

/** Whether an earlier process has left files in the store, as one does that is killed during an upload. */
async function hasLeftFiles({ files }: BlobStore): Promise<boolean> {
  let isFound = false;
  // Every file is declared as known, so this removes nothing.
  await files.removeOrphans(() => (isFound = true));
  return isFound;
}
