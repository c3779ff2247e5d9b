/** Parses environment files in the format of systemd's `EnvironmentFile` (systemd.exec(5)). */

export type Variables = Readonly<Record<string, string>>;

/**
 * Parses the commonly used subset of the format. Ignores a leading `export` and lines that are not
 * assignments.
 */
export function parseEnvironment(text: string): Variables {
  const variables: Record<string, string> = {};
  for (const line of text.split(/\r?\n/)) {
    const [, name, value = ""] =
      /^\s*(?:export\s+)?([A-Za-z_]\w*)=(.*?)\s*$/.exec(line.replaceAll("\0", "")) ?? [];
    if (name !== undefined) variables[name] = value.replace(/^(["'])(.*)\1$/, "$2");
  }
  return variables;
}
