/**
 * Finds the spans of keys that overlap a given one, among those of the calls between two positions.
 *
 * The spans form a treap: a search tree that stays shallow because its nodes are also a heap by a pseudo-random
 * priority. It is sorted by start, end and position. Each node stores the highest end, and the lowest and highest
 * position, of its subtree, so a search skips every subtree that cannot have a match. No library of interval trees can
 * also filter by position.
 */
import type { Span } from "./key-set.ts";

/** The sort key of a node in the tree. */
export interface Cursor extends Span {
  readonly position: number;
}

/**
 * A search for the key ranges that overlap `start` to `end`. Calls are numbered as they are made, and only the ranges
 * of calls numbered above `after` and below `before` match.
 */
export interface SpanQuery extends Span {
  readonly after: number;
  readonly before: number;
}

export interface SpanNode<Value> extends Cursor {
  readonly value: Value;
  readonly priority: number;
  left: Tree<Value>;
  right: Tree<Value>;
  endMax: string;
  positionMin: number;
  positionMax: number;
}

type Tree<Value> = SpanNode<Value> | undefined;

export class SpanTree<Value> {
  #root: Tree<Value>;
  #priority = 1;

  get isEmpty(): boolean {
    return this.#root === undefined;
  }

  /** Does nothing if the tree has this span at this position already. */
  add({ start, end }: Span, position: number, value: Value): void {
    // These are the constants of a linear congruential generator. Its fixed seed keeps simulations repeatable.
    this.#priority = (Math.imul(this.#priority, 1_664_525) + 1_013_904_223) & 0x3f_ff_ff_ff;
    this.#root = insert(this.#root, {
      start,
      end,
      position,
      value,
      priority: this.#priority,
      left: undefined,
      right: undefined,
      endMax: end,
      positionMin: position,
      positionMax: position,
    });
  }

  delete({ start, end }: Span, position: number): void {
    this.#root = remove(this.#root, { start, end, position });
  }

  /** Returns a match near the root, which makes it a pseudo-random one. */
  any(query: SpanQuery): Tree<Value> {
    return any(this.#root, query);
  }

  /** Returns the last match in the order of the tree, or the last one before the cursor. */
  last(query: SpanQuery, cursor?: Cursor): Tree<Value> {
    return last(this.#root, query, cursor);
  }

  /** Returns the latest node before the position that has exactly this span. */
  previous({ start, end }: Span, position: number): Tree<Value> {
    const cursor = { start, end, position };
    let found: Tree<Value>;
    for (let node = this.#root; node !== undefined;) {
      if (compare(node, cursor) < 0) found = node;
      node = found === node ? node.right : node.left;
    }
    return found?.start === start && found.end === end ? found : undefined;
  }
}

function compare(left: Cursor, right: Cursor): number {
  if (left.start !== right.start) return left.start < right.start ? -1 : 1;
  if (left.end !== right.end) return left.end < right.end ? -1 : 1;
  return left.position - right.position;
}

function mayHaveMatch(node: SpanNode<unknown>, query: SpanQuery): boolean {
  return node.positionMin < query.before && node.positionMax > query.after && node.endMax > query.start;
}

/** The caller has checked that the node starts before the end of the query. */
function matches(node: SpanNode<unknown>, query: SpanQuery): boolean {
  return node.position < query.before && node.position > query.after && node.end > query.start;
}

function any<Value>(node: Tree<Value>, query: SpanQuery): Tree<Value> {
  if (node === undefined || !mayHaveMatch(node, query)) return undefined;
  if (node.start >= query.end) return any(node.left, query);
  return matches(node, query) ? node : (any(node.right, query) ?? any(node.left, query));
}

function last<Value>(node: Tree<Value>, query: SpanQuery, cursor: Cursor | undefined): Tree<Value> {
  if (node === undefined || !mayHaveMatch(node, query)) return undefined;
  if (node.start >= query.end || (cursor && compare(node, cursor) >= 0)) return last(node.left, query, cursor);
  return last(node.right, query, cursor) ?? (matches(node, query) ? node : last(node.left, query, undefined));
}

function insert<Value>(tree: Tree<Value>, node: SpanNode<Value>): SpanNode<Value> {
  if (tree === undefined) return node;
  const order = compare(node, tree);
  if (order === 0) return tree;
  const child = insert(order < 0 ? tree.left : tree.right, node);
  if (child.priority <= tree.priority) return order < 0 ? link(child, tree, tree.right) : link(tree.left, tree, child);
  return order < 0
    ? link(child.left, child, link(child.right, tree, tree.right))
    : link(link(tree.left, tree, child.left), child, child.right);
}

function remove<Value>(tree: Tree<Value>, cursor: Cursor): Tree<Value> {
  if (tree === undefined) return undefined;
  const order = compare(cursor, tree);
  if (order === 0) return join(tree.left, tree.right);
  return order < 0
    ? link(remove(tree.left, cursor), tree, tree.right)
    : link(tree.left, tree, remove(tree.right, cursor));
}

function join<Value>(left: Tree<Value>, right: Tree<Value>): Tree<Value> {
  if (left === undefined || right === undefined) return left ?? right;
  return left.priority > right.priority
    ? link(left.left, left, join(left.right, right))
    : link(join(left, right.left), right, right.right);
}

/** Sets the children of the node, and recomputes the bounds of its subtree. */
function link<Value>(left: Tree<Value>, node: SpanNode<Value>, right: Tree<Value>): SpanNode<Value> {
  const { position } = node;
  node.left = left;
  node.right = right;
  node.endMax = right !== undefined && right.endMax > node.end ? right.endMax : node.end;
  if (left !== undefined && left.endMax > node.endMax) node.endMax = left.endMax;
  node.positionMin = Math.min(position, left?.positionMin ?? position, right?.positionMin ?? position);
  node.positionMax = Math.max(position, left?.positionMax ?? position, right?.positionMax ?? position);
  return node;
}
