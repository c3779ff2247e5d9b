/** Lists the entries of reports in a sentence, in their given order. */

/** Joins names as in `node1, node2 and node3`. */
export function listed(names: readonly string[]): string {
  const last = names.at(-1) ?? "";
  return names.length < 2 ? last : `${names.slice(0, -1).join(", ")} and ${last}`;
}

export function nodesText(entries: readonly { readonly node: string }[]): string {
  return listed(entries.map(({ node }) => node));
}
