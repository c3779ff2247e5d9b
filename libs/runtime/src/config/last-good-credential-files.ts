/** Substitutes saved copies for keys, passwords and certificates that have become unusable. */
import type { NetworkCopy } from "./config-network.ts";
import type { ConfigPath } from "./config-path.ts";
import type { ConfigNote } from "./config-problem.ts";
import type { QuorateConfig } from "./config-schema.ts";
import { type ServiceName, fileFlaw, namedFiles } from "./referenced-files.ts";

export interface FileCopies {
  /** Returns the path of the saved copy of `file`. The copy may not exist. */
  copyOf(file: string): string;
  /** The saved network.json, if the service needed one. */
  readonly network: NetworkCopy | null;
}

export interface CopiedConfig {
  /** The configuration, with the paths of unusable files replaced by those of their copies. */
  readonly config: QuorateConfig;
  /** The problems with the original files. */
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
