/** Finds past versions of the configuration, and computes the document that restores one. */
import {
  type CibVersion,
  type ConfigChange,
  type XmlElement,
  child,
  epochText,
  maskSecrets,
} from "@quorate/cib";
import { QuorateError } from "@quorate/core";
import { conflictWarnings } from "@quorate/health";
import { type KeptState, revertedState, undoneWarnings } from "@quorate/operations";
import { type Replica, configurationAt } from "@quorate/replica";
import type { AgentSecrets } from "../node/agent-secrets.ts";
import { compareConfigurations } from "./compare-versions.ts";

export interface RevertTarget {
  readonly version: CibVersion;
  readonly withAccess: boolean;
}

/** `agentSecrets` is null if the caller may change secrets. */
export async function planRevert(
  replica: Replica,
  target: RevertTarget,
  agentSecrets: AgentSecrets | null,
  nowMs: number,
): Promise<{
  readonly document: XmlElement;
  readonly changes: readonly ConfigChange[];
  readonly warnings: readonly string[];
}> {
  const { cib } = replica;
  const { root: document, warnings } = revertedTo(replica, target);
  const [from, to] = [configurationOf(replica, cib.version), child(document, "configuration")!];
  const { changes } = await compareConfigurations({ from, to }, agentSecrets);
  // The change is submitted as the caller sees it, and a mask stands for the current value
  if (changes.some(({ isMasked }) => isMasked)) {
    const message = "this revert changes a secret, which only administrators may do";
    throw new QuorateError("QUORATE_FORBIDDEN", message);
  }
  const ofConflicts = conflictWarnings({ before: cib.root, after: document }, nowMs);
  return {
    document: await masked(document, agentSecrets),
    changes,
    warnings: [...undoneWarnings(replica.cibHistory, target.version), ...warnings, ...ofConflicts],
  };
}

export function revertedTo(replica: Replica, { version, withAccess }: RevertTarget): KeptState {
  return revertedState(replica.cib, configurationOf(replica, version), withAccess);
}

/** @throws QuorateError QUORATE_NOT_FOUND */
export function configurationOf(replica: Replica, version: CibVersion): XmlElement {
  const found = configurationAt(replica, version);
  if (found !== null) return found;
  const oldest = replica.cibHistory[0]?.previous ?? replica.cib.version;
  const range = `${epochText(oldest)} to ${epochText(replica.cib.version)}`;
  const message = `the history has no version ${epochText(version)}; it has the versions ${range}`;
  throw new QuorateError("QUORATE_NOT_FOUND", message);
}

/** Masks the document's secrets, unless `agentSecrets` is null. */
export async function masked(
  root: XmlElement,
  agentSecrets: AgentSecrets | null,
): Promise<XmlElement> {
  if (agentSecrets === null) return root;
  return maskSecrets(root, { privateParameters: await agentSecrets(root) });
}
