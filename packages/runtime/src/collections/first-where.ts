/**
 * Returns the first position at which `holds` is true, or the length if there is none. This is a binary search, so
 * `holds` must also be true for all later items.
 */
export function firstWhere<Item>(items: readonly Item[], holds: (item: Item, position: number) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(items[middle] as Item, middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}
