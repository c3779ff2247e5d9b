/**
 * Describes the obstacles that keep a resource from running, root cause first. An obstacle may lie
 * in the cluster, the resource, the resource's dependencies or the nodes. Pure.
 */
import { type Cib, readClusterOption, readMeta } from "@quorate/cib";
import { OCF_EXIT, ocfExitName } from "@quorate/ocf";
import {
  DISABLED_REASON,
  type NodeReason,
  groupedReasons,
  withoutNodeName,
} from "../assign/reason-text.ts";
import { scoreText } from "../model/score.ts";
import { NO_FENCE_DEVICE_WARNING, unfenceableWarning } from "../report/warnings.ts";
import type { Assignment, Candidate, Decision, FailedOperation } from "../types.ts";
import { writtenMeta } from "./suggested-changes.ts";
import { needsOf } from "./dependencies.ts";
import { plainClone } from "./promotable-clones.ts";
import { type Relations, isPartOf, plainId } from "./related-resources.ts";

export interface ObstacleContext {
  readonly cib: Cib;
  readonly decision: Decision;
  readonly relations: Relations;
  /** The node that was asked about, or null. */
  readonly node: string | null;
  /** True if the resource runs and the question is why it is not promoted. */
  readonly promoted: boolean;
}

interface Obstacle {
  readonly text: string;
  /** Equal for obstacles of different resources that have the same cause. */
  readonly cause?: string;
  /** Set if `text` is a resource's id followed by `predicate`. */
  readonly subject?: string;
  readonly predicate?: string;
}

/**
 * Returns the obstacles, most general first and causes before their effects. Empty if there are
 * none.
 */
export function obstaclesOf(context: ObstacleContext): string[] {
  const own = resourceObstacles(context);
  const reported = [...own, ...nodeObstacles(context, true)];
  const needs = hasObstacle(context) ? neededObstacles(context, reported) : [];
  const found = [
    ...clusterObstacles(context),
    ...own.map(textOf),
    ...needs,
    ...(context.promoted && own.length === 0 ? promotionObstacles(context) : []),
    ...fencingObstacles(context),
    ...nodeObstacles(context, needs.length > 0).map(textOf),
    ...missingStickiness(context),
  ];
  return [...new Set([...found, ...waitObstacles(context, found.length > 0)])];
}

/**
 * Returns notes about a resource that runs as requested, such as being unmanaged or missing an
 * instance.
 */
export function notesOf(context: ObstacleContext): string[] {
  const {
    relations,
    decision: { state },
  } = context;
  const held = state.resources.some(({ id, managed }) => isPartOf(relations, id) && !managed);
  const places =
    relations.instance === "" && context.node === null ? nodeObstacles(context, false) : [];
  return [
    ...(held ? [...clusterObstacles(context), ...resourceObstacles(context).map(textOf)] : []),
    ...places.map(textOf),
  ];
}

function about(subject: string, predicate: string, cause?: string): Obstacle {
  return { text: `${subject} ${predicate}`, subject, predicate, ...(cause && { cause }) };
}

function textOf({ text }: Obstacle): string {
  return text;
}

const NO_QUORUM: Readonly<Record<string, string>> = {
  stop: "all resources are stopped (no-quorum-policy is stop)",
  freeze: "running resources continue, but no others start (no-quorum-policy is freeze)",
  demote: "no resource is promoted or started (no-quorum-policy is demote)",
  suicide: "these nodes fence themselves (no-quorum-policy is suicide)",
};

function clusterObstacles({ decision: { state, warnings } }: ObstacleContext): string[] {
  const { options } = state;
  const policy = readClusterOption("no-quorum-policy", options["no-quorum-policy"]);
  return [
    ...(state.haveQuorum || policy === "ignore"
      ? []
      : [
          `The cluster has no quorum (at most half of the nodes are online): ${NO_QUORUM[policy] ?? `no-quorum-policy is ${policy}`}`,
        ]),
    ...(readClusterOption("maintenance-mode", options["maintenance-mode"])
      ? [
          "The whole cluster is in maintenance (maintenance-mode=true): nothing is started, stopped or moved",
        ]
      : []),
    ...(readClusterOption("stop-all-resources", options["stop-all-resources"])
      ? ["All resources are disabled (stop-all-resources=true)"]
      : []),
    ...warnings.filter((text) => text === NO_FENCE_DEVICE_WARNING),
  ];
}

function resourceObstacles({
  cib,
  decision: { state },
  relations,
  promoted,
}: ObstacleContext): Obstacle[] {
  const lines: Obstacle[] = [];
  let isRoleReported = false;
  const idle = state.nodes.filter(({ maintenance }) => maintenance).map(({ name }) => name);
  for (const id of [
    ...relations.chain,
    ...relations.primitives.filter((one) => !relations.chain.includes(one)),
  ]) {
    const role = writtenMeta(cib, id, "target-role");
    const wanted = readMeta("target-role", role);
    const isDemoted = promoted && (wanted === "Unpromoted" || wanted === "Slave");
    isRoleReported ||= wanted === "Stopped" || isDemoted;
    if (wanted === "Stopped") lines.push(about(id, `is disabled: its target-role is ${role}`));
    if (isDemoted) lines.push(about(id, `must not be promoted: its target-role is ${role}`));
    if (writtenMeta(cib, id, "clone-max") === "0")
      lines.push(about(id, "has no instances: its clone-max is 0"));
    if (!readMeta("is-managed", writtenMeta(cib, id, "is-managed")))
      lines.push(
        about(id, "is unmanaged (is-managed=false): the cluster does not start or stop it"),
      );
    if (readMeta("maintenance", writtenMeta(cib, id, "maintenance")))
      lines.push(about(id, "is in maintenance: the cluster does not start or stop it"));
  }
  for (const own of state.resources.filter(({ id }) => isPartOf(relations, id))) {
    if (own.disabled && !isRoleReported)
      lines.push(
        about(
          relations.id,
          "is disabled: rsc_defaults, its template or a rule sets target-role to Stopped",
        ),
      );
    isRoleReported ||= own.disabled;
    const stopped = state.nodes.find(({ stranded }) => stranded?.includes(own.id))?.name;
    if (stopped !== undefined)
      lines.push({
        text:
          `${own.configId} may still run on the stopped node ${stopped}, and starts nowhere ` +
          `else. Run \`quorate node start ${stopped}\`, or fence the node`,
      });
    else if (own.blocked && own.runningOn.length > 1 && !hasFailedStop(own.configId, state))
      lines.push({
        text:
          `Its multiple-active is block: stop ${own.configId} manually on all nodes but one, ` +
          `then run \`quorate resource cleanup ${own.configId}\``,
      });
    else if (own.blocked) lines.push(blockage(own.configId, state.failedOperations));
    else if (!own.managed && idle.some((node) => own.runningOn.includes(node)))
      lines.push({
        text:
          `${own.runningOn.join(", ")} is in maintenance: ` +
          `the cluster does not start or stop ${own.configId} there`,
      });
    else if (!own.managed && lines.length === 0 && hasNoMaintenance(state))
      lines.push(
        about(own.configId, "is currently unmanaged: the cluster does not start or stop it"),
      );
  }
  return lines;
}

/**
 * True if maintenance mode (of the cluster or of a node) can be ruled out as the reason why a
 * resource is unmanaged.
 */
function hasNoMaintenance({ options, nodes, resources }: Decision["state"]): boolean {
  const maintained = nodes.some(({ maintenance }) => maintenance);
  return (
    !readClusterOption("maintenance-mode", options["maintenance-mode"]) &&
    !maintained &&
    resources.some(({ managed }) => managed)
  );
}

function hasFailedStop(id: string, { failedOperations }: Decision["state"]): boolean {
  return failedOperations.some(({ resource, task }) => task === "stop" && plainId(resource) === id);
}

export function blockedText(id: string, failed: readonly FailedOperation[]): string {
  return blockage(id, failed).text;
}

function blockage(id: string, failed: readonly FailedOperation[]): Obstacle {
  const failures = failed.filter(({ resource }) => plainId(resource) === id);
  const worst = failures.find(({ task }) => task === "stop") ?? failures[0];
  if (worst === undefined) return about(id, "is blocked: the cluster does not start or stop it");
  return about(id, `is blocked: ${failureText(worst)}; ${blockingRule(worst)}`);
}

function blockingRule({ task, rc }: FailedOperation): string {
  if (task !== "stop") return `on-fail is block for ${task}`;
  if (rc === OCF_EXIT.stopBlocked)
    return "no node is fenced for that, and it is not started anywhere else";
  const fence =
    rc === OCF_EXIT.neverRun
      ? "is not fenced merely because an agent could not be run"
      : "cannot be fenced";
  return `it may still be active there, and the node ${fence}, so it is not started anywhere else`;
}

/** Describes a failed operation, such as `start of db on n1 failed: disk full (rc=1, error)`. */
export function failureText({
  task,
  resource,
  node,
  rc,
  status,
  exitReason,
  intervalMs,
}: FailedOperation): string {
  const what = task === "monitor" && intervalMs === 0 ? "probe" : task;
  const late = status === "Timed Out";
  return `${what} of ${plainId(resource)} on ${node} ${late ? "timed out" : "failed"}${exitReason === "" ? "" : `: ${exitReason}`}${late ? "" : ` (rc=${rc}, ${ocfExitName(rc)})`}`;
}

/**
 * True if a primitive of the resource is blocked, or is not assigned to the requested node (to any
 * node, if none was requested). For a clone, one assigned instance is enough.
 */
function hasObstacle({
  decision: { assignments, actions, state },
  relations,
  node,
}: ObstacleContext): boolean {
  const own = assignments.filter(({ resource }) => isPartOf(relations, resource));
  const away = own.filter(({ to }) => (node === null ? to === null : to !== node));
  const missing = relations.kind === "clone" ? away.length === own.length : away.length > 0;
  const placed = new Set(own.flatMap(({ resource, to }) => (to === null ? [] : resource)));
  const stuck = actions.some(
    ({ resource, blocked, task }) =>
      isPartOf(relations, resource) && (blocked || (task === "Stop" && placed.has(resource))),
  );
  return (
    missing ||
    stuck ||
    state.resources.some(({ id, blocked }) => blocked && isPartOf(relations, id))
  );
}

/**
 * Describes the resource's dependencies that cannot run themselves. Such a dependency is the root
 * cause of the resource not running. A cause that is already `reported` is left out.
 */
function neededObstacles(context: ObstacleContext, reported: readonly Obstacle[]): string[] {
  const { id } = context.relations;
  return needsOf(context.cib, context.relations).flatMap(({ relations, promoted }) => {
    const needed: ObstacleContext = { ...context, relations, promoted };
    const [first] = hasObstacle(needed)
      ? [...resourceObstacles(needed), ...nodeObstacles(needed, true)]
      : [];
    if (first !== undefined) {
      const { text, cause, subject, predicate } = first;
      if (cause !== undefined && reported.some((one) => one.cause === cause)) return [];
      if (subject === relations.id) return [`${subject}, on which ${id} depends, ${predicate}`];
      if (reported.some((one) => one.text === text)) return [];
      return [`${id} depends on ${relations.id}, and ${asClause(text)}`];
    }
    const clone = promoted ? plainClone(context.decision, relations) : null;
    if (clone !== null)
      return [
        `${id} needs a promoted instance of ${relations.id}, and there is none: ` +
          `${clone} does not have the meta attribute promotable=true`,
      ];
    return promoted
      ? promotionObstacles(needed).map(
          (text) =>
            `${id} needs a promoted instance of ${relations.id}, and there is none` +
            `${context.node === null ? "" : ` on ${context.node}`}: ${text}`,
        )
      : [];
  });
}

/** Lower-cases the first word of a sentence, so that it can follow other text. */
export function asClause(sentence: string): string {
  return sentence.replace(/^(?:The|All|Fencing|Its) /, (word) => word.toLowerCase());
}

/** Explains why no instance is promoted, on the requested node or on any node. */
function promotionObstacles({
  decision: { assignments },
  relations,
  node,
}: ObstacleContext): string[] {
  const own = assignments.filter(
    ({ resource, to }) =>
      isPartOf(relations, resource) && to !== null && (node === null || to === node),
  );
  if (own.some(({ role }) => role === "Promoted")) return [];
  const reasons = own.flatMap(({ to, promotion }) =>
    promotion === undefined || to === null
      ? []
      : [{ node: to, reason: promotion.obstacle ?? promotion.reason }],
  );
  return reasons.length === 0 ? [] : [reasonText(reasons)];
}

/**
 * Describes unclean nodes that must be fenced first: nodes where the resource may still run, and
 * any other node that the decision waits for.
 */
function fencingObstacles({ decision, relations }: ObstacleContext): string[] {
  const { state, fencing, warnings } = decision;
  const own = state.resources.filter(({ id }) => isPartOf(relations, id));
  return state.nodes
    .filter(({ unclean }) => unclean)
    .flatMap(({ name }) => {
      const planned = fencing.find(({ node }) => node === name);
      const runsThere = own.some(({ runningOn }) => runningOn.includes(name));
      const subject = runsThere ? `${relations.id} may still run on ${name}` : `${name} is unclean`;
      if (planned !== undefined)
        return [
          `${subject}: ${planned.cause}. ${name} has to be fenced before ${relations.id} may start elsewhere`,
        ];
      const cannot = state.haveQuorum
        ? "it cannot be fenced"
        : "it cannot be fenced without quorum";
      return runsThere || warnings.includes(unfenceableWarning(name))
        ? [
            `${subject}, and ${cannot}: resources that may be running there are not started elsewhere`,
          ]
        : [];
    });
}

/**
 * Explains why the requested node is excluded or outscored. Without a requested node, explains why
 * all nodes are excluded.
 */
function nodeObstacles(context: ObstacleContext, primaryIsReported: boolean): Obstacle[] {
  const {
    decision: { assignments, state },
    relations,
    node,
  } = context;
  const own = assignments.filter(({ resource }) => isPartOf(relations, resource));
  const isReported = (one: Candidate): boolean =>
    one.excluded !== null && !isRedundantExclusion(one, relations, primaryIsReported);
  const unassigned = own.filter(isUnassigned);
  if (node === null) {
    const first = unassigned.filter(
      (one, at) =>
        !unassigned.slice(0, at).some((before) => instanceOf(before) === instanceOf(one)),
    );
    const lines = first.flatMap((one) => noNodeText(state, one, one.candidates.filter(isReported)));
    return lines.length === 0 ? surplusInstances(state, relations, own) : lines;
  }
  if (own.some(({ to }) => to === node) && relations.kind !== "group") return [];
  const places = unassigned.length > 0 ? [] : placedElsewhere(context, own);
  if (places.length > 0) return places;
  // If the user asked about one specific instance, another instance occupying the node is worth
  // reporting.
  const isCause =
    relations.instance === "" ? isReported : (one: Candidate): boolean => one.excluded !== null;
  const lines = (
    unassigned.length > 0 && relations.kind !== "group"
      ? unassigned
      : own.filter(({ to }) => to !== node)
  ).flatMap((one) => nodeText(one, node, isCause));
  // Group members usually share an obstacle, so report it only once.
  const withoutId = ({ text, predicate }: Obstacle): string => predicate ?? text;
  return [
    ...onlyInstance(context, own),
    ...lines.filter(
      (line, at) => lines.findIndex((other) => withoutId(other) === withoutId(line)) === at,
    ),
  ];
}

function isUnassigned({ to, reason }: Assignment): boolean {
  return to === null && reason !== DISABLED_REASON;
}

/** Reports that a clone has more instances than its nodes can run. */
function surplusInstances(
  state: Decision["state"],
  { id, instance, primitives }: Relations,
  own: readonly Assignment[],
): Obstacle[] {
  const unassigned = own.filter(isUnassigned);
  const [first] = unassigned;
  if (
    first === undefined ||
    first.candidates.length === 0 ||
    !first.candidates.every((one) => one.exclusion?.ban?.source === "clone")
  )
    return [];
  if (instance !== "") return noNodeText(state, first, first.candidates);
  const reasons = first.candidates.map(({ node, exclusion }) => ({
    node,
    reason: exclusion?.reason ?? "",
  }));
  const [surplus, all] = [unassigned.length / primitives.length, own.length / primitives.length];
  const cause = `on every node, ${reasonText(reasons)}`;
  return [{ text: `${surplus} of ${all} instances of ${id} cannot run: ${cause}`, cause }];
}

/** Reports that a clone's only instance is assigned to another node. */
function onlyInstance(
  { decision: { state }, relations, node }: ObstacleContext,
  own: readonly Assignment[],
): Obstacle[] {
  const [first] = own;
  const isClone = state.tree.some(
    ({ id, kind }) => kind === "clone" && relations.chain.includes(id),
  );
  const isOne = relations.instance === "" && own.length === relations.primitives.length;
  if (!isClone || !isOne || first === undefined || first.to === null) return [];
  const fits = first.candidates.some(
    (one) =>
      one.node === node && (one.excluded === null || one.exclusion?.ban?.source === "colocation"),
  );
  return fits ? [{ text: `The only instance is assigned to ${first.to} (clone-max is 1)` }] : [];
}

/**
 * Reports that all instances are assigned to other nodes, or that the resource runs in a bundle.
 */
function placedElsewhere(
  { decision: { state }, relations, node }: ObstacleContext,
  own: readonly Assignment[],
): Obstacle[] {
  const places = [...new Set(own.flatMap(({ to }) => to ?? []))].join(", ");
  const bundle = state.tree.find(
    ({ id, kind }) => kind === "bundle" && relations.chain.includes(id),
  );
  if (bundle !== undefined)
    return [
      about(relations.id, `runs in containers, which count as separate nodes: ${places}`, places),
    ];
  const count = own.length / relations.primitives.length;
  const fits =
    own[0]?.candidates.some((one) => one.node === node && one.excluded === null) === true;
  const cause = `${places} (clone-max is ${count})`;
  return count > 1 && fits
    ? [{ text: `All ${count} instances are assigned to other nodes: ${cause}`, cause }]
    : [];
}

/** Explains why a resource is not assigned to this node. */
function nodeText(
  { resource, to, candidates }: Assignment,
  node: string,
  isReported: (one: Candidate) => boolean,
): Obstacle[] {
  const id = plainId(resource);
  const [chosen, asked] = [
    candidates.find((one) => one.node === to),
    candidates.find((one) => one.node === node),
  ];
  if (asked === undefined) return [about(id, `is not allowed on ${node}`, "not allowed")];
  if (isReported(asked)) return [cannotUse(id, { node, reason: asked.exclusion?.reason ?? "" })];
  if (asked.excluded !== null || chosen === undefined || chosen.score < asked.score) return [];
  const [own, best] = [scoreText(asked.score), scoreText(chosen.score)];
  const [verdict, cause] =
    chosen.score === asked.score
      ? ["is no better", `both have score ${own}`]
      : ["has a lower score", `${own} versus ${best}`];
  return [{ text: `${node} ${verdict} for ${id} than ${chosen.node}: ${cause}`, cause }];
}

function cannotUse(id: string, { node, reason }: NodeReason): Obstacle {
  return about(id, `cannot use ${node}: ${reason}`, reason);
}

/** Returns the instance suffix, such as ":1". The members of a group share it. */
function instanceOf({ resource }: Assignment): string {
  return resource.slice(plainId(resource).length);
}

function noNodeText(
  { nodes }: Decision["state"],
  { resource, candidates }: Assignment,
  reported: readonly Candidate[],
): Obstacle[] {
  const id = plainId(resource);
  if (nodes.length === 0) {
    const cause =
      "the CIB has none yet. A running cluster adds its nodes " +
      "automatically; to try one out, use `quorate simulate --node-up NAME`";
    return [{ text: `There is no node for ${id}: ${cause}`, cause }];
  }
  if (candidates.length === 0) {
    const cause =
      "the cluster is opt-in (symmetric-cluster=false), and no location constraint enables a node";
    return [about(id, `is not allowed on any node: ${cause}`, cause)];
  }
  if (candidates.some(({ excluded }) => excluded === null)) return [];
  const reasons = reported.flatMap(({ node, exclusion }) =>
    exclusion === undefined ? [] : { node, reason: withoutNodeName(node, exclusion.reason) },
  );
  const [first] = reasons;
  if (first === undefined) return [];
  if (reasons.length === 1) return [cannotUse(id, first)];
  const grouped = reasonText(reasons);
  if (reasons.some(({ reason }) => reason !== first.reason))
    return [about(id, `cannot run on any node (${grouped})`, grouped)];
  const state = reported[0]?.exclusion?.state;
  const cause = state === undefined ? grouped : `all are ${withoutNodeName(first.node, state)}`;
  return [about(id, `cannot run on any node: ${cause}`, cause)];
}

/** Formats the reasons. If all nodes have the same reason, omits the node names. */
function reasonText(reasons: readonly NodeReason[]): string {
  const [first] = reasons;
  return first !== undefined && reasons.every(({ reason }) => reason === first.reason)
    ? first.reason
    : groupedReasons(reasons);
}

/**
 * True if the reason why the node is excluded need not be reported: either another instance of the
 * clone occupies the node, or the exclusion comes from a colocation whose primary is already
 * explained.
 */
function isRedundantExclusion(
  candidate: Candidate,
  { primitives, chain }: Relations,
  primaryIsReported: boolean,
): boolean {
  const term = candidate.exclusion?.ban;
  if (term?.source === "clone") return true;
  return (
    term?.source === "colocation" &&
    !term.isAntiColocation &&
    (primaryIsReported || (primitives.length > 1 && chain.includes(plainId(term.id))))
  );
}

/**
 * If a healthy resource is about to move, points out that the resource has no stickiness. Such
 * moves often surprise users.
 */
function missingStickiness({
  decision: { actions, assignments },
  relations,
}: ObstacleContext): string[] {
  return actions
    .filter(({ task, resource }) => task === "Move" && isPartOf(relations, resource))
    .flatMap(({ resource, from }) => {
      const here = assignments
        .find((one) => one.resource === resource)
        ?.candidates.find(({ node }) => node === from);
      const free =
        here !== undefined &&
        here.excluded === null &&
        !here.terms.some(({ source }) => source === "stickiness");
      return free
        ? [
            `Nothing keeps ${plainId(resource)} on ${from}: its resource-stickiness is 0, ` +
              "so it moves to any node with a higher score or fewer resources",
          ]
        : [];
    });
}

/**
 * Reports the resource's actions that wait for an unrunnable action. If another obstacle was
 * already reported (`isReported`), reports only the actions that were omitted from the graph.
 */
function waitObstacles({ decision, relations }: ObstacleContext, isReported: boolean): string[] {
  const waiting = isReported
    ? []
    : decision.actions.filter(({ resource, blocked }) => blocked && isPartOf(relations, resource));
  const stuck = (decision.stuckWarnings ?? []).filter(({ key }) =>
    relations.primitives.some((id) => key.startsWith(`${id}_`)),
  );
  return [
    ...waiting.map(
      ({ task, resource, causes }) =>
        `${task} of ${plainId(resource)} is blocked${causes.length === 0 ? "" : `: ${causes.join("; ")}`}`,
    ),
    ...stuck.map(textOf),
  ];
}
