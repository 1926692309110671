/**
 * Checks the structure of an LMDB file without LMDB. A damaged branch, or a list of free pages that names a page in use, would
 * make LMDB crash or overwrite live rows long after it opened the file. The hash chain checks the content of rows.
 *
 * Invariants of a sound file:
 *   LP1  Every page of a tree lies in the file, carries its own number, has the right kind, and is used only once.
 *   LP2  Every node lies within its page, outside of the free space. Keys have eight bytes and ascend.
 *   LP3  No free page is in use, or free twice.
 */
import {
  damaged,
  PAGE_BRANCH,
  PAGE_HEAD_BYTES,
  PAGE_LEAF,
  PAGE_OVERFLOW,
  PageFile,
  readCount,
  type TreeRoot,
} from "./page-file.ts";

const KEY_BYTES = 8;
const NODE_HEAD_BYTES = 8;
const NODE_BIG = 0x01;
const DEPTH_MAX = 32;

interface Node {
  readonly key: Buffer;
  /** For a node of a branch page: the number of its child page. */
  readonly childPage: number;
  /**
   * For a node of a leaf page: where its value is in the page. For a big value, which has overflow pages of its own,
   * `at` is where the number of the first such page is.
   */
  readonly value: { readonly at: number; readonly byteLength: number; readonly isBig: boolean };
}

interface Tree {
  readonly name: string;
  readonly root: TreeRoot;
  compareKeys(left: Buffer, right: Buffer): number;
  onRow(key: Buffer, value: () => DataView): void;
}

/** Called for every row in the order of keys. `value` reads the row's bytes. */
export type RowListener = (key: number, value: () => Uint8Array) => void;

/**
 * Checks all pages of an LMDB file, and calls `onRow` for each row. The caller must hold a read transaction, so that no
 * page of the newest snapshot is overwritten meanwhile, or ensure that no process has the file open.
 * @throws PageDamage, and errors of the listener
 */
export function auditPages(path: string, onRow: RowListener = () => {}): void {
  const file = new PageFile(path);
  try {
    new PageAudit(file, onRow).run();
  } finally {
    file.close();
  }
}

class PageAudit {
  readonly #file: PageFile;
  readonly #onRow: RowListener;
  readonly #taken = new Set<number>();
  readonly #freeRecords: DataView[] = [];

  constructor(file: PageFile, onRow: RowListener) {
    this.#file = file;
    this.#onRow = onRow;
  }

  run(): void {
    const { freeTree, mainTree } = this.#file.meta;
    this.#auditTree({
      name: "rows",
      root: mainTree,
      compareKeys: (left, right) => Buffer.compare(left, right),
      onRow: (key, value) => this.#onRow(Number(key.readBigUInt64BE()), () => bytesOf(value())),
    });
    this.#auditTree({
      name: "free pages",
      root: freeTree,
      // The keys of this tree are transaction numbers, in the machine's byte order, which is little-endian.
      compareKeys: (left, right) => Number(left.readBigUInt64LE() - right.readBigUInt64LE()),
      onRow: (_key, value) => void this.#freeRecords.push(value()),
    });
    for (const record of this.#freeRecords) this.#auditFreeRecord(record);
  }

  #take(page: number, why: string): void {
    if (page < 2 || page > this.#file.meta.lastPage) damaged(`${why} page ${page} is beyond the end`);
    if (this.#taken.has(page)) damaged(`${why} page ${page} is in use elsewhere`);
    this.#taken.add(page);
  }

  #auditTree(tree: Tree): void {
    const { root } = tree;
    if (root.rootPage === undefined) {
      if (root.entryCount !== 0) damaged(`the tree of ${tree.name} has ${root.entryCount} rows, but no page`);
      return;
    }
    if (root.depth < 1 || root.depth > DEPTH_MAX) damaged(`the tree of ${tree.name} is ${root.depth} pages deep`);
    let rowCount = 0;
    let previous: Buffer | undefined;
    const visit = (number: number, level: number): void => {
      this.#take(number, tree.name);
      const page = this.#file.page(number);
      const isLeaf = level === root.depth;
      const kind = isLeaf ? PAGE_LEAF : PAGE_BRANCH;
      if (page.getUint16(18, true) !== kind) damaged(`page ${number} is not a ${isLeaf ? "leaf" : "branch"}`);
      for (const node of nodesOf(page, number, isLeaf)) {
        if (!isLeaf) {
          visit(node.childPage, level + 1);
          continue;
        }
        const isAscending = previous === undefined || tree.compareKeys(previous, node.key) < 0;
        if (!isAscending) damaged(`page ${number}: keys descend`);
        previous = node.key;
        rowCount += 1;
        const { value } = node;
        if (value.isBig) this.#takeOverflow(page, value.at, value.byteLength);
        tree.onRow(node.key, () => this.#valueOf(page, value));
      }
    };
    visit(root.rootPage, 1);
    if (rowCount !== root.entryCount) damaged(`${rowCount} ${tree.name} where ${root.entryCount} must be`);
  }

  #valueOf(page: DataView, value: Node["value"]): DataView {
    if (!value.isBig) return new DataView(page.buffer, page.byteOffset + value.at, value.byteLength);
    const first = readCount(page, value.at, "an overflow page");
    return this.#file.read(first * this.#file.meta.pageBytes + PAGE_HEAD_BYTES, value.byteLength);
  }

  #takeOverflow(page: DataView, at: number, byteLength: number): void {
    const first = readCount(page, at, "an overflow page");
    const head = this.#file.page(first);
    if (head.getUint16(18, true) !== PAGE_OVERFLOW) damaged(`page ${first} is not an overflow page`);
    const pageCount = head.getUint32(20, true);
    // More pages than needed are no damage: a value that was put twice in one transaction may keep those of the larger
    // one.
    const isEnough = pageCount * this.#file.meta.pageBytes >= PAGE_HEAD_BYTES + byteLength;
    if (!isEnough) damaged(`the value at page ${first} does not fit its pages`);
    this.#file.requireBytes((first + pageCount) * this.#file.meta.pageBytes);
    for (let offset = 0; offset < pageCount; offset += 1) this.#take(first + offset, "overflow");
  }

  /**
   * Checks one record of LMDB's list of free pages. It has a count, then page numbers. A negative number gives the
   * length of a run of pages that starts at the following number.
   */
  #auditFreeRecord(record: DataView): void {
    const slots = record.byteLength / 8 - 1;
    if (!Number.isInteger(slots) || slots < 0) damaged(`a record of free pages has ${record.byteLength} bytes`);
    const count = readCount(record, 0, "the number of free pages");
    if (count > slots) damaged(`a record of free pages counts ${count}, but holds ${slots}`);
    let blockLength = 1;
    for (let slot = 1; slot <= count; slot += 1) {
      const value = Number(record.getBigInt64(8 * slot, true));
      if (value < 0) {
        if (-value > this.#file.meta.lastPage) damaged(`a free block has ${-value} pages`);
        blockLength = -value;
        continue;
      }
      if (value > 0) for (let offset = 0; offset < blockLength; offset += 1) this.#take(value + offset, "free");
      blockLength = 1;
    }
  }
}

function bytesOf({ buffer, byteOffset, byteLength }: DataView): Uint8Array {
  return new Uint8Array(buffer, byteOffset, byteLength);
}

function* nodesOf(page: DataView, number: number, isLeaf: boolean): Generator<Node> {
  const lower = page.getUint16(20, true);
  const upper = page.getUint16(22, true);
  const nodeCount = lower >> 1;
  const pointersEnd = PAGE_HEAD_BYTES + lower;
  const nodesStart = PAGE_HEAD_BYTES + upper;
  const isFilled = nodeCount >= 1 && lower % 2 === 0 && pointersEnd <= nodesStart && nodesStart <= page.byteLength;
  if (!isFilled) damaged(`page ${number} has free space from ${lower} to ${upper}`);
  for (let position = 0; position < nodeCount; position += 1) {
    const at = PAGE_HEAD_BYTES + page.getUint16(PAGE_HEAD_BYTES + 2 * position, true);
    // A node must not lie in the page's free space, where LMDB would overwrite it with a new node.
    const isInside = at >= nodesStart && at + NODE_HEAD_BYTES <= page.byteLength;
    if (!isInside) damaged(`page ${number}: node ${position} is outside`);
    const low = page.getUint32(at, true);
    const flags = page.getUint16(at + 4, true);
    const keyBytes = page.getUint16(at + 6, true);
    // The first key of a branch may be empty, because it only stands for all keys below the second.
    const isKey = keyBytes === KEY_BYTES || (keyBytes === 0 && !isLeaf && position === 0);
    const isBig = isLeaf && flags === NODE_BIG;
    if (!isKey || (isLeaf && flags !== 0 && !isBig)) damaged(`page ${number}: node ${position} is malformed`);
    const valueAt = at + NODE_HEAD_BYTES + keyBytes;
    const inPageBytes = isBig ? KEY_BYTES : isLeaf ? low : 0;
    if (valueAt + inPageBytes > page.byteLength) damaged(`page ${number}: node ${position} runs over the end`);
    yield {
      key: Buffer.from(page.buffer, page.byteOffset + at + NODE_HEAD_BYTES, keyBytes),
      childPage: isLeaf ? 0 : low + flags * 0x1_0000_0000,
      value: { at: valueAt, byteLength: isLeaf ? low : 0, isBig },
    };
  }
}
