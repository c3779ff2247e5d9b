/** Shows the simulated cluster to the judge of outages every second. Changes and draws nothing. */
import { CLUSTER_STOP_DOCUMENT, configurationOf } from "@quorate/cib";
import { compareEvents } from "@quorate/core";
import { verdictOf } from "@quorate/health";
import { type Replica, transientAttribute } from "@quorate/replica";
import { readState } from "@quorate/scheduler";
import { conditionsOn } from "../checks/conditions.ts";
import { Violation } from "../checks/violation.ts";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";
import { bareNodes } from "./bare-placements.ts";
import { primitiveOf } from "./judge/call.ts";
import type { Check, Reports } from "./judge/judge-health.ts";
import { OutageJudge } from "./judge/outage-judge.ts";
import { type Requests, readRequests } from "./judge/requests.ts";
import type { SiteJudge } from "./judge/site-judge.ts";
import { awaitedBy } from "./judge/wanted-services.ts";
import { operationTimeoutMs } from "./site-cib.ts";
import type { Site } from "./site.ts";

export const SAMPLE_MS = 1_000;
/** Four of the longest monitor interval that a script sets. */
const MONITORS_UNTIL_PROMOTION_MS = 24_000;
/** An executor that is younger than this may be in a crash loop. */
const RESTARTED_MS = 2_000;

interface Reading {
  readonly requests: Requests;
  /** Changes only with the edits that decide what may run. */
  readonly digest: string;
}

interface ExecutorStart {
  readonly session: string | undefined;
  readonly atMs: number;
}

interface Watched {
  readonly site: Site;
  readonly judge: SiteJudge;
  /** The replica of the newest leader, from which `judge` has its configuration. */
  readonly replica: () => Replica | undefined;
  /** Called at each sample, with the time of the last change or fault of the cluster. */
  readonly onSample?: (upheavalAtMs: number) => void;
}

export function watchOutages(world: World, watched: Watched): OutageJudge {
  const { site, judge, replica: newest, onSample } = watched;
  const { queue } = world;
  const timeoutMs = operationTimeoutMs(site.resources);
  const outages = new OutageJudge({
    promotionMs: timeoutMs + MONITORS_UNTIL_PROMOTION_MS,
    get faultMs() {
      return timeoutMs + world.pauseToleranceMs;
    },
  });
  let read: Reading | null = null;
  const executors = new Map<string, ExecutorStart>();
  let [state, changedAtMs, disturbedAtMs] = ["", 0, 0];
  const sample = (): void => {
    queue.after(SAMPLE_MS, sample);
    const replica = newest();
    if (replica === undefined) return;
    const { nowMs } = queue;
    if (read?.requests.rules !== judge.rules) read = readingOf(replica, judge);
    const { requests, digest } = read;
    const faults = new Set([...faultsOf(world, replica), ...restartedExecutors(world, executors)]);
    const stopped = stoppedNodes(replica);
    const dc = world.nodes.get(replica.view.dc ?? "");
    const current = [replica.view.id, dc?.engineSession, digest, stopped, ...faults].join();
    if (current !== state) [state, changedAtMs] = [current, nowMs];
    if (faults.size > 0) disturbedAtMs = nowMs;
    onSample?.(Math.max(changedAtMs, disturbedAtMs));
    let reports: Reports | undefined;
    const objection = outages.observe({
      nowMs,
      requests,
      copies: judge.copies,
      withdrawn: [
        ...stopped,
        ...(replica.run?.turn?.isDrained === true ? [replica.run.turn.node] : []),
      ],
      isStopRequested:
        (replica.documents.get(CLUSTER_STOP_DOCUMENT)?.text ?? "") !== "" ||
        (requests.hasShutdownLock && stopped.length > 0),
      changedAtMs,
      disturbedAtMs,
      bindingRules: () => judge.bindingRules,
      bareNodes: (service) => {
        // The judge of disks checks the third rule
        const awaited = awaitedBy(service.id, requests);
        const isExcused = dc?.engine?.refusals.some(
          ({ rule, resource }) => rule === "disk" && awaited.has(primitiveOf(resource)),
        );
        const { wallMs } = world.time();
        if (isExcused === true || lacksStopOfDeleted(replica, requests, wallMs)) return [];
        return bareNodes(service, replica, wallMs);
      },
      reports: () => (reports ??= reportsOf(world, site, replica)),
    });
    if (objection !== null) throw new Violation(`health: ${objection}`);
  };
  if (site.hasLyingScheduler !== true) queue.after(SAMPLE_MS, sample);
  return outages;
}

/** A stop counts as failed if its executor exits, even if the agent then succeeds. */
function lacksStopOfDeleted(replica: Replica, { rules }: Requests, wallMs: number): boolean {
  if (replica.deletions.length === 0) return false;
  return readState(replica.cib, wallMs).failedOperations.some(
    ({ task, resource }) => task === "stop" && !rules.primitives.has(primitiveOf(resource)),
  );
}

function readingOf({ cib }: Replica, { rules }: SiteJudge): Reading {
  const requests = readRequests(configurationOf(cib.root), rules);
  const managed = [...rules.primitives.values()].map(({ isManaged }) => isManaged);
  return { requests, digest: JSON.stringify([[...requests.allowed], requests.links, managed]) };
}

/** Updates `starts`. An executor that keeps crashing is up at most samples. */
function restartedExecutors(
  { nodes, queue }: World,
  starts: Map<string, ExecutorStart>,
): readonly string[] {
  for (const [name, { services }] of nodes) {
    const session = services.executor?.session;
    if (starts.get(name)?.session !== session) starts.set(name, { session, atMs: queue.nowMs });
  }
  return [...starts].flatMap(([name, { atMs }]) =>
    queue.nowMs - atMs <= RESTARTED_MS ? name : [],
  );
}

function stoppedNodes({ nodes, cib }: Replica): readonly string[] {
  return [...nodes].flatMap(([name, { condition }]) =>
    condition === "left" || (transientAttribute(cib, name, "shutdown") ?? "0") !== "0" ? name : [],
  );
}

/** Names what has a fault now. A machine that is known to be off has none: nothing waits for it. */
function faultsOf(world: World, replica: Replica): readonly string[] {
  const { network, nodes } = world;
  const faulty = [...replica.nodes].filter(([name, { condition }]) => {
    const node = nodes.get(name)!;
    if (!node.powered) return condition !== "fenced" && condition !== "left";
    return !isSound(node, world) || (condition !== "member" && condition !== "left");
  });
  const hasLeader = [...nodes.values()].some(({ engine }) => engine?.raftStatus.role === "leader");
  return [
    ...faulty.map(([name]) => name),
    ...(network.isCalm && network.isWhole ? [] : ["network"]),
    ...(world.power.isFaulty ? ["fence device"] : []),
    ...(hasLeader ? [] : ["quorum"]),
  ];
}

function isSound(node: SimNode, { checker }: World): boolean {
  const hasFault = node.isImpaired || node.isHeld || node.name === checker.lastinglyFaulty;
  return !hasFault && (node.reachableEngine?.tasks ?? null) !== null;
}

function reportsOf(world: World, { kind }: Site, { view }: Replica): Reports {
  const { recipients } = world;
  const events = recipients.received.flatMap(({ sink, event }) =>
    sink === "everything" && event.type.startsWith("cluster.problem") ? event : [],
  );
  const members = view.members.map(({ node }) => node);
  return {
    // Recipients have faults too. Invariant 6 demands the delivery once those have ended
    messages:
      kind === "faults" && recipients.missing !== "" ? null : events.toSorted(compareEvents),
    checks: () => checksOf(world, members),
  };
}

/** Asks those of the nodes that have no fault. */
export function* checksOf(world: World, names: readonly string[] = world.names): Iterable<Check> {
  for (const node of names.map((name) => world.nodes.get(name)!)) {
    if (!isSound(node, world)) continue;
    const conditions = conditionsOn(node);
    yield { node: node.name, verdict: verdictOf(conditions), conditions };
  }
}
