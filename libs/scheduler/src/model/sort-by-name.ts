/**
 * Returns the entries sorted by name, so that output and score sums (which are capped at INFINITY)
 * do not depend on the order in the CIB.
 */
export function inNameOrder<T>(values: ReadonlyMap<string, T>): [name: string, value: T][] {
  return [...values].toSorted(([a], [b]) => (a < b ? -1 : Number(a > b)));
}
