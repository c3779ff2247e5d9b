/**
 * Returns the entries sorted by name, so that saturating sums and output do not depend on the order
 * in the CIB.
 */
export function inNameOrder<T>(values: ReadonlyMap<string, T>): [name: string, value: T][] {
  return [...values].toSorted(([a], [b]) => (a < b ? -1 : Number(a > b)));
}
