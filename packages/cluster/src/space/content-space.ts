import { AspenError, type Clock, type NodeId, type ValueBlob } from "@aspenjs/api";
import type { BlobStore } from "@aspenjs/blobs";
import { GROUP_BYTES } from "@aspenjs/blobs/internal";
import { sleep } from "@aspenjs/runtime/internal";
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
  /** Why new data does not fit this node, or the other members if their cost is given. */
  readonly refusalOf: (here: Cost, elsewhere: Cost | undefined) => AspenError | undefined;
  readonly refresh: () => Promise<void>;
  readonly onCharged: () => void;
}

/** Room for one transfer. Dispose of it when the transfer has ended. */
export interface SpaceClaim extends Disposable {
  /** The transfer has this many bytes in all now. @throws AspenError `resource_exhausted` */
  advance(totalBytes: number): Promise<void>;
}

/** How long content waits for a node that shrinks its log and WAL. */
const RETRY_MS = 100;
const RETRIES_MAX = 50;
/** Entries of documents land in a WAL and in a file, with their indexes. */
const DOCUMENT_AMPLIFICATION = 3;

/**
 * Room for what bypasses the log: large values, documents and temporary copies. New data must fit the reserve and the
 * quota. A copy of what the cluster has accepted ignores the quota, and may take a quarter of the base reserve.
 */
export class ContentSpace {
  readonly #deps: ContentSpaceDeps;

  constructor(deps: ContentSpaceDeps) {
    this.#deps = deps;
  }

  /** Before an upload begins. @throws AspenError `resource_exhausted` */
  assertRoomForValue(byteLength: number): Promise<void> {
    return this.#whenFitting(() => this.#deps.refusalOf(this.#valueCost(byteLength), this.#valueCost(byteLength)));
  }

  /** For an upload, whose size may be unknown. The other members get all of it at the end. */
  claimUpload(): SpaceClaim {
    return this.#claim(0, 0, (added, total) => this.#deps.refusalOf(this.#valueCost(added), this.#valueCost(total)));
  }

  /** For a large value that another member has. @throws AspenError `resource_exhausted` */
  claimCopy({ hash, byteLength }: ValueBlob): Promise<SpaceClaim> {
    return this.#claimMissing(hash, byteLength, (bytes) => this.#refusalOfCopy(bytes));
  }

  /** For the content of a document, which each member fetches for itself. @throws AspenError `resource_exhausted` */
  claimDocumentValue({ hash, byteLength }: ValueBlob): Promise<SpaceClaim> {
    return this.#claimMissing(hash, byteLength, (bytes) => this.#deps.refusalOf(this.#valueCost(bytes), undefined));
  }

  /** @param isCopy a member has accepted the entries already @throws AspenError `resource_exhausted` */
  admitDocumentEntries(byteLength: number, isCopy: boolean): void {
    const cost = { diskBytes: byteLength * DOCUMENT_AMPLIFICATION, dataBytes: byteLength };
    const refusal = isCopy ? this.#refusalOfCopy(cost.diskBytes) : this.#deps.refusalOf(cost, cost);
    if (refusal !== undefined) throw refusal;
    this.#charge(cost.diskBytes);
  }

  /** As `admitDocumentEntries`, for a caller that can wait. */
  async admitDocumentWrite(byteLength: number, isCopy: boolean): Promise<void> {
    const cost = { diskBytes: byteLength * DOCUMENT_AMPLIFICATION, dataBytes: byteLength };
    const refusalOf = () => (isCopy ? this.#refusalOfCopy(cost.diskBytes) : this.#deps.refusalOf(cost, cost));
    await this.#whenFitting(refusalOf, () => this.#charge(cost.diskBytes));
  }

  /** Before a backup copies the documents. @throws AspenError `resource_exhausted` */
  async admitDocumentCopies(): Promise<void> {
    await this.#deps.refresh();
    const byteLength = this.#deps.reading()?.disk.documentBytes ?? 0;
    await this.#whenFitting(
      () => this.#refusalOfCopy(byteLength, 3 / 4),
      () => this.#charge(byteLength),
    );
  }

  /** A value leaves so much room that the write of its key is not refused afterwards. */
  #valueCost(byteLength: number): Cost {
    const budget = this.#deps.reading()?.budget;
    const margin = budget === undefined ? costOfFile(0) : marginOf(budget);
    return sumOf(costOfFile(byteLength), sumOf(margin, margin));
  }

  #refusalOfCopy(byteLength: number, baseShare = 1 / 4): AspenError | undefined {
    const { nodeId, ledger } = this.#deps;
    const reading = this.#deps.reading();
    if (reading === undefined) return undefined;
    const { space, budget, mark } = reading;
    const roomBytes = Math.min(budget.spareBytes, space.roomBytes + budget.baseBytes * baseShare);
    if (ledger.debtSince(mark).diskBytes + byteLength <= roomBytes) return undefined;
    const kind = byteLength > roomBytes && space.status !== "reclaiming" ? "refuse" : "retry";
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

  /** The bytes from `startBytes` to `endBytes` are promised already. Further ones are checked as they come. */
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
        // Not every transfer reports its progress. The next measurement shows what it has written.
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

  /** `take` runs in the same turn as the check, so that two callers cannot get the same room. */
  async #whenFitting(refusalOf: () => AspenError | undefined, take: () => unknown = () => {}): Promise<void> {
    for (let retries = 0; ; retries += 1) {
      const refusal = refusalOf();
      if (refusal === undefined) return void take();
      if (!refusal.retryable) throw refusal;
      // Otherwise a client would send the content again and again.
      const { code, message, details } = refusal;
      if (retries === RETRIES_MAX) throw new AspenError(code, message, { details, retryable: false });
      await sleep(this.#deps.clock, RETRY_MS);
      await this.#deps.refresh();
    }
  }
}
