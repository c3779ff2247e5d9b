/** Where a value stands in the configuration. */
export type ConfigPath = readonly (string | number)[];

/** `nodes[2].address`. */
export function dottedPath(path: ConfigPath): string {
  const parts = path.map((key) => (typeof key === "number" ? `[${key}]` : `.${key}`));
  return parts.join("").replace(/^\./, "");
}

/** Whether one of the two lies within the other, or they are the same. */
export function pathsMeet(a: ConfigPath, b: ConfigPath): boolean {
  return a.slice(0, b.length).every((key, at) => key === b[at]);
}
