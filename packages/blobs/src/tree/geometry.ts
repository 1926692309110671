/**
 * Computes the shape of a blob's hash tree. Its leaves are "groups" of 16 KiB of content. The tree is stored apart from
 * the content, as an "outboard": for each inner node in pre-order, the "pair" of its children's chaining values. This
 * is the layout of iroh-blobs, without the size in front.
 */
import { GROUP_BYTES, PAIR_BYTES } from "../blake3/blake3.ts";

/** A node of the hash tree. It covers the groups (16 KiB leaves) from `start` up to, but not including, `end`. */
export interface TreeNode {
  readonly start: number;
  readonly end: number;
  /** For an inner node, the index of the pair of its children's hashes in the stored tree. */
  readonly pairIndex: number;
}

/** Returns the number of 16 KiB groups in content of this size. Empty content has one empty group. */
export function groupCountOf(byteLength: number): number {
  return Math.max(1, Math.ceil(byteLength / GROUP_BYTES));
}

export function outboardBytesOf(byteLength: number): number {
  return (groupCountOf(byteLength) - 1) * PAIR_BYTES;
}

export function rootNode(byteLength: number): TreeNode {
  return { start: 0, end: groupCountOf(byteLength), pairIndex: 0 };
}

/** Splits a node as BLAKE3 does: the left child gets the largest power of two of groups that is less than all. */
export function childrenOf({ start, end, pairIndex }: TreeNode): readonly [TreeNode, TreeNode] {
  const leftCount = 2 ** (31 - Math.clz32(end - start - 1));
  const middle = start + leftCount;
  return [
    { start, end: middle, pairIndex: pairIndex + 1 },
    { start: middle, end, pairIndex: pairIndex + leftCount },
  ];
}

/** Returns the size of one group of a blob. It is 16 KiB, except that the last group may be shorter. */
export function groupBytesOf(byteLength: number, group: number): number {
  return Math.min(GROUP_BYTES, byteLength - group * GROUP_BYTES);
}
