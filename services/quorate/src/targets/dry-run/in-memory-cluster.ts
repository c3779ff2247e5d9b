/**
 * An in-memory cluster for dry runs. It applies changes with the real state machine and simulates
 * the resulting transitions. Read calls go to the real cluster, which is never modified.
 */
import {
  type Cib,
  type CibOperation,
  applyOperation,
  compareVersions,
  epochText,
  liveErrors,
  parseXml,
  pauseToleranceErrors,
  replaceOperation,
  revertedDocument,
  serializeCib,
  timeZoneErrors,
} from "@quorate/cib";
import type { ChangeCheck, QuorateClient } from "@quorate/client";
import { isSameEpoch } from "@quorate/replica";
import { fenceRequest, simulatedReplica, whyNotFenced } from "@quorate/policy-engine";
import { QuorateError, isUnknownCall } from "@quorate/core";
import type { Decision } from "@quorate/scheduler";
import { CommandFailure, EXIT } from "@quorate/cli";

export interface InMemoryCluster {
  readonly client: QuorateClient;
  /** The changes that were made through `client`, for `checkChanges`. */
  readonly changes: ChangeCheck;
  /**
   * Simulates the last pending transition, then returns all scheduler decisions and the final CIB.
   */
  finish(this: void): { readonly decisions: readonly Decision[]; readonly cib: Cib };
}

export function inMemoryCluster(real: QuorateClient, start: Cib, nowMs: number): InMemoryCluster {
  const { replica, decisions, apply, settle } = simulatedReplica(start, nowMs);
  const operations: CibOperation[] = [];
  const calls: ChangeCheck["calls"][number][] = [];
  const client: QuorateClient = {
    ...readingCalls(real),
    async cibQuery() {
      settle();
      const { cib } = replica;
      return { xml: serializeCib(cib), version: cib.version, dc: null, haveQuorum: true };
    },
    async cibApply(operation, by) {
      refuseUnsupported(replica.cib, operation);
      apply((about) => ({ kind: "cib", ...about, by, operation }));
      operations.push(operation);
      return { version: replica.cib.version };
    },
    async cibRevert({ version, expected = start.version, by }) {
      if (!isSameEpoch(expected, start.version)) {
        const message = `the configuration has version ${epochText(start.version)} now`;
        throw new QuorateError("QUORATE_CIB_STALE", message);
      }
      const earlier = parseXml(await real.cibVersion(version));
      if (!earlier.ok) throw new QuorateError("QUORATE_WIRE_INVALID", "the node sent invalid XML");
      const operation = replaceOperation(revertedDocument(replica.cib, earlier.value));
      return { ...(await client.cibApply(operation, by)), changes: [] };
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
      calls.push({ method: "FenceNode", node });
      return { outcome: "succeeded", detail: "", action };
    },
  };
  return {
    client,
    changes: { operations, calls },
    finish() {
      settle();
      return { decisions, cib: replica.cib };
    },
  };
}

/** Fails if the real cluster would refuse the changes. A node before 0.5.0 cannot tell. */
export async function checkChanges(real: QuorateClient, changes: ChangeCheck): Promise<void> {
  await real.cibCheck(changes).catch((error: unknown) => {
    if (!isUnknownCall(error)) throw error;
  });
}

/**
 * Rejects an operation that adds a feature that a live cluster does not support. Unsupported
 * features that the CIB already contains are tolerated.
 */
function refuseUnsupported(cib: Cib, operation: Parameters<typeof applyOperation>[1]): void {
  const changed = applyOperation(cib, operation);
  if (!changed.ok || compareVersions(changed.value.version, cib.version) === 0) return;
  const linesOf = ({ root }: Cib): string[] =>
    [...liveErrors(root), ...pauseToleranceErrors(root), ...timeZoneErrors(root)].map(
      ({ path, message }) => `${path}: ${message}`,
    );
  const existing = new Set(linesOf(cib));
  const problems = linesOf(changed.value).filter((line) => !existing.has(line));
  if (problems.length > 0) throw new QuorateError("QUORATE_CIB_INVALID", problems.join("\n"));
}

type Changing = "cibApply" | "cibQuery" | "cibRevert" | "cleanup" | "fenceNode" | "setAttribute";

/**
 * Returns client methods that forward read-only calls to the real cluster and reject all other
 * calls. Every method is listed explicitly, so that a new mutating method cannot be forwarded by
 * accident.
 */
function readingCalls(real: QuorateClient): Omit<QuorateClient, Changing> {
  const refuse = (): Promise<never> =>
    Promise.reject(new CommandFailure(EXIT.usage, "this command does not support --dry-run"));
  return {
    status: () => real.status(),
    why: (request) => real.why(request),
    cibCheck: (request) => real.cibCheck(request),
    cibVerify: (xml) => real.cibVerify(xml),
    cibHistory: (request) => real.cibHistory(request),
    cibVersion: (version) => real.cibVersion(version),
    cibDiff: (request) => real.cibDiff(request),
    resourceLog: (request) => real.resourceLog(request),
    listEvents: (request) => real.listEvents(request),
    readiness: (request) => real.readiness(request),
    budget: (request) => real.budget(request),
    simulate: (request) => real.simulate(request),
    explain: (request) => real.explain(request),
    listAgents: (standard) => real.listAgents(standard),
    describeAgent: (agent) => real.describeAgent(agent),
    whoAmI: () => real.whoAmI(),
    listUsers: () => real.listUsers(),
    watchStatus: (options) => real.watchStatus(options),
    fenceHistory: (request) => real.fenceHistory(request),
    listDecisions: (request) => real.listDecisions(request),
    getDecision: (id) => real.getDecision(id),
    followEvents: (options) => real.followEvents(options),
    planRecovery: () => real.planRecovery(),
    getDocument: (name) => real.getDocument(name),
    preflight: () => real.preflight(),
    listRecipients: () => real.listRecipients(),
    listDeadLetters: () => real.listDeadLetters(),
    confirmFence: refuse,
    changeNode: refuse,
    finishUpgrade: refuse,
    recover: refuse,
    rotateKeys: refuse,
    rehearseFencing: refuse,
    raiseAlarm: refuse,
    putDocument: refuse,
    invite: refuse,
    testRecipient: refuse,
    takeDeadLetters: refuse,
    silenceRecipients: refuse,
    endSilences: refuse,
    moveResource: refuse,
    clearMoves: refuse,
    enableResource: refuse,
    standbyNode: refuse,
    putUser: refuse,
    removeUser: refuse,
    setMaintenance: refuse,
    createResource: refuse,
    updateResource: refuse,
    planRun: refuse,
    startRun: refuse,
    getRun: () => real.getRun(),
    controlRun: refuse,
    previewAction: refuse,
    applyAction: refuse,
    createTicket: refuse,
    openSession: refuse,
    closeSessions: refuse,
    close() {},
  };
}
