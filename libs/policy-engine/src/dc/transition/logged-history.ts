/** Decides whether a claim may omit an executor's history. Source: docs/adr/0006-claims.md. */
import { type XmlElement, attribute } from "@quorate/cib";
import type { NodeName, SessionId } from "@quorate/core";
import { type ResultIdentity, historyDigest } from "@quorate/executor";
import { type Replica, allHolders, historyOf, nodeState } from "@quorate/replica";

/** By `node_state` element, which is immutable. Each claim needs its digest at least twice. */
const digests = new WeakMap<XmlElement, { session: SessionId; digest: string }>();

/** Returns the digest of the node's history in the log, or null if a claim must read all of it. */
export function loggedDigest({ cib, nodes, ledger }: Replica, node: NodeName): string | null {
  const { session = null, hasWholeHistory = false } = nodes.get(node) ?? {};
  if (session === null || !hasWholeHistory || !ledger.covered.has(node)) return null;
  const state = nodeState(cib, node);
  if (state === null || attribute(state, "crmd") !== "online") return null;
  // Only the history shows what has become of a grant or a migration
  const hasOpenHolder = allHolders(ledger).some(
    (one) => one.callId === undefined && (one.node === node || one.source === node),
  );
  if (hasOpenHolder) return null;
  if (digests.get(state)?.session !== session) {
    const digest = historyDigest(session, historyOf(state).flatMap(identitiesOf));
    digests.set(state, { session, digest });
  }
  return digests.get(state)!.digest;
}

function identitiesOf(history: XmlElement): ResultIdentity[] {
  const resource = attribute(history, "id") ?? "";
  // The executor forgets a monitor's failure at the recovery, and a claim keeps it in any case
  const isMonitorFailure = (entry: XmlElement): boolean =>
    attribute(entry, "interval") !== "0" && attribute(entry, "id") === `${resource}_last_failure_0`;
  return history.children
    .filter((entry) => !isMonitorFailure(entry))
    .map((entry) => ({
      resource,
      callId: Number(attribute(entry, "call-id")),
      rc: Number(attribute(entry, "rc-code")),
      changedAtSeconds: Number(attribute(entry, "last-rc-change")),
    }));
}
