/**
 * The text of a shared file's document: one line of JSON, and then the content in base64, which
 * the Raft thread never has to parse. Source: docs/adr/0055-shared-files.md.
 */
import { type LogIndex, type NodeName, sharedItems } from "@quorate/core";
import type { Replica, StoredDocument } from "@quorate/replica";

export interface StoredFile {
  readonly owner: string;
  readonly group: string;
  readonly mode: number;
  readonly makesDirectory: boolean;
  /** If not empty, only the nodes that have a file of this path write it. */
  readonly onlyWith?: string;
  /** A random id, which is new after a first push and after a restore on all nodes. */
  readonly override: string;
  /** The random id of each node's last restore since then. */
  readonly nodeOverrides: Readonly<Record<NodeName, string>>;
  /** In base64. */
  readonly content: string;
}

export interface SharedFile extends StoredFile {
  readonly path: string;
  readonly version: LogIndex;
}

const parsed = new WeakMap<StoredDocument, SharedFile | null>();

export function formatStoredFile(file: StoredFile): string {
  const { owner, group, mode, makesDirectory, onlyWith, override, nodeOverrides, content } = file;
  const header = { owner, group, mode, makesDirectory, onlyWith, override, nodeOverrides };
  return `${JSON.stringify(header)}\n${content}`;
}

/** Returns the files by path. A document that this release cannot read is left out. */
export function sharedFiles({
  documents,
}: Pick<Replica, "documents">): ReadonlyMap<string, SharedFile> {
  const files = new Map<string, SharedFile>();
  for (const [path, document] of sharedItems(documents, "file")) {
    if (!parsed.has(document)) parsed.set(document, parse(path, document));
    const file = parsed.get(document);
    if (file) files.set(path, file);
  }
  return files;
}

/** A node may replace a differing file once for each value of this id. */
export function overrideFor({ override, nodeOverrides }: StoredFile, node: NodeName): string {
  return Object.hasOwn(nodeOverrides, node) ? nodeOverrides[node]! : override;
}

/** Returns the file after a restore on one node, or on all. `id` must be new. */
export function withRestore(file: StoredFile, node: NodeName | null, id: string): StoredFile {
  if (node === null) return { ...file, override: id, nodeOverrides: {} };
  return { ...file, nodeOverrides: { ...file.nodeOverrides, [node]: id } };
}

/** Returns the file after a push. `id` must be new, and is used only by a first push. */
export function withPush(
  present: StoredFile | undefined,
  pushed: Omit<StoredFile, "override" | "nodeOverrides">,
  id: string,
): StoredFile {
  const { override = id, nodeOverrides = {} } = present ?? {};
  const onlyWith = pushed.onlyWith || (present?.onlyWith ?? "");
  return { ...pushed, onlyWith, override, nodeOverrides };
}

function parse(path: string, { version, text }: StoredDocument): SharedFile | null {
  const end = text.indexOf("\n");
  try {
    const header = JSON.parse(text.slice(0, end)) as Omit<StoredFile, "content">;
    const { owner, group, override, mode, nodeOverrides } = header;
    const hasNames = [owner, group, override].every((one) => typeof one === "string");
    if (end < 0 || !hasNames || typeof mode !== "number" || !nodeOverrides) return null;
    return { ...header, path, version, content: text.slice(end + 1) };
  } catch {
    return null;
  }
}
