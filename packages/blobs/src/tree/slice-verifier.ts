import { HASH_BYTES, PAIR_BYTES, type Blake3 } from "../blake3/blake3.ts";
import { childrenOf, groupBytesOf, rootNode, type TreeNode } from "./geometry.ts";
import type { GroupRanges } from "./group-ranges.ts";
import { isLeaf } from "./slice-encoder.ts";

export interface VerifiedPair {
  readonly pairIndex: number;
  readonly pair: Uint8Array;
}

export interface VerifiedGroup {
  readonly group: number;
  readonly bytes: Uint8Array;
}

/** The hash pairs and content groups of one frame that passed verification, in order. They are views of the frame. */
export interface VerifiedFrame {
  readonly pairs: readonly VerifiedPair[];
  readonly groups: readonly VerifiedGroup[];
  /** The groups whose content, or a hash on the path from the root to them, was wrong. */
  readonly wrongGroups: readonly number[];
}

interface ExpectedNode {
  readonly node: TreeNode;
  /**
   * The bytes that contain this node's expected hash: its parent's pair of hashes, or the blob's hash for the root. It
   * is `undefined` below a wrong pair, where nothing can be proved.
   */
  readonly values: Uint8Array | undefined;
  /** The offset of this node's expected hash in `values`. */
  readonly offset: number;
  readonly isRoot: boolean;
}

/**
 * Verifies parts of a blob as they arrive. The root of the hash tree is compared with the hash of the blob, and every
 * other node with the hash that its verified parent gives for it. So a group is accepted only if its whole path is
 * right (W2), and the last group also proves the size (W3).
 */
export class SliceVerifier {
  readonly #blake3: Blake3;
  readonly #byteLength: number;
  readonly #selected: Pick<GroupRanges, "touches">;
  readonly #waiting: ExpectedNode[] = [];

  /** @param byteLength the size that the sender claims. It is proved once the last group has been verified */
  constructor(blake3: Blake3, hash: Uint8Array, byteLength: number, selected: Pick<GroupRanges, "touches">) {
    this.#blake3 = blake3;
    this.#byteLength = byteLength;
    this.#selected = selected;
    this.#expect({ node: rootNode(byteLength), values: hash, offset: 0, isRoot: true });
  }

  get isComplete(): boolean {
    return this.#waiting.length === 0;
  }

  /**
   * Verifies the next frame, and returns its right and wrong parts.
   * @returns `undefined` if the frame ends inside a hash pair or a group, or continues after the end of the slice
   */
  accept(frame: Uint8Array): VerifiedFrame | undefined {
    const verified = { pairs: [] as VerifiedPair[], groups: [] as VerifiedGroup[], wrongGroups: [] as number[] };
    let offset = 0;
    // Empty content has one group of no bytes, which must be verified although the frame is empty.
    while (offset < frame.byteLength || (this.#byteLength === 0 && !this.isComplete)) {
      const expected = this.#waiting.pop();
      if (expected === undefined) return undefined;
      const { node } = expected;
      const end = offset + (isLeaf(node) ? groupBytesOf(this.#byteLength, node.start) : PAIR_BYTES);
      if (end > frame.byteLength) return undefined;
      const bytes = frame.subarray(offset, end);
      offset = end;
      const isRight = this.#isExpected(bytes, expected);
      if (!isLeaf(node)) {
        if (isRight) verified.pairs.push({ pairIndex: node.pairIndex, pair: bytes });
        this.#expectChildren(node, isRight ? bytes : undefined);
      } else if (isRight) verified.groups.push({ group: node.start, bytes });
      else verified.wrongGroups.push(node.start);
    }
    return verified;
  }

  #isExpected(bytes: Uint8Array, { node, values, offset, isRoot }: ExpectedNode): boolean {
    if (values === undefined) return false;
    if (isLeaf(node)) return this.#blake3.isGroupValue(bytes, node.start, isRoot, values, offset);
    return this.#blake3.isParentValue(bytes, isRoot, values, offset);
  }

  #expectChildren(node: TreeNode, pair: Uint8Array | undefined): void {
    const [left, right] = childrenOf(node);
    // The pair is copied, because the caller may change or free the frame. `slice` would not copy a `Buffer`.
    const values = pair && new Uint8Array(pair);
    this.#expect({ node: right, values, offset: HASH_BYTES, isRoot: false });
    this.#expect({ node: left, values, offset: 0, isRoot: false });
  }

  #expect(expected: ExpectedNode): void {
    if (this.#selected.touches(expected.node)) this.#waiting.push(expected);
  }
}
