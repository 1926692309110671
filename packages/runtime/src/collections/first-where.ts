/** By binary search, the first position at which the test holds, or the length. It must hold for all later items. */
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
