/** The conditions under which a cluster accepts shared files and secrets. */
import { QuorateError, SHARED_ITEMS_LEVEL, type SharedKind } from "@quorate/core";
import type { Engine } from "@quorate/policy-engine";
import type { QuorateConfig } from "@quorate/runtime";

export interface SharingParts {
  readonly config: Pick<QuorateConfig, "secure">;
  readonly engine: Pick<Engine, "replica">;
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
