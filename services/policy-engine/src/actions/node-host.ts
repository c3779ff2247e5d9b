/** Lets `performChange` read, validate and store on this node, with the rights of one caller. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { type Caller, isRestricted, mayReadAll, readableCib, seesSecrets } from "@quorate/access";
import {
  type Advice,
  type Cib,
  type CibOperation,
  type XmlElement,
  child,
  epochText,
  keepMaskedValues,
  makeCib,
  readVersion,
  replacesDocument,
  secretValues,
  serializeXml,
  touchedPart,
} from "@quorate/cib";
import { QuorateError, SECRET_MASK } from "@quorate/core";
import {
  type DeviceReport,
  type NodeAddress,
  type NodeQuestion,
  changeConflicts,
} from "@quorate/health";
import type { ChangeHost, LiveCluster } from "@quorate/operations";
import {
  type PlannedChange,
  editableInput,
  withoutPrivateAttributes,
} from "@quorate/policy-engine";
import type { QuorateConfig } from "@quorate/runtime";
import { type ClusterState, readState } from "@quorate/scheduler";
import { fencingWarnings } from "@quorate/fencing-gateway";
import { sleep } from "@quorate/runtime/timer";
import { createSerialQueue } from "../analysis/serial-queue.ts";
import { checkChanges } from "../calls/check-changes.ts";
import { type CibChangerParts, createCibChanger } from "../calls/cib-changer.ts";
import { warmChecks } from "../calls/warm-checks.ts";
import { agentEnvironment } from "../inspect/agent-calls.ts";
import type { CallerOf } from "../listeners/access-guard.ts";
import { UNKNOWN_AGENTS } from "../node/agent-secrets.ts";
import { withDeviceReports } from "./device-question.ts";
import { authorizeStatusChange, statusCommand, transientRemovals } from "./status-changes.ts";

export interface HostParts extends CibChangerParts {
  readonly config: Pick<QuorateConfig, "node" | "paths">;
  readonly dcWork: LiveCluster["work"];
  readonly witnesses: () => readonly string[];
  readonly nodeAddresses: () => readonly NodeAddress[];
  readonly findDevices: (question: NodeQuestion) => Promise<readonly DeviceReport[]>;
  /** Identifies the caller. If absent, every caller may change everything. */
  readonly callerOf?: CallerOf;
}

export interface NodeHost extends ChangeHost {
  /** Returns this node's CIB, after it has applied all acknowledged writes. */
  latest(): Promise<Cib>;
  /** Returns the parts of a CIB that the caller may read. */
  readable(cib: Cib): Promise<Cib>;
  /** Fails as storing the change would. Returns its operations with their secrets unmasked. */
  check(change: PlannedChange): Promise<readonly CibOperation[]>;
  readonly caller: Caller;
}

/** Planning runs beside the policy loop. This is enough to set 100 of 1,000 resources at once. */
const VISITS_MAX = 4_000_000;

/** Each request starts a process for each of its agents, so requests must not pile up. */
const askInTurn = createSerialQueue("requests for agent metadata");

/** `call` is the gRPC call, and `by` the requester that it names. */
export function nodeHost(parts: HostParts, call: object, by: string): NodeHost {
  const { config, engine, requests, reviewer, witnesses, clock, log } = parts;
  const { agentSecrets = UNKNOWN_AGENTS } = parts;
  const { replica } = engine;
  const caller = parts.callerOf?.(call) ?? { kind: "local" };
  const changeCib = createCibChanger(parts);

  /** An administrator's rights need no check, which would be as costly as the change. */
  async function authorize(change: PlannedChange): Promise<void> {
    if (!isRestricted(replica.cib, caller)) return;
    await host.check(change).catch((error: unknown) => {
      if (error instanceof QuorateError && error.code === "QUORATE_FORBIDDEN")
        log.warn({ by, code: error.code, reason: error.message }, "CIB change not accepted");
      throw error;
    });
  }

  /** `root` must hold only what the caller may read, or the masks would confirm a guess. */
  async function withoutSecrets(root: XmlElement): Promise<(text: string) => string> {
    const declared = await agentSecrets(root);
    // All values of an unknown agent would count, even "1" or the name of a node
    const privateParameters = (definition: XmlElement): ReadonlySet<string> => {
      const names = declared(definition);
      return names === "unknown" ? new Set() : names;
    };
    const secrets = secretValues(root, { privateParameters })
      .filter((secret) => secret !== "")
      .toSorted((a, b) => b.length - a.length);
    return (text) => secrets.reduce((left, secret) => left.replaceAll(secret, SECRET_MASK), text);
  }

  const host: NodeHost = {
    caller,
    live: {
      work: parts.dcWork,
      authorize,
      nowMs: () => clock.nowMs(),
      async pause(ms) {
        await sleep(ms, { ref: false });
        if ("cancelled" in call && call.cancelled === true)
          throw new QuorateError("QUORATE_DISCONNECTED", "the caller has stopped waiting");
      },
    },
    async latest() {
      await requests.ask((requestId) => ({ kind: "read", requestId }));
      return withoutPrivateAttributes(replica.cib);
    },
    async readable(cib) {
      if (seesSecrets(cib, caller)) return cib;
      const { root } = readableCib(cib, caller, await agentSecrets(cib.root));
      if (root !== null) return makeCib(root);
      throw new QuorateError("QUORATE_FORBIDDEN", "your role may not read any part of the CIB");
    },
    // A plan that is based on a secret would tell whether the caller has guessed it
    read: async () => host.readable(await host.latest()),
    factsOf(cib) {
      const nowMs = clock.wallMs();
      let state: ClusterState | undefined;
      return { nowMs, visitsMax: VISITS_MAX, state: () => (state ??= readState(cib, nowMs)) };
    },
    async advise(definitions, unadvised) {
      // This package is loaded only when needed, to save the memory of an idle node
      const { askAgents } = await import("@quorate/agent-discovery");
      const ask = async (): Promise<Advice> =>
        (await askAgents(agentEnvironment(config), definitions)).advice;
      if (definitions.length === 0) return ask();
      if (isRestricted(replica.cib, caller)) await authorize(unadvised());
      return askInTurn(ask);
    },
    check({ changes, transient }) {
      const calls = transient.map((one) => ({ method: "SetAttribute", ...one }));
      return checkChanges(
        { operations: changes, calls },
        { replica, caller, agentSecrets, reviewer },
      );
    },
    fencingWarnings: (root) => fencingWarnings(root, undefined, witnesses()),
    conflicts: (change) => changeConflicts(change, clock.wallMs()),
    async outages({ changes, transient }, nodes) {
      await authorize({ changes, transient });
      const job = { changes, transient, nodes };
      const texts = await reviewer.run("outages", editableInput(replica), job);
      // The texts name resources and constraints
      if (texts.length === 0 || mayReadAll(replica.cib, caller)) return texts;
      return ["a running service would have no node"];
    },
    async review(before, plan, dryRun) {
      if (plan.changes.length === 0) return [];
      // Agents run with the new parameters, so the caller must be allowed to set them
      await authorize(plan);
      if (epochText(replica.cib.version) !== epochText(readVersion(before)))
        throw new QuorateError("QUORATE_CIB_STALE", "the configuration has changed");
      await warmChecks(before);
      const part = touchedPart({ before, after: plan.root });
      await nextTurn();
      // Findings quote the caller's text, so they must not depend on a secret that is masked here
      const cib = makeCib(part.before);
      const after = keepMaskedValues(part.after, part.before).element;
      const xml = serializeXml(child(after, "configuration")!);
      const job = {
        xml,
        agents: agentEnvironment(config),
        witnesses: witnesses(),
        nodeAddresses: parts.nodeAddresses(),
        mayWrite: !dryRun,
      };
      const findings = await withDeviceReports(parts.findDevices, (reports) =>
        reviewer.run("review", cib, { ...job, reports }),
      );
      if (findings.length === 0) return [];
      const mask = await withoutSecrets(after);
      return findings.map((finding) => ({ ...finding, message: mask(finding.message) }));
    },
    async store(changes, transient, root, options) {
      if (changes.length + transient.length === 0) return null;
      // A change must not be refused after its first part is stored
      if (changes.length + transient.length > 1) await authorize({ changes, transient });
      for (const operation of changes)
        await changeCib(
          operation,
          { by, caller, ...options },
          replacesDocument(operation) ? root : undefined,
        );
      for (const status of transientRemovals(transient)) {
        authorizeStatusChange(status, caller, replica.cib);
        const atMs = clock.wallMs();
        await requests.submit((requestId) => statusCommand(status, { atMs, requestId, by }));
      }
      return replica.cib.version;
    },
  };
  return host;
}
