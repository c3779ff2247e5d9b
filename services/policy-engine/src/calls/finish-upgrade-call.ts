/** `quorate upgrade finish`: raises the feature level to the highest that this release supports. */
import { type Cib, attribute, secretUses } from "@quorate/cib";
import { FEATURE_LEVEL, QuorateError, SHARED_ITEMS_LEVEL } from "@quorate/core";
import {
  LOCAL_SECRETS_DIRECTORY,
  readNamedSecret,
  secretDirectories,
} from "@quorate/runtime/input";
import type { FinishUpgradeRequestProto } from "@quorate/wire";
import type { DocumentWriterParts } from "./document-changes.ts";

export function finishUpgradeCall({
  engine,
  requests,
  clock,
  data,
}: DocumentWriterParts & { readonly data: string }): (
  request: FinishUpgradeRequestProto,
) => Promise<{ readonly featureLevel: number }> {
  return async ({ by }) => {
    const { cib, featureLevel } = engine.replica;
    if (featureLevel < SHARED_ITEMS_LEVEL) await requireSameValues(cib, secretDirectories(data));
    await requests.submit((requestId) => ({
      kind: "featureLevel",
      atMs: clock.wallMs(),
      requestId,
      level: FEATURE_LEVEL,
      by,
    }));
    return { featureLevel: engine.replica.featureLevel };
  };
}

/**
 * A literal value `secret:NAME` of a resource is about to become a reference. The message omits the
 * name, which is a part of that value.
 */
async function requireSameValues({ root }: Cib, directories: readonly string[]): Promise<void> {
  const changing = new Set<string>();
  for (const { resource, parameter, name } of secretUses(root)) {
    const secret = await readNamedSecret(name, directories);
    if (!secret.ok || secret.value !== `secret:${name}`)
      changing.add(`${parameter} of ${attribute(resource, "id")}`);
  }
  if (changing.size === 0) return;
  throw new QuorateError(
    "QUORATE_CIB_INVALID",
    `the value of ${[...changing].join(", ")} has the form secret:NAME, and would now name a ` +
      `secret. Change it, or write the whole value to ${LOCAL_SECRETS_DIRECTORY}/NAME (mode 0600) ` +
      "on every node. The upgrade is not finished",
  );
}
