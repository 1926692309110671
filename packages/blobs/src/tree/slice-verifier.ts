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

/** What one frame proved. Pairs and groups are views of the frame, in increasing order. */
export interface VerifiedFrame {
  readonly pairs: readonly VerifiedPair[];
  readonly groups: readonly VerifiedGroup[];
  /** Groups whose own content, or a pair on the path to them, was wrong. */
  readonly wrongGroups: readonly number[];
}

interface ExpectedNode {
  readonly node: TreeNode;
  /** The pair of its parent, or the hash of the blob. `undefined` below a wrong pair: nothing can be proved there. */
  readonly values: Uint8Array | undefined;
  /** Where its own value is in `values`. */
  readonly offset: number;
  readonly isRoot: boolean;
}

/** The root is compared with the hash of the blob, every other node with what its parent's pair says (W2, W3). */
export class SliceVerifier {
  readonly #blake3: Blake3;
  readonly #byteLength: number;
  readonly #selected: GroupRanges;
  readonly #waiting: ExpectedNode[] = [];

  /** @param byteLength the claimed size. It is proved when the last group is. */
  constructor(blake3: Blake3, hash: Uint8Array, byteLength: number, selected: GroupRanges) {
    this.#blake3 = blake3;
    this.#byteLength = byteLength;
    this.#selected = selected;
    this.#expect({ node: rootNode(byteLength), values: hash, offset: 0, isRoot: true });
  }

  get isComplete(): boolean {
    return this.#waiting.length === 0;
  }

  /** @returns `undefined` if the frame does not end with a whole pair or group, or continues after the slice */
  accept(frame: Uint8Array): VerifiedFrame | undefined {
    const verified = { pairs: [] as VerifiedPair[], groups: [] as VerifiedGroup[], wrongGroups: [] as number[] };
    let offset = 0;
    // The one group of empty content has no bytes.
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
    // A copy, because the caller may change or free the frame. `slice` of a `Buffer` would share its memory.
    const values = pair && new Uint8Array(pair);
    this.#expect({ node: right, values, offset: HASH_BYTES, isRoot: false });
    this.#expect({ node: left, values, offset: 0, isRoot: false });
  }

  #expect(expected: ExpectedNode): void {
    if (this.#selected.touches(expected.node)) this.#waiting.push(expected);
  }
}
