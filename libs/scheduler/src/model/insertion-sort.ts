/** Above this length, the quadratic number of comparisons can cost more than it saves. */
const LENGTH_MAX = 32;

/**
 * Sorts a list in place, with the same result as `Array.prototype.sort`. The nodes are sorted
 * once for every resource and are nearly in order already, so that the fixed cost of the built-in
 * sort would dominate.
 */
export function insertionSort<T>(items: T[], compare: (a: T, b: T) => number): T[] {
  if (items.length > LENGTH_MAX) return items.sort(compare);
  for (let next = 1; next < items.length; next++) {
    const item = items[next]!;
    let at = next;
    for (; at > 0 && compare(item, items[at - 1]!) < 0; at--) items[at] = items[at - 1]!;
    items[at] = item;
  }
  return items;
}
