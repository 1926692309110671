/** Returns a number of nodes for a message, such as `1 node` or `3 nodes`. */
export function nodeCountText(count: number): string {
  return count === 1 ? "1 node" : `${count} nodes`;
}
