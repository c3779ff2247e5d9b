/**
 * An in-memory cluster for dry runs. It applies changes with the real state machine and simulates
 * the resulting transitions. Read calls go to the real cluster, which is never modified.
 */
import {
  type Cib,
  type CibOperation,
  configurationOf,
  epochText,
  mayReplaceProperties,
  parseXml,
  replaceOperation,
  serializeCib,
  withSection,
} from "@quorate/cib";
import type { ChangeCheck, QuorateClient } from "@quorate/client";
import { isSameEpoch } from "@quorate/replica";
import {
  type SimulatedReplica,
  admitCibOperation,
  admitKeptProperties,
  fenceRequest,
  simulatedReplica,
  stoppedFenceRequest,
  whyNotFenced,
} from "@quorate/policy-engine";
import { QuorateError } from "@quorate/core";
import { conflictWarnings } from "@quorate/health";
import { replacementBy, revertedState, undoneWarnings } from "@quorate/operations";
import { CommandFailure, EXIT } from "@quorate/cli";
import { plannedByCommand } from "../planned-by-command.ts";

export interface InMemoryCluster {
  readonly client: QuorateClient;
  /** The changes that were made through `client`, for `cibCheck`. */
  readonly changes: ChangeCheck;
  readonly simulated: SimulatedReplica;
}

export function inMemoryCluster(real: QuorateClient, start: Cib, nowMs: number): InMemoryCluster {
  const simulated = simulatedReplica(start, nowMs);
  const { replica, apply, settle } = simulated;
  const operations: CibOperation[] = [];
  const calls: ChangeCheck["calls"][number][] = [];
  const client: QuorateClient = {
    ...readingCalls(real),
    close() {},
    perform: plannedByCommand,
    async cibQuery() {
      settle();
      const { cib } = replica;
      return { xml: serializeCib(cib), version: cib.version, dc: null, haveQuorum: true };
    },
    async cibApply(asked, by, { exact = false } = {}) {
      // Reject an invalid change before it is simulated
      const valid = admitCibOperation(replica, asked);
      if (!valid.ok) throw new QuorateError("QUORATE_CIB_INVALID", valid.error.join("\n"));
      const { root } = replica.cib;
      const { result } = valid.value;
      const keeps = result !== null && !exact && mayReplaceProperties(asked);
      const admitted = keeps ? admitKeptProperties(replica, result) : null;
      if (admitted?.ok === false)
        throw new QuorateError("QUORATE_CIB_INVALID", admitted.error.join("\n"));
      const kept = admitted?.value ?? null;
      const operation =
        kept === null || kept.root === result?.root
          ? asked
          : replacementBy(withSection(root, configurationOf(kept.root)));
      apply((about) => ({ kind: "cib", ...about, by, operation }));
      operations.push(operation);
      return { version: replica.cib.version, warnings: kept?.warnings ?? [] };
    },
    async cibRevert({ version, expected = start.version, withAccess = false, by }) {
      if (!isSameEpoch(expected, start.version)) {
        const message = `the configuration has version ${epochText(start.version)} now`;
        throw new QuorateError("QUORATE_CIB_STALE", message);
      }
      const earlier = parseXml(await real.cibVersion(version));
      if (!earlier.ok) throw new QuorateError("QUORATE_WIRE_INVALID", "the node sent invalid XML");
      const { root, warnings } = revertedState(replica.cib, earlier.value, withAccess);
      const undone = undoneWarnings((await real.cibHistory()).revisions.toReversed(), version);
      const ofConflicts = conflictWarnings({ before: replica.cib.root, after: root }, nowMs);
      const applied = await client.cibApply(replaceOperation(root), by);
      return { ...applied, changes: [], warnings: [...undone, ...warnings, ...ofConflicts] };
    },
    async setAttribute(setting) {
      apply((about) => ({ kind: "attribute", ...about, ...setting }));
      calls.push({ method: "SetAttribute", ...setting });
    },
    async cleanup({ resource, node = null, by }) {
      apply((about) => ({ kind: "cleanup", ...about, resource, node, by }));
      calls.push({ method: "Cleanup", resource, node });
    },
    async fenceNode({ node, action, by }) {
      if (action !== "off" && action !== "reboot") {
        throw new QuorateError("QUORATE_UNSAFE", "the fencing action must be off or reboot");
      }
      if (!replica.nodes.has(node)) throw new QuorateError("QUORATE_NOT_FOUND", `no node ${node}`);
      const why = whyNotFenced(replica, node);
      if (why !== null) throw new QuorateError("QUORATE_UNSAFE", `nothing would be fenced: ${why}`);
      apply((about) => fenceRequest({ action, by }, { ...about, node }));
      if (replica.nodes.get(node)?.condition === "left")
        apply((about) => stoppedFenceRequest(replica, { action, by }, { ...about, node })!);
      calls.push({ method: "FenceNode", node });
      return { outcome: "succeeded", detail: "", action };
    },
  };
  return { client, changes: { operations, calls }, simulated };
}

/** The calls that change nothing. A new call is not forwarded until it is listed here. */
const READING: readonly (keyof QuorateClient)[] = [
  "status",
  "why",
  "cibCheck",
  "cibVerify",
  "cibHistory",
  "cibVersion",
  "cibDiff",
  "resourceLog",
  "listEvents",
  "readiness",
  "replication",
  "databases",
  "budget",
  "simulate",
  "explain",
  "listAgents",
  "describeAgent",
  "whoAmI",
  "listUsers",
  "watchStatus",
  "fenceHistory",
  "listDecisions",
  "getDecision",
  "followEvents",
  "planRecovery",
  "getDocument",
  "preflight",
  "findDevices",
  "planDiskAcceptance",
  "getRun",
  "inspectDatabase",
  "listRecipients",
  "listDeadLetters",
];

/** Returns a client that forwards read-only calls to the real cluster, and rejects all others. */
function readingCalls(real: QuorateClient): QuorateClient {
  const refuse = (): Promise<never> =>
    Promise.reject(new CommandFailure(EXIT.usage, "this command does not support --dry-run"));
  const refused = Object.keys(real).map((name) => [name, refuse]);
  return Object.fromEntries([...refused, ...READING.map((name) => [name, real[name]])]);
}
