/**
 * Shared files and secrets. Each is a replicated document of its own, so a change costs one small
 * log entry, and conflicts only with a change of the same item.
 */
export type SharedKind = "file" | "secret";

export interface SharedItem {
  readonly kind: SharedKind;
  /** The path of a file, or the name of a secret. */
  readonly name: string;
}

export interface SharedLimits {
  readonly count: number;
  /** In characters of one document. */
  readonly length: number;
  /** In characters of all documents of the kind. */
  readonly totalLength: number;
}

/** The replica enforces these limits, so changing one needs a new feature level. */
export const SHARED_LIMITS: Readonly<Record<SharedKind, SharedLimits>> = {
  file: { count: 1_000, length: 768 * 1_024, totalLength: 12 * 1_048_576 },
  secret: { count: 1_000, length: 32 * 1_024, totalLength: 1_048_576 },
};

const DOCUMENT = /^(?:secret:(?<secret>[A-Za-z0-9][\w.-]{0,63})|file:(?<path>\/\P{Cc}{1,1023}))$/u;

export function fileDocument(path: string): string {
  return `file:${path}`;
}

export function secretDocument(name: string): string {
  return `secret:${name}`;
}

/** Returns null for any other document, and for a malformed path or name. */
export function sharedItemOf(document: string): SharedItem | null {
  const { secret, path } = DOCUMENT.exec(document)?.groups ?? {};
  if (secret !== undefined) return { kind: "secret", name: secret };
  return path === undefined ? null : { kind: "file", name: path };
}

/** Returns the documents of one kind, by the path or name of their item. */
export function sharedItems<T>(
  documents: ReadonlyMap<string, T>,
  kind: SharedKind,
): ReadonlyMap<string, T> {
  const items = new Map<string, T>();
  for (const [name, document] of documents) {
    const item = sharedItemOf(name);
    if (item?.kind === kind) items.set(item.name, document);
  }
  return items;
}
