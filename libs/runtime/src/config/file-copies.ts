/** Copies of keys, passwords and certificates in place of those that cannot be used any more. */
import type { NetworkCopy } from "./config-network.ts";
import type { ConfigPath } from "./config-path.ts";
import type { ConfigNote } from "./config-problem.ts";
import type { QuorateConfig } from "./config-schema.ts";
import { type ServiceName, fileFlaw, namedFiles } from "./named-files.ts";

export interface FileCopies {
  /** Where the copy of a file would be. */
  copyOf(file: string): string;
  /** The cluster's network, where the service has needed it. */
  readonly network: NetworkCopy | null;
}

export interface CopiedConfig {
  /** Names copies where they stand in. */
  readonly config: QuorateConfig;
  /** What is wrong with the originals. */
  readonly missed: readonly ConfigNote[];
}

export function withCopies(
  config: QuorateConfig,
  service: ServiceName,
  copies: FileCopies,
): CopiedConfig {
  const changed = structuredClone(config);
  const missed: ConfigNote[] = [];
  for (const named of namedFiles(config, service)) {
    const flaw = fileFlaw(named);
    const copy = copies.copyOf(named.file);
    if (flaw === null || fileFlaw({ ...named, file: copy }) !== null) continue;
    put(changed, named.path, copy);
    missed.push({ path: named.path, message: `${flaw.message}; its last good copy is used` });
  }
  return { config: changed, missed };
}

function put(root: object, path: ConfigPath, value: string): void {
  let place = root as Record<string | number, unknown>;
  for (const key of path.slice(0, -1)) place = place[key] as Record<string | number, unknown>;
  place[path.at(-1) ?? ""] = value;
}
