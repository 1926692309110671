/**
 * Reads the pages of an LMDB file for the audit: format version 2 of LMDB 1.0, little-endian, as the pinned `lmdb` writes it.
 * Every number from the file is checked before it is used.
 */
import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";

/** Thrown when an LMDB file is damaged. The message says what is wrong with it. */
export class PageDamage extends Error {
  override readonly name = "PageDamage";
}

export const PAGE_HEAD_BYTES = 24;
export const PAGE_BRANCH = 0x01;
export const PAGE_LEAF = 0x02;
export const PAGE_OVERFLOW = 0x04;
const PAGE_META = 0x08;

const PAGE_BYTES_MIN = 256;
const PAGE_BYTES_MAX = 65_536;
const META_MAGIC = 0xbeef_c0de;
const META_VERSION = 2;
const META_TREES_AT = 24;
const TREE_BYTES = 48;
const META_BYTES = META_TREES_AT + 2 * TREE_BYTES + 16;
const META_READS_MAX = 1_000;
/**
 * How much shorter the file may be than its last page number says. LMDB never writes pages that a transaction took and
 * freed again, and the transactions of this store take far less than this.
 */
const UNWRITTEN_BYTES_MAX = 128 * 1_048_576;
const NO_ROOT = 0xffff_ffff_ffff_ffffn;

export interface TreeRoot {
  readonly depth: number;
  readonly entryCount: number;
  /** The number of the tree's root page, or `undefined` if the tree is empty. */
  readonly rootPage: number | undefined;
}

export interface MetaPage {
  readonly pageBytes: number;
  readonly lastPage: number;
  readonly transaction: number;
  readonly freeTree: TreeRoot;
  readonly mainTree: TreeRoot;
}

export function damaged(problem: string): never {
  throw new PageDamage(problem);
}

/** Reads a number of 64 bits that must be a safe integer. */
export function readCount(view: DataView, at: number, what: string): number {
  const value = view.getBigUint64(at, true);
  return value <= BigInt(Number.MAX_SAFE_INTEGER) ? Number(value) : damaged(`${what} is ${value}`);
}

export class PageFile {
  readonly #descriptor: number;
  #fileBytes = 0;
  readonly meta: MetaPage;

  constructor(file: string) {
    this.#descriptor = openSync(file, "r");
    try {
      this.meta = this.#soundMeta();
    } catch (error) {
      this.close();
      throw error;
    }
  }

  close(): void {
    closeSync(this.#descriptor);
  }

  /** Reads a whole page, and checks that its head has the right page number. */
  page(number: number): DataView {
    const { pageBytes, lastPage, transaction } = this.meta;
    if (number < 2 || number > lastPage) damaged(`page ${number} is not in 2..${lastPage}`);
    const page = this.read(number * pageBytes, pageBytes);
    if (page.getBigUint64(0, true) !== BigInt(number)) damaged(`page ${number} carries another number`);
    // LMDB would take a page of a later transaction for a page of its own, and write into it.
    if (page.getBigUint64(8, true) > BigInt(transaction)) damaged(`page ${number} comes from a later transaction`);
    return page;
  }

  read(at: number, byteLength: number): DataView {
    this.requireBytes(at + byteLength);
    const bytes = Buffer.allocUnsafe(byteLength);
    const readBytes = readSync(this.#descriptor, bytes, 0, byteLength, at);
    if (readBytes !== byteLength) damaged(`the file ends at ${at + readBytes}, before ${at + byteLength}`);
    return new DataView(bytes.buffer, bytes.byteOffset, byteLength);
  }

  /**
   * Checks that the file reaches up to `end`, before memory is allocated for its content. The size is read again if
   * needed, because the process that owns the file may have extended it.
   */
  requireBytes(end: number): void {
    if (end > this.#fileBytes) this.#fileBytes = fstatSync(this.#descriptor).size;
    if (end > this.#fileBytes) damaged(`the file ends at ${this.#fileBytes}, before ${end}`);
  }

  #soundMeta(): MetaPage {
    const meta = this.#newestMeta();
    // A few pages at the end may be free and never written, but a last page far beyond the end of the file is damage.
    this.requireBytes((meta.lastPage + 1) * meta.pageBytes - UNWRITTEN_BYTES_MAX);
    return meta;
  }

  /**
   * Returns the meta page with the larger transaction number, which LMDB uses. It reads until two reads agree, because
   * the process that owns the file may be writing a meta page at this moment.
   */
  #newestMeta(): MetaPage {
    for (let attempt = 1; ; attempt += 1) {
      const before = this.#metaPages();
      if (isDeepStrictEqual(before, this.#metaPages())) return newest(before);
      if (attempt === META_READS_MAX) damaged("the meta pages keep changing");
    }
  }

  #metaPages(): readonly [MetaPage, MetaPage] {
    const first = this.#metaPage(0, 0);
    return [first, this.#metaPage(1, first.pageBytes)];
  }

  #metaPage(which: number, at: number): MetaPage {
    const isMeta = (this.read(at, PAGE_HEAD_BYTES).getUint16(18, true) & PAGE_META) !== 0;
    // This counts as damage because LMDB would refuse to open the file.
    if (!isMeta) damaged(`meta page ${which} is not marked as one`);
    return parseMeta(this.read(at + PAGE_HEAD_BYTES, META_BYTES), which);
  }
}

function newest([first, second]: readonly [MetaPage, MetaPage]): MetaPage {
  if (first.pageBytes !== second.pageBytes) damaged("the two meta pages disagree about the page size");
  // Commits alternate between the two meta pages. With a damaged transaction number, LMDB could open the older page and
  // lose the last commit.
  const areConsecutive = first.transaction % 2 === 0 && Math.abs(first.transaction - second.transaction) === 1;
  const isNew = first.transaction === 0 && second.transaction === 0;
  if (!areConsecutive && !isNew) damaged("the two meta pages are not those of consecutive transactions");
  return first.transaction >= second.transaction ? first : second;
}

function parseMeta(view: DataView, which: number): MetaPage {
  if (view.getUint32(0, true) !== META_MAGIC) damaged(`meta page ${which} is not one`);
  if (view.getUint32(4, true) !== META_VERSION) damaged(`meta page ${which} has version ${view.getUint32(4, true)}`);
  const pageBytes = view.getUint32(META_TREES_AT, true);
  const isPageSize = pageBytes >= PAGE_BYTES_MIN && pageBytes <= PAGE_BYTES_MAX && (pageBytes & (pageBytes - 1)) === 0;
  if (!isPageSize) damaged(`meta page ${which} names a page size of ${pageBytes}`);
  const treesEnd = META_TREES_AT + 2 * TREE_BYTES;
  return {
    pageBytes,
    lastPage: readCount(view, treesEnd, "the last page"),
    transaction: readCount(view, treesEnd + 8, "the transaction number"),
    freeTree: parseTree(view, META_TREES_AT),
    mainTree: parseTree(view, META_TREES_AT + TREE_BYTES),
  };
}

function parseTree(view: DataView, at: number): TreeRoot {
  const isEmpty = view.getBigUint64(at + 40, true) === NO_ROOT;
  return {
    depth: view.getUint16(at + 6, true),
    entryCount: readCount(view, at + 32, "the number of rows"),
    rootPage: isEmpty ? undefined : readCount(view, at + 40, "the root page"),
  };
}
