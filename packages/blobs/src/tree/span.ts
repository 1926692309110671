/**
 * Builds the hash tree of a blob from "spans", which are subtrees of 16 MiB of content. Spans are hashed independently,
 * in any order and on any thread, and then joined by the few nodes above them.
 */
import { assert } from "@aspenjs/runtime/internal";
import { GROUP_BYTES, HASH_BYTES, PAIR_BYTES, type Blake3 } from "../blake3/blake3.ts";
import { childrenOf, groupCountOf, rootNode, type TreeNode } from "./geometry.ts";

export const SPAN_GROUPS = 1_024;
export const SPAN_BYTES = SPAN_GROUPS * GROUP_BYTES;

export interface HashedSpan {
  /** The chaining value of the span as a part of a larger tree. */
  readonly value: Uint8Array;
  /** The hash pairs of the inner nodes of the span's subtree, in pre-order. */
  readonly pairs: Uint8Array;
}

/** Builds the subtree of one span (up to 16 MiB of content) from `values`, the chaining values of its groups. */
export function hashSpan(blake3: Blake3, values: Uint8Array): HashedSpan {
  const count = values.byteLength / HASH_BYTES;
  assert(count >= 1 && count <= SPAN_GROUPS, "a span has groups, and not more than its size");
  const pairs = new Uint8Array((count - 1) * PAIR_BYTES);
  const valueOf = (node: TreeNode): Uint8Array => {
    if (node.end - node.start === 1) return values.subarray(node.start * HASH_BYTES, node.end * HASH_BYTES);
    const [left, right] = childrenOf(node);
    const pair = pairs.subarray(node.pairIndex * PAIR_BYTES, (node.pairIndex + 1) * PAIR_BYTES);
    pair.set(valueOf(left));
    pair.set(valueOf(right), HASH_BYTES);
    return blake3.parentValue(pair, false);
  };
  return { value: valueOf({ start: 0, end: count, pairIndex: 0 }), pairs };
}

export interface OutboardPlaces {
  /** Receives the hash pair of a node above the spans, and its index in the stored tree. */
  onPair(pairIndex: number, pair: Uint8Array): void;
  /** Receives the index in the stored tree at which the hash pairs of a span begin. */
  onSpan(span: number, pairIndex: number): void;
}

/**
 * Computes the upper levels of the hash tree from its spans, for content of more than one group.
 * @param spans the chaining value of each span. If there is only one, its topmost pair is needed too
 * @returns the hash of the content
 */
export function joinSpans(
  blake3: Blake3,
  byteLength: number,
  spans: readonly HashedSpan[],
  places: OutboardPlaces,
): Uint8Array {
  const valueOf = (node: TreeNode, isRoot: boolean): Uint8Array => {
    if (node.end - node.start <= SPAN_GROUPS) {
      const span = spans[node.start / SPAN_GROUPS];
      assert(span !== undefined, "every span is hashed");
      places.onSpan(node.start / SPAN_GROUPS, node.pairIndex);
      return isRoot ? blake3.parentValue(span.pairs.subarray(0, PAIR_BYTES), true) : span.value;
    }
    const pair = new Uint8Array(PAIR_BYTES);
    const [left, right] = childrenOf(node);
    pair.set(valueOf(left, false));
    pair.set(valueOf(right, false), HASH_BYTES);
    places.onPair(node.pairIndex, pair);
    return blake3.parentValue(pair, isRoot);
  };
  assert(groupCountOf(byteLength) > 1, "content of one group has no pairs");
  return valueOf(rootNode(byteLength), true);
}
