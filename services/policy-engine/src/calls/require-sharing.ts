/** The conditions under which a cluster accepts shared files and secrets. */
import { QuorateError, SHARED_ITEMS_LEVEL, type SharedKind } from "@quorate/core";
import { type WeakKey, weakKeyFinding } from "@quorate/health";
import type { Engine } from "@quorate/policy-engine";
import type { QuorateConfig } from "@quorate/runtime";

export interface SharingParts {
  readonly config: Pick<QuorateConfig, "node" | "secure">;
  readonly engine: Pick<Engine, "replica">;
  readonly weakKey: () => WeakKey | null;
}

/** @throws QuorateError QUORATE_UNSAFE */
export function requireSharing({ config, engine }: SharingParts, kind: SharedKind): void {
  if (!config.secure) {
    const message =
      `shared ${kind}s need \`secure: true\`, because anyone on this network could read or ` +
      "forge them. Run `quorate init --adopt` on each node";
    throw new QuorateError("QUORATE_UNSAFE", message);
  }
  if (engine.replica.featureLevel < SHARED_ITEMS_LEVEL) {
    const message =
      `shared ${kind}s need feature level ${SHARED_ITEMS_LEVEL}: ` +
      "upgrade all nodes, then run `quorate upgrade finish`";
    throw new QuorateError("QUORATE_UNSAFE", message);
  }
}

/**
 * Like `requireSharing`, for a call that sends new content to the other nodes. What is shared
 * already stays readable under a weak key, so that backups continue.
 */
export function requirePrivateBus(parts: SharingParts, kind: SharedKind): void {
  requireSharing(parts, kind);
  const weakKey = parts.weakKey();
  if (weakKey === null) return;
  const { text } = weakKeyFinding(parts.config.node, weakKey);
  throw new QuorateError("QUORATE_UNSAFE", `the ${kind} would not stay private. ${text}`);
}
