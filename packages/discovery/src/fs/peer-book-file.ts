/**
 * A peer book that is saved to a file. A damaged, foreign or unreadable file is logged and the book starts empty,
 * because the node can find its peers again (SPEC.md, DB4).
 */
import type { StorageFault, StorageOutcome } from "@aspenjs/ports";
import { STORAGE_DONE } from "@aspenjs/ports/internal";
import type { CancelTimer, Clock, Logger } from "@aspenjs/runtime";
import { isMissingFile, readAtMost, replaceFile, systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { DecodeError } from "@aspenjs/codec";
import type { SigningKey } from "@aspenjs/protocol";
import { aPath } from "@aspenjs/codec/internal";
import { A_CLOCK, A_LOGGER, anExactObject, isError } from "@aspenjs/runtime/internal";
import { checkKey, checkText, COMMON_NAMES } from "../arguments.ts";
import { limits } from "../limits.ts";
import { decodePeerBook, encodePeerBook } from "../peer-book/peer-book-record.ts";
import { PeerBook, type PeerBookContents } from "../peer-book/peer-book.ts";

/** Where a peer book is saved, and the key that signs the file. */
export interface PeerBookFileOptions {
  /** Returns a fault if the directory is gone, which saving the book would create again. @internal */
  readonly findLoss?: (() => StorageFault | undefined) | undefined;
  readonly path: string;
  /** The key of this node, which signs the file. */
  readonly key: SigningKey;
  readonly clusterId: string;
  readonly clock: Clock;
  readonly logger: Logger;
}

const checkOptions = anExactObject(
  { path: aPath(), key: checkKey, clusterId: checkText, clock: A_CLOCK, logger: A_LOGGER },
  [...COMMON_NAMES, "findLoss"],
);

/** Saves a peer book to a file. If the file is damaged or foreign, that is logged and the book starts empty. */
export class PeerBookFile {
  readonly book: PeerBook;
  readonly #options: PeerBookFileOptions;
  #fault: StorageFault | undefined;
  #hasUnsavedChanges = false;
  #isClosed = false;
  #cancelSave: CancelTimer | undefined;
  /** Settles when the last write has ended. */
  #written: Promise<unknown> = Promise.resolve();

  private constructor(options: PeerBookFileOptions) {
    checkOptions(options, "options");
    const { clusterId, clock } = options;
    this.#options = options;
    this.book = new PeerBook({ clusterId, clock, onChange: () => this.#scheduleSave() });
  }

  static async open(options: PeerBookFileOptions): Promise<PeerBookFile> {
    const file = new PeerBookFile(options);
    const read = await readBook(options);
    if (read.kind === "book") {
      file.book.restore(read.contents);
    } else if (read.kind === "fault") {
      const { code, message } = read.fault;
      file.#fault = read.fault;
      options.logger.log("warn", "cannot read the peer book, starting with an empty one", {
        path: options.path,
        code,
        message,
      });
    }
    return file;
  }

  /** Why the file could not be read, or why the last write failed. */
  get fault(): StorageFault | undefined {
    return this.#fault;
  }

  /** Saves pending changes and stops saving. Later changes of the book are not written to the file. */
  async close(): Promise<StorageOutcome> {
    this.#isClosed = true;
    this.#cancelSave?.();
    await this.#written;
    return { ...(this.#hasUnsavedChanges ? await this.#save() : STORAGE_DONE) };
  }

  #scheduleSave(): void {
    this.#hasUnsavedChanges = true;
    if (this.#isClosed) return;
    this.#cancelSave ??= this.#options.clock.setTimer(limits.bookSaveDelayMs, () => {
      this.#cancelSave = undefined;
      this.#written = this.#written.then(() => this.#save());
    });
  }

  async #save(): Promise<StorageOutcome> {
    const { path, key, logger } = this.#options;
    this.#hasUnsavedChanges = false;
    const loss = this.#options.findLoss?.();
    if (loss !== undefined) return { kind: "fault", fault: loss };
    try {
      await replaceFile(path, encodePeerBook(this.book.contents(), key));
      this.#fault = undefined;
      return STORAGE_DONE;
    } catch (cause) {
      const fault = faultOf(cause);
      if (this.#fault?.code !== fault.code) {
        logger.log("warn", "cannot write the peer book", { path, code: fault.code, message: fault.message });
      }
      this.#fault = fault;
      this.#scheduleSave();
      return { kind: "fault", fault };
    }
  }
}

type ReadOutcome =
  | { readonly kind: "book"; readonly contents: PeerBookContents }
  | { readonly kind: "missing" }
  | { readonly kind: "fault"; readonly fault: StorageFault };

async function readBook({ path, key }: PeerBookFileOptions): Promise<ReadOutcome> {
  try {
    // One byte beyond the limit is enough for the decoder to refuse a file that is too long.
    return { kind: "book", contents: decodePeerBook(await readAtMost(path, limits.bookBytesMax + 1), key) };
  } catch (cause) {
    return isMissingFile(cause) ? { kind: "missing" } : { kind: "fault", fault: faultOf(cause) };
  }
}

function faultOf(cause: unknown): StorageFault {
  const message = isError(cause) ? cause.message : "unknown";
  if (cause instanceof DecodeError) return { code: "corrupt", message, cause };
  return { code: systemErrorCode(cause) === "ENOSPC" ? "disk_full" : "io_failed", message, cause };
}
