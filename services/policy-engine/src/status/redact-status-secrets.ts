/** The status for readers who may not see secrets. */
import { type Caller, hiddenFrom, seesSecrets } from "@quorate/access";
import { type Cib, type XmlElement, nodeAttributeMasker } from "@quorate/cib";
import type { ClusterStatus } from "@quorate/wire";

/**
 * Masks secrets in the status's node attributes. `hidden` holds the CIB elements that the reader's
 * role may not see.
 */
export function maskedStatus(
  status: ClusterStatus,
  { root }: Cib,
  hidden?: ReadonlySet<XmlElement>,
): ClusterStatus {
  const mask = nodeAttributeMasker(root, hidden);
  const nodes = status.nodes.map((node) => ({
    ...node,
    attributes: mask(node.name, node.attributes),
  }));
  return { ...status, nodes };
}

/** Returns the status as the caller may see it. */
export function statusFor(status: ClusterStatus, cib: Cib, caller: Caller): ClusterStatus {
  return seesSecrets(cib, caller) ? status : maskedStatus(status, cib, hiddenFrom(cib, caller));
}
