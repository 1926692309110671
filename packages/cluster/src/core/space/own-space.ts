import type { BlobStore } from "@aspenjs/blobs";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import { AspenError, type Clock, type Logger } from "@aspenjs/runtime";
import { sleep } from "@aspenjs/runtime/internal";
import {
  budgetOf,
  isDiskLow,
  isLow,
  keyBytesOf,
  spaceOf,
  type Budget,
  type DiskUsage,
  type SpaceSettings,
  type StateUsage,
} from "./space-budget.ts";
import type { LedgerMark, SpaceLedger } from "./space-ledger.ts";
import type { SpaceReport } from "./space-report.ts";

export interface OwnSpaceDeps {
  readonly measureDisk: () => Promise<DiskUsage>;
  readonly stateMachine: Pick<KeyValueStateMachine, "appliedState" | "flush" | "space" | "reclaimSpace">;
  readonly blobStore?: Pick<BlobStore, "list"> | undefined;
  readonly config: SpaceSettings;
  readonly ledger: SpaceLedger;
  readonly measureDocuments: () => Promise<{ readonly fileBytes: number; readonly usedBytes: number } | undefined>;
  readonly compactLog: (retainedBytes: number) => Promise<void>;
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface OwnReading extends SpaceReport {
  readonly budget: Budget;
  readonly disk: DiskUsage;
  readonly mark: LedgerMark;
  /**
   * Whether nothing was applied since the log and the write-ahead log were last shrunk, so that waiting would free no
   * more space.
   */
  readonly isReclaimed: boolean;
}

/**
 * A node counts as settled if it has written at most this much since it last reclaimed space. It is not zero, because
 * keep-alives and sessions never stop.
 */
const SETTLED_BYTES_MAX = 65_536;
/**
 * How long to wait after compacting the log before measuring again, because the log removes its files a moment later.
 */
const PURGE_MS = 50;
const BLOBS_PER_PAGE = 1_000;
/**
 * The pause between two counts of the blobs is this many times as long as a count, so that counting takes at most a
 * twentieth of the time.
 */
const COUNT_PAUSE_FACTOR = 20;
const NO_STATE: StateUsage = { usedBytes: 0, reusableBytes: 0, pendingBytes: 0 };

/** Measures the disk of this node, and shrinks the log and the WAL when room is short. */
export class OwnSpace {
  /** The latest measurement, or `undefined` while the disk cannot be measured. */
  reading: OwnReading | undefined;
  readonly #deps: OwnSpaceDeps;
  #measuring: Promise<void> | undefined;
  #reclaiming: Promise<void> | undefined;
  #reclaimed: { readonly index: number; readonly mark: LedgerMark; readonly isLogPurged: boolean } | undefined;
  #blobs = { bytes: 0, fileBytes: 0, countAgainAtMs: -Infinity };
  #hasWarned = false;
  #isStopped = false;

  constructor(deps: OwnSpaceDeps) {
    this.#deps = deps;
  }

  /** Measures the disk. If room is short, it also starts reclaiming space, without waiting for that. */
  async refresh(): Promise<void> {
    await this.#measure();
    const { reading } = this;
    if (this.#isStopped || reading === undefined || !isLow(reading.budget)) return;
    // A reader may have kept the last attempt from emptying the WAL. At its floor, a follower takes no entry that would
    // cause another attempt.
    const isWalEmpty = reading.disk.walBytes <= SETTLED_BYTES_MAX;
    if (isWalEmpty && reading.appliedIndex === this.#reclaimed?.index && this.#isSettled(reading.budget)) return;
    this.#reclaiming ??= this.#reclaim(reading.budget).finally(() => (this.#reclaiming = undefined));
  }

  /** Like `refresh`, but uses no measurement and no count of the blobs that began before the call. */
  async recount(): Promise<void> {
    await this.#measuring;
    this.#blobs.countAgainAtMs = -Infinity;
    await this.refresh();
  }

  /** Returns the size of the data as a quota counts it, or `undefined` while the state is being replaced. */
  async dataBytes(): Promise<number | undefined> {
    const { stateMachine, measureDocuments } = this.#deps;
    const state = stateMachine.space;
    if (state === undefined) return undefined;
    return Math.round(keyBytesOf(state) + (await this.#blobBytes()) + ((await measureDocuments())?.usedBytes ?? 0));
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#reclaiming;
    await this.#measuring;
  }

  #measure(): Promise<void> {
    if (this.#isStopped) return Promise.resolve();
    this.#measuring ??= this.#read().finally(() => (this.#measuring = undefined));
    return this.#measuring;
  }

  async #read(): Promise<void> {
    const { stateMachine, ledger, config, logger, measureDisk } = this.#deps;
    const reclaimed = this.#reclaimed;
    try {
      const blobBytes = config.quotaBytes === undefined ? 0 : await this.#blobBytes();
      // Read the state's size before the disk's, so that a flush in between is counted twice rather than not at all.
      const appliedIndex = stateMachine.appliedState.lastApplied.index;
      const state = stateMachine.space ?? NO_STATE;
      const begun = ledger.mark();
      const documents = await this.#deps.measureDocuments();
      const measured = await measureDisk();
      const disk = { ...measured, documentBytes: Math.max(measured.documentBytes, documents?.fileBytes ?? 0) };
      const budget = budgetOf({ disk, state, blobBytes, documentUsedBytes: documents?.usedBytes }, config);
      const previous = this.reading?.space;
      const isSettled = reclaimed === this.#reclaimed && this.#isSettled(budget);
      const space = spaceOf(budget, previous, isSettled);
      const mark = ledger.withoutUnapplied(begun, appliedIndex);
      const isReclaimed = isSettled && appliedIndex === reclaimed?.index;
      this.reading = { space, budget, disk, appliedIndex, mark, isReclaimed };
      this.#hasWarned = false;
      if ((space.status === "full") === (previous?.status === "full")) return;
      const fields = {
        limit: space.limit,
        roomBytes: space.roomBytes,
        reserveBytes: space.reserveBytes,
        ...space.quota,
      };
      if (space.status === "full") logger.log("warn", "this node is full: writes that add data are refused", fields);
      else logger.log("info", "this node has room again", fields);
    } catch (error) {
      // A failed measurement only disables the limits: not every system reports its free space, and the stores report a
      // failing disk themselves.
      if (!this.#hasWarned) logger.log("warn", "disk space cannot be measured, and is not limited", { error });
      this.#hasWarned = true;
      this.reading = undefined;
    }
  }

  #isSettled(budget: Budget): boolean {
    const reclaimed = this.#reclaimed;
    if (reclaimed === undefined || (isDiskLow(budget) && !reclaimed.isLogPurged)) return false;
    return this.#deps.ledger.bytesSince(reclaimed.mark) <= SETTLED_BYTES_MAX;
  }

  async #reclaim(budget: Budget): Promise<void> {
    const { stateMachine, ledger, compactLog, clock, logger } = this.#deps;
    const { index } = stateMachine.appliedState.lastApplied;
    const mark = ledger.withoutUnapplied(ledger.mark(), index);
    const isLogPurged = isDiskLow(budget);
    try {
      if (isLogPurged) await compactLog(budget.baseBytes / 8);
      // The outcome is ignored, because Raft reports a fault of the state machine, and stops the node.
      await (stateMachine.reclaimSpace?.() ?? stateMachine.flush());
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      return logger.log("debug", "reclaiming space will be retried", { reason: error.message });
    }
    await sleep(clock, PURGE_MS);
    this.#reclaimed = { index, mark, isLogPurged };
    await this.#measuring;
    await this.#measure();
  }

  /** Returns the bytes of all blobs. Content that arrived since the last count is estimated. */
  async #blobBytes(): Promise<number> {
    const { blobStore, clock, ledger } = this.#deps;
    if (blobStore === undefined) return 0;
    const startMs = clock.nowMs();
    if (startMs >= this.#blobs.countAgainAtMs) {
      const { fileBytes } = ledger;
      const estimate = this.#blobs.bytes + fileBytes - this.#blobs.fileBytes;
      // If the catalog of blobs is damaged, use the estimate, so that the limits stay in force. The background
      // verification reports the damage.
      const bytes = await this.#countBlobs(blobStore).catch((error: unknown) => {
        if (error instanceof AspenError) return estimate;
        throw error;
      });
      this.#blobs = { bytes, fileBytes, countAgainAtMs: startMs + (clock.nowMs() - startMs) * COUNT_PAUSE_FACTOR };
    }
    return this.#blobs.bytes + ledger.fileBytes - this.#blobs.fileBytes;
  }

  async #countBlobs(blobStore: Pick<BlobStore, "list">): Promise<number> {
    let bytes = this.#deps.ledger.stagedBytes;
    for (let page = blobStore.list({ limit: BLOBS_PER_PAGE }); ;) {
      for (const { byteLength, isComplete } of page) if (isComplete) bytes += byteLength;
      const after = page[BLOBS_PER_PAGE - 1]?.hash;
      if (after === undefined) return bytes;
      await new Promise<void>((resolve) => this.#deps.clock.defer(resolve));
      page = blobStore.list({ limit: BLOBS_PER_PAGE, after });
    }
  }
}
