import type { FileHandle } from "node:fs/promises";
import { AspenError } from "@aspenjs/runtime";
import { isMissingFile, open } from "@aspenjs/runtime/internal/fs";
import { storageError } from "../storage-error.ts";
import { PAIR_BYTES } from "../../blake3/blake3.ts";
import type { OpenContent } from "../../ports/content-files.ts";
import { outboardBytesOf } from "../../tree/geometry.ts";
import { readFully } from "./file-access.ts";

const PAGE_BYTES = 65_536;
const PAIRS_PER_PAGE = PAGE_BYTES / PAIR_BYTES;
/** How many pages of the hash tree are cached, which is enough for one on every level of the largest tree. */
const PAGES_MAX = 40;

/**
 * Reads a complete blob from its files. The file with its hash tree (the outboard) is read in cached pages, because
 * every proof begins with the same hashes near the root.
 */
export class FileContent implements OpenContent {
  readonly byteLength: number;
  readonly #data: FileHandle;
  readonly #outboard: FileHandle | undefined;
  readonly #pages = new Map<number, Uint8Array>();

  private constructor(byteLength: number, data: FileHandle, outboard: FileHandle | undefined) {
    this.byteLength = byteLength;
    this.#data = data;
    this.#outboard = outboard;
  }

  static async open(byteLength: number, dataPath: string, outboardPath: string): Promise<FileContent> {
    const data = await openExisting(dataPath);
    try {
      const outboard = outboardBytesOf(byteLength) === 0 ? undefined : await openExisting(outboardPath);
      return new FileContent(byteLength, data, outboard);
    } catch (error) {
      await data.close();
      throw error;
    }
  }

  readData(offset: number, targets: readonly Uint8Array[]): Promise<void> {
    return readFully(this.#data, offset, targets);
  }

  async readPairs(pairIndexes: readonly number[], targets: readonly Uint8Array[]): Promise<void> {
    for (const [position, pairIndex] of pairIndexes.entries()) {
      const number = Math.floor(pairIndex / PAIRS_PER_PAGE);
      const page = this.#pages.get(number) ?? (await this.#readPage(number));
      const offset = (pairIndex % PAIRS_PER_PAGE) * PAIR_BYTES;
      targets[position]?.set(page.subarray(offset, offset + PAIR_BYTES));
    }
  }

  async close(): Promise<void> {
    await Promise.all([this.#data.close(), this.#outboard?.close()]);
  }

  async #readPage(number: number): Promise<Uint8Array> {
    const offset = number * PAGE_BYTES;
    const page = new Uint8Array(Math.min(PAGE_BYTES, outboardBytesOf(this.byteLength) - offset));
    if (this.#outboard !== undefined) await readFully(this.#outboard, offset, [page]);
    const [oldest] = this.#pages.keys();
    if (this.#pages.size >= PAGES_MAX && oldest !== undefined) this.#pages.delete(oldest);
    this.#pages.set(number, page);
    return page;
  }
}

async function openExisting(path: string): Promise<FileHandle> {
  try {
    return await open(path, "r");
  } catch (error) {
    if (isMissingFile(error)) {
      throw new AspenError("corrupt", `a file of the blob store is missing: ${path}`, { cause: error });
    }
    throw storageError(error);
  }
}
