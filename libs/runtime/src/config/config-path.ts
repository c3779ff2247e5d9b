/** The path of a value in the configuration. */
export type ConfigPath = readonly (string | number)[];

/** Formats a path as `nodes[2].address`. */
export function dottedPath(path: ConfigPath): string {
  const parts = path.map((key) => (typeof key === "number" ? `[${key}]` : `.${key}`));
  return parts.join("").replace(/^\./, "");
}

/** True if the paths are equal or either path is a prefix of the other. */
export function pathsOverlap(a: ConfigPath, b: ConfigPath): boolean {
  return a.slice(0, b.length).every((key, at) => key === b[at]);
}
