/** `quorate upgrade finish`: raises the feature level to the highest that this release supports. */
import { FEATURE_LEVEL } from "@quorate/core";
import type { FinishUpgradeRequestProto } from "@quorate/wire";
import type { DocumentWriterParts } from "./document-changes.ts";

export function finishUpgradeCall({
  engine,
  requests,
  clock,
}: DocumentWriterParts): (
  request: FinishUpgradeRequestProto,
) => Promise<{ readonly featureLevel: number }> {
  return async ({ by }) => {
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
