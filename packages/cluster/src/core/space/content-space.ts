import type { BlobStore } from "@aspenjs/blobs";
import { GROUP_BYTES } from "@aspenjs/blobs/internal";
import type { NodeId, ValueBlob } from "@aspenjs/ports";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { sleep, waitAtMost } from "@aspenjs/runtime/internal";
import type { OwnReading } from "./own-space.ts";
import { costOfFile, marginOf, sumOf, type Cost } from "./space-budget.ts";
import type { SpaceLedger } from "./space-ledger.ts";
import { spaceRefusal } from "./space-refusal.ts";

export interface ContentSpaceDeps {
  readonly nodeId: NodeId;
  readonly ledger: SpaceLedger;
  readonly clock: Clock;
  readonly blobStore?: Pick<BlobStore, "status"> | undefined;
  readonly reading: () => OwnReading | undefined;
  /** Returns the error if new data does not fit this node, or does not fit another member when `elsewhere` is given. */
  readonly refusalOf: (here: Cost, elsewhere: Cost | undefined) => AspenError | undefined;
  readonly refresh: () => Promise<void>;
  readonly onCharged: () => void;
}

/** Disk space that is reserved for one transfer. Dispose of it when the transfer has ended. */
export interface SpaceClaim extends Disposable {
  /**
   * Reports the total bytes of the transfer so far, and claims more space if needed.
   * @throws AspenError `resource_exhausted`
   */
  advance(totalBytes: number): Promise<void>;
}

/**
 * Content that does not fit yet is retried at this interval, up to `RETRIES_MAX` times, while the node shrinks its log
 * and write-ahead log (WAL).
 */
const RETRY_MS = 100;
const RETRIES_MAX = 50;
/**
 * A byte of a document takes about this many bytes on disk, because it lands in a write-ahead log, in the database file
 * and in indexes.
 */
const DOCUMENT_AMPLIFICATION = 3;

/**
 * Decides whether the disk has room for data that bypasses the log: large values, documents and temporary copies. New
 * data must fit the reserve and the quota. A replica of data that the cluster has already accepted ignores the quota,
 * and may take a quarter of the base reserve.
 */
export class ContentSpace {
  readonly #deps: ContentSpaceDeps;
  #makeRoom: (() => Promise<void>) | undefined;

  constructor(deps: ContentSpaceDeps) {
    this.#deps = deps;
  }

  /** Sets the function that frees space before content is rejected for good. */
  onLack(makeRoom: () => Promise<void>): void {
    this.#makeRoom = makeRoom;
  }

  /**
   * Checks, before an upload begins, that a value of this size fits all members.
   * @throws AspenError `resource_exhausted`
   */
  assertRoomForValue(byteLength: number): Promise<void> {
    return this.#whenFitting(() => this.#deps.refusalOf(this.#valueCost(byteLength), this.#valueCost(byteLength)));
  }

  /**
   * Claims space as an upload arrives, because its size may be unknown. The other members need room for all of it,
   * which they get at the end.
   */
  claimUpload(): SpaceClaim {
    return this.#claim(0, 0, (added, total) => this.#deps.refusalOf(this.#valueCost(added), this.#valueCost(total)));
  }

  /** Claims space for a replica of a large value that another member has. @throws AspenError `resource_exhausted` */
  claimReplica({ hash, byteLength }: ValueBlob): Promise<SpaceClaim> {
    return this.#claimMissing(hash, byteLength, (bytes) => this.#refusalOfReplica(bytes));
  }

  /**
   * Claims space for a large value of a document. Only this node is checked, because each member fetches such values
   * for itself.
   * @throws AspenError `resource_exhausted`
   */
  claimDocumentValue({ hash, byteLength }: ValueBlob): Promise<SpaceClaim> {
    return this.#claimMissing(hash, byteLength, (bytes) => this.#deps.refusalOf(this.#valueCost(bytes), undefined));
  }

  /**
   * Charges the space for entries of a document, or rejects them.
   * @param mayUseReserve set for entries that a member has accepted already
   * @throws AspenError `resource_exhausted`
   */
  admitDocumentEntries(byteLength: number, mayUseReserve: boolean): void {
    const cost = { diskBytes: byteLength * DOCUMENT_AMPLIFICATION, dataBytes: byteLength };
    const refusal = mayUseReserve ? this.#refusalOfReplica(cost.diskBytes) : this.#deps.refusalOf(cost, cost);
    if (refusal !== undefined) throw refusal;
    this.#charge(cost.diskBytes);
  }

  /** Like `admitDocumentEntries`, but waits while the node reclaims space. */
  async admitDocumentWrite(byteLength: number, mayUseReserve: boolean): Promise<void> {
    const cost = { diskBytes: byteLength * DOCUMENT_AMPLIFICATION, dataBytes: byteLength };
    const refusalOf = () => (mayUseReserve ? this.#refusalOfReplica(cost.diskBytes) : this.#deps.refusalOf(cost, cost));
    await this.#whenFitting(refusalOf, () => this.#charge(cost.diskBytes));
  }

  /**
   * Charges the space for the temporary copies of documents that a backup makes.
   * @param copiedBytes by default the size of all documents
   * @throws AspenError `resource_exhausted`
   */
  async admitDocumentCopies(copiedBytes?: number): Promise<void> {
    await this.#deps.refresh();
    const byteLength = copiedBytes ?? this.#deps.reading()?.disk.documentBytes ?? 0;
    await this.#whenFitting(
      () => this.#refusalOfReplica(byteLength, 3 / 4),
      () => this.#charge(byteLength),
    );
  }

  /**
   * The cost of a large value includes a margin, so that the write of its key is not rejected for lack of space
   * afterwards.
   */
  #valueCost(byteLength: number): Cost {
    const budget = this.#deps.reading()?.budget;
    const margin = budget === undefined ? costOfFile(0) : marginOf(budget);
    return sumOf(costOfFile(byteLength), sumOf(margin, margin));
  }

  #refusalOfReplica(byteLength: number, baseShare = 1 / 4): AspenError | undefined {
    const { nodeId, ledger } = this.#deps;
    const reading = this.#deps.reading();
    if (reading === undefined) return undefined;
    const { space, budget, mark } = reading;
    const roomBytes = Math.min(budget.spareBytes, space.roomBytes + budget.baseBytes * baseShare);
    if (ledger.debtSince(mark).diskBytes + byteLength <= roomBytes) return undefined;
    const kind = byteLength > roomBytes && space.status !== "reclaiming" ? "reject" : "retry";
    return spaceRefusal(nodeId, space, { kind, limit: "reserve" });
  }

  async #claimMissing(
    hash: string,
    byteLength: number,
    refusalOf: (addedBytes: number) => AspenError | undefined,
  ): Promise<SpaceClaim> {
    const { blobStore, ledger } = this.#deps;
    const status = blobStore?.status(hash);
    const partialBytes = status?.kind === "partial" ? Math.min(byteLength, status.syncedGroups * GROUP_BYTES) : 0;
    const presentBytes = status?.kind === "complete" ? byteLength : partialBytes;
    const missingBytes = byteLength - presentBytes;
    if (missingBytes > 0) {
      await this.#whenFitting(
        () => refusalOf(missingBytes),
        () => (ledger.promisedBytes += missingBytes),
      );
    }
    return this.#claim(presentBytes, byteLength, refusalOf);
  }

  /**
   * Creates a claim for which the bytes from `startBytes` to `endBytes` are reserved already. Further bytes are checked
   * as they arrive.
   */
  #claim(
    startBytes: number,
    endBytes: number,
    refusalOf: (addedBytes: number, totalBytes: number) => AspenError | undefined,
  ): SpaceClaim {
    const { ledger } = this.#deps;
    let writtenBytes = startBytes;
    let isOver = false;
    const write = (totalBytes: number): void => {
      if (isOver || totalBytes <= writtenBytes) return;
      ledger.promisedBytes -= Math.max(0, Math.min(totalBytes, endBytes) - writtenBytes);
      ledger.stagedBytes += totalBytes - writtenBytes;
      this.#charge(totalBytes - writtenBytes);
      writtenBytes = totalBytes;
    };
    return {
      advance: async (totalBytes) => {
        const addedBytes = totalBytes - Math.max(writtenBytes, endBytes);
        if (addedBytes <= 0) return write(totalBytes);
        await this.#whenFitting(
          () => refusalOf(addedBytes, totalBytes),
          () => write(totalBytes),
        );
      },
      [Symbol.dispose]: () => {
        if (isOver) return;
        // Count all reserved bytes as written, because not every transfer reports its progress. The next measurement
        // corrects that.
        write(endBytes);
        ledger.stagedBytes -= writtenBytes - startBytes;
        isOver = true;
      },
    };
  }

  #charge(byteLength: number): void {
    this.#deps.ledger.fileBytes += byteLength;
    this.#deps.onCharged();
  }

  /**
   * Waits until there is room, and then calls `take` in the same turn as the check, so that two callers cannot get the
   * same room.
   */
  async #whenFitting(refusalOf: () => AspenError | undefined, take: () => unknown = () => {}): Promise<void> {
    for (let retries = 0; ; retries += 1) {
      let refusal = refusalOf();
      if (refusal?.retryable === false && this.#makeRoom !== undefined) {
        await waitAtMost(this.#deps.clock, RETRIES_MAX * RETRY_MS, this.#makeRoom());
        refusal = refusalOf();
      }
      if (refusal === undefined) return void take();
      if (!refusal.retryable) throw refusal;
      // After the last retry the error is made final, because otherwise a client would send the content again and
      // again.
      const { code, message, details } = refusal;
      if (retries === RETRIES_MAX) throw new AspenError(code, message, { details, retryable: false });
      await sleep(this.#deps.clock, RETRY_MS);
      await this.#deps.refresh();
    }
  }
}
