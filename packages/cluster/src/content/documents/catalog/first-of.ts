/** Returns the first `count` items, without iterating any further. @param count at least 1 */
export function firstOf<Item>(count: number, items: Iterable<Item>): Item[] {
  const first: Item[] = [];
  for (const item of items) if (first.push(item) >= count) break;
  return first;
}
