/**
 * Entries in the byte order of their names: neither sums that have bounds nor what is told may
 * depend on the order in the CIB.
 */
export function inNameOrder<T>(values: ReadonlyMap<string, T>): [name: string, value: T][] {
  return [...values].toSorted(([a], [b]) => (a < b ? -1 : Number(a > b)));
}
