/**
 * Runs this node's check of itself, on request and at a slow rate, and keeps the result. Every
 * report that says whether a failover would work reads it from here.
 * See docs/internals/choices.md.
 */
import { createHash } from "node:crypto";
import { type Cib, type XmlElement, child, epochText, secretValues } from "@quorate/cib";
import { type NodeName, type ResourceId, type Steps, mapInSteps } from "@quorate/core";
import { fenceDevices, gatewaysFor, isFencingEnabled } from "@quorate/fencing-gateway";
import type { NodeCheckOptions, StartNeed } from "@quorate/machine";
import { activeResources } from "@quorate/policy-engine";
import {
  type NodeFacts,
  type PreflightNeeds,
  type Fact,
  type AgentNeed,
  agentNeeds,
  isFailedStart,
  isGuest,
  mayRunOn,
  preflightNeeds,
  prerequisitesIn,
} from "@quorate/health";
import { historyOf, nodeState } from "@quorate/replica";
import type { Clock } from "@quorate/runtime";
import { startCallsInSteps } from "@quorate/scheduler";
import { sharedRun } from "../analysis/shared-run.ts";
import { runInSlices } from "./run-in-slices.ts";

export interface NodeChecks {
  /** Unless `isFresh`, checks only what the configuration or a move has added since last time. */
  facts(options: { readonly isFresh: boolean }): Promise<NodeFacts>;
  /** Repeats the check if it is due. Call every `NODE_CHECK_TICK_MS`. */
  tick(): Promise<void>;
}

export type NodeCheckWork = Pick<
  NodeCheckOptions,
  "needs" | "starts" | "fenceDevices" | "pvfs2" | "guests" | "wallMs"
>;

export interface NodeCheckParts {
  readonly node: NodeName;
  readonly intervalMs: number;
  readonly cib: () => Cib;
  readonly isWitness: () => boolean;
  /** The other nodes that are up and may run resources. */
  readonly peers: () => readonly NodeName[];
  readonly clock: Pick<Clock, "nowMs" | "wallMs">;
  readonly check: (work: NodeCheckWork) => Promise<NodeFacts>;
  /** Receives a digest of the results after every check, or null if they hold nothing. */
  readonly onResult: (digest: string | null) => void;
}

/** The checks that the configuration requires of this node. Their keys change when they do. */
interface Plan extends Omit<NodeCheckWork, "starts" | "wallMs"> {
  readonly configuration: XmlElement | null;
  readonly key: string;
  readonly starts: readonly (StartNeed & AgentNeed & { readonly key: string })[];
}

/** Also the shortest time between two repetitions. */
export const NODE_CHECK_TICK_MS = 60_000;
/** In a larger cluster, successive checks take turns with the resources. */
const STARTS_MAX = 100;

export function createNodeChecks(parts: NodeCheckParts): NodeChecks {
  const { node, intervalMs, clock } = parts;
  let plan: Plan | null = null;
  let machine: { readonly key: string; readonly facts: NodeFacts; readonly atMs: number } | null =
    null;
  let results = new Map<ResourceId, { readonly key: string; readonly facts: Fact<"starts"> }>();
  let last = { digest: null as string | null, sinceMs: 0, hasFault: false, isComplete: true };
  let running: Promise<unknown> = Promise.resolve();
  /** This node's operation history when the last full check began. */
  let checkedHistory: readonly XmlElement[] = [];

  function currentHistory(): readonly XmlElement[] {
    const state = nodeState(parts.cib(), node);
    return state === null ? [] : historyOf(state);
  }

  function hasHistoryChanged(): boolean {
    const history = currentHistory();
    return (
      history.length !== checkedHistory.length ||
      history.some((entry, at) => entry !== checkedHistory[at])
    );
  }

  /** Drops the results that no longer apply, and returns the plan for the present placement. */
  async function update(isFresh: boolean): Promise<Plan> {
    const cib = parts.cib();
    if (isFresh || plan?.configuration !== child(cib.root, "configuration"))
      plan = await runInSlices(planOf(cib, parts));
    const active = activeResources(parts.cib(), [node]);
    const starts = plan.starts.flatMap((start) => {
      if (!active.has(start.resource)) return start;
      return start.standard === "ocf" ? { ...start, isRunning: true, key: `+${start.key}` } : [];
    });
    results = new Map(
      starts.flatMap(({ resource, key }) => {
        const known = results.get(resource);
        return known?.key === key ? [[resource, known]] : [];
      }),
    );
    const guests = plan.starts.filter(isGuest).map((guest) => {
      const peers = guest.canMigrate === true ? parts.peers() : [];
      return { ...guest, targets: peers.filter((peer) => mayRunOn(guest, peer)) };
    });
    const key = [plan.key, ...guests.flatMap(({ resource, targets }) => [resource, ...targets])];
    return { ...plan, key: key.join(), starts, guests };
  }

  async function check(isFresh: boolean): Promise<NodeFacts> {
    if (isFresh) checkedHistory = currentHistory();
    const {
      key,
      needs,
      fenceDevices: devices,
      pvfs2 = null,
      guests = [],
      starts: all,
    } = await update(isFresh);
    const open = all.filter(({ resource }) => {
      const known = results.get(resource)?.facts;
      // Once a running resource has passed, a later complaint about its standbys is a real one
      const isFinal = known?.outcome === "running" && known.detail === "";
      return known === undefined || (isFresh && !isFinal);
    });
    const starts = open.toSorted((a, b) => urgencyOf(a) - urgencyOf(b)).slice(0, STARTS_MAX);
    const isKnown = !isFresh && machine?.key === key;
    if (!isKnown || starts.length > 0) {
      const questions = isKnown ? NO_QUESTIONS : { needs, fenceDevices: devices, pvfs2, guests };
      const facts = await parts.check({ ...questions, starts, wallMs: clock.wallMs() });
      if (!isKnown) machine = { key, facts, atMs: clock.nowMs() };
      const keys = new Map(starts.map((one) => [one.resource, one.key]));
      for (const one of facts.starts)
        results.set(one.resource, { key: keys.get(one.resource)!, facts: one });
    }
    const known = all.flatMap(({ resource }) => results.get(resource)?.facts ?? []);
    const facts = { ...machine!.facts, starts: known };
    const digest = digestOf(facts);
    const sinceMs = digest === last.digest ? last.sinceMs : clock.nowMs();
    last = { digest, sinceMs, hasFault: hasFault(facts), isComplete: known.length === all.length };
    parts.onResult(digest);
    return facts;
  }

  /** The starts that were never checked come first, then the failed ones, then the oldest. */
  function urgencyOf({ resource }: StartNeed): number {
    const facts = results.get(resource)?.facts;
    if (facts === undefined) return -2;
    return isFailedStart(facts) ? -1 : facts.atMs;
  }

  function inTurn(isFresh: boolean): Promise<NodeFacts> {
    const result = running.then(() => check(isFresh));
    running = result.catch(() => null);
    return result;
  }

  const [fresh, cached] = [sharedRun(() => inTurn(true)), sharedRun(() => inTurn(false))];
  return {
    facts: ({ isFresh }) => (isFresh ? fresh() : cached()),
    async tick() {
      // A fault is usually repaired soon after it is found, so the pauses begin short and double
      const faultMs = last.hasFault ? (machine?.atMs ?? 0) - last.sinceMs : intervalMs;
      const ageMs = clock.nowMs() - (machine?.atMs ?? Number.NEGATIVE_INFINITY);
      // A repair usually ends with a cleanup or a start, and both change the history
      const mayBeRepaired = last.hasFault && hasHistoryChanged();
      if (mayBeRepaired || ageMs >= Math.min(faultMs, intervalMs)) await fresh();
      else if (!last.isComplete) await cached();
    },
  };
}

const NO_NEEDS: PreflightNeeds = {
  nodes: [],
  agents: [],
  fenceAgents: [],
  fenceDevices: [],
  alertAgents: [],
  devices: [],
  volumeGroups: [],
  drbd: [],
  addresses: [],
};
const NO_QUESTIONS = { needs: NO_NEEDS, fenceDevices: [] };

function* planOf(cib: Cib, { node, clock, isWitness }: NodeCheckParts): Steps<Plan> {
  const all = preflightNeeds(cib, [], yield* mapInSteps(agentNeeds(cib), (need) => need));
  const needs = isWitness() ? { ...NO_NEEDS, fenceAgents: all.fenceAgents } : all;
  const devices = (isFencingEnabled(cib.root) ? fenceDevices(cib.root) : []).filter(
    (device) => gatewaysFor([device], [node]).length > 0,
  );
  const calls =
    needs.agents.length === 0 ? null : yield* startCallsInSteps(cib, clock.wallMs(), node);
  let prerequisitesOf: ReturnType<typeof prerequisitesIn> | undefined;
  let known: readonly string[] | undefined;
  const secrets = (): readonly string[] => (known ??= secretValues(cib.root));
  const starts = yield* mapInSteps(needs.agents, (need) => {
    const call = calls?.get(need.resource);
    if (call === undefined || !mayRunOn(need, node)) return [];
    const prerequisites = (): ReturnType<StartNeed["prerequisites"]> =>
      (prerequisitesOf ??= prerequisitesIn(cib, needs.agents))(need.resource);
    return { ...need, ...call, prerequisites, secrets, key: JSON.stringify([need.name, call]) };
  });
  const hasPvfs2 = needs.agents.some((need) => need.type === "PVFS2" && mayRunOn(need, node));
  // The checks of PVFS2 also read the groups and constraints
  const version = hasPvfs2 ? epochText(cib.version) : "";
  return {
    configuration: child(cib.root, "configuration"),
    key: hashOf([needs, devices.map(({ parameters }) => parameters), version]),
    needs,
    pvfs2: hasPvfs2 ? cib : null,
    fenceDevices: devices,
    starts: starts.flat(),
  };
}

function faultsOf(facts: NodeFacts): readonly unknown[] {
  const { agents, fenceAgents, fenceSecrets, starts, problems } = facts;
  return [
    ...agents,
    ...fenceAgents.filter((one) => !one.isThere || one.failure !== null || one.missing.length > 0),
    ...fenceSecrets,
    ...facts.wrongTools,
    ...facts.bootStarts,
    ...facts.nfsServers,
    ...facts.lustreTargets,
    ...facts.pvfs2Faults,
    ...facts.pvfs2Names,
    ...facts.guests.flatMap(({ unreachable }) => unreachable.map(({ target }) => target)),
    ...facts.guests.flatMap(({ lacks }) => lacks),
    // An agent's message may differ every time, so only the resource counts
    ...starts.filter(isFailedStart).map(({ resource }) => resource),
    ...problems,
  ];
}

function hasFault(facts: NodeFacts): boolean {
  return faultsOf(facts).length > 0;
}

/** Includes the disks, because only a comparison between nodes shows that one is wrong. */
function digestOf(facts: NodeFacts): string | null {
  const { devices, volumeGroups, drbd, pvfs2Layouts } = facts;
  const guests = facts.guests.map(({ unreachable: _unreachable, ...guest }) => guest);
  const results = [
    ...faultsOf(facts),
    ...devices,
    ...volumeGroups,
    ...drbd,
    ...pvfs2Layouts,
    ...guests,
  ];
  return results.length === 0 ? null : hashOf(results);
}

function hashOf(value: unknown): string {
  return createHash("sha256").update(JSON.stringify(value)).digest("hex").slice(0, 16);
}
