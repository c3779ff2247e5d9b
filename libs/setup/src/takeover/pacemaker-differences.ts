/**
 * The deliberate differences from a running Pacemaker. docs/reference/pacemaker-differences.md
 * gives the reasons, and the twin (docs/internals/tests.md) fails on any difference that is not
 * listed here.
 */
import { type Cib, child, serializeXml } from "@quorate/cib";

export interface PacemakerDifference {
  readonly id: string;
  readonly text: string;
  /** Matches the XML of the configurations that the difference can concern. Default: all. */
  readonly concerns?: RegExp;
}

const FENCING = /class="stonith"/;
const ORDERS = /<group |<rsc_order /;
const ALERTS = /<alert /;

export const PACEMAKER_DIFFERENCES: readonly PacemakerDifference[] = [
  {
    id: "verified-reboot",
    text: "a reboot is carried out as off, status and on",
    concerns: FENCING,
  },
  {
    id: "standby-stays-off",
    text: "a node in standby that is fenced stays off",
    concerns: FENCING,
  },
  {
    id: "unknown-fencing",
    text: "a fencing whose result was lost is reported as failed, and repeated",
    concerns: FENCING,
  },
  {
    id: "manual-confirmation",
    text: "stonith_admin --confirm asks whether the node really is off",
    concerns: FENCING,
  },
  {
    id: "unfencing",
    text: "a node is unfenced once for each boot, and never through a power switch",
    concerns: /"unfencing"/,
  },
  {
    id: "without-quorum",
    text: "a node without quorum stops its resources itself, and shows the last agreed status",
  },
  {
    id: "no-waiting",
    text: "the cluster decides again while operations run, and ignores transition-delay",
  },
  {
    id: "action-limit",
    text: "a change of node-action-limit takes effect at once",
    concerns: /"node-action-limit"/,
  },
  {
    id: "failures-count",
    text: "failed probes, migrations and custom actions count, and keep their reasons",
  },
  { id: "failed-start", text: "after a failed start the role is Unknown, not Started" },
  { id: "restart-loops", text: "a daemon that fails soon after each start moves to another node" },
  { id: "retries", text: "a start that has failed on every node is tried again for 10 minutes" },
  {
    id: "reload",
    text: "a resource can reload after a probe too, and a failed reload restarts it in place",
  },
  {
    id: "missing-agent",
    text: 'an agent that has worked is retried if it reports "not installed"',
  },
  {
    id: "slow-monitor",
    text: "a slow monitor is interrupted for a notification",
    concerns: /"notify"/,
  },
  {
    id: "stopped-device",
    text: "a stopped node is not fenced for a fence device that it ran",
    concerns: FENCING,
  },
  {
    id: "unmanaged-dependent",
    text: "unmanaging a colocated resource does not move a primary",
    concerns: /"promotable"|<master /,
  },
  {
    id: "migration-spares",
    text: "a failed or overtaken live migration does not restart a healthy resource",
    concerns: /"allow-migrate"/,
  },
  {
    id: "users-first",
    text: "a resource is stopped or demoted only after its users on the same node",
    concerns: ORDERS,
  },
  {
    id: "unmanaged-user",
    text: "a resource keeps running under an unmanaged or blocked user",
    concerns: ORDERS,
  },
  {
    id: "unexpected-only",
    text: "with stop_unexpected, a resource is started on a node that has no copy",
    concerns: /stop_unexpected/,
  },
  {
    id: "interleaved-promotion",
    text: "an interleaved instance is promoted beside the primary that it waits for",
    concerns: /"interleave".*<rsc_order [^>]*then-action="promote"/s,
  },
  {
    id: "banned-dependent",
    text: "a dependent attracts no promotion to a node from which its group is banned",
    concerns: /"promotable".*<rsc_location [^>]*score="-INFINITY"/s,
  },
  {
    id: "interleaved-apart",
    text: "an interleaved clone avoids all instances of a clone that it should not run with",
    concerns: /"interleave".*<rsc_colocation [^>]*score="-/s,
  },
  {
    id: "interleaved-unpaired",
    text: "an interleaved instance without a partner obeys its order, and disturbs no other",
    concerns: /"interleave".*<rsc_order /s,
  },
  {
    id: "interleaved-node-max",
    text: "interleaved clones are paired only if their clone-node-max is the same",
    concerns: /"clone-node-max"/,
  },
  {
    id: "blocked-instance",
    text: "a colocated resource leaves a node on which an order keeps its clone stopped",
    concerns: /<(clone|master) .*<rsc_order /s,
  },
  {
    id: "cloned-group",
    text: "a move does not stop all instances of a cloned group, and orders await its members",
    concerns: /<(clone|master) (?:(?!<\/\1>).)*<group /s,
  },
  {
    id: "optional-order",
    text: "an optional order does not make a resource wait for a silent node",
    concerns: /<(rsc_order|resource_set) [^>]*(kind="Optional"|score="0")/,
  },
  {
    id: "exit-codes",
    text: 'an unknown exit code is kept, and "degraded" is shown while it lasts',
  },
  { id: "recovered-failure", text: "a demote does not revive a failure that was recovered" },
  { id: "stop-parameters", text: "the stop after a failed start gets that start's parameters" },
  { id: "held-definition", text: "a resource is probed and demoted as it was started" },
  { id: "probes-after-maintenance", text: "resources are probed when their maintenance ends" },
  { id: "looks", text: "the other nodes are checked for a copy before each start or promotion" },
  { id: "attachment", text: "a service leaves a node that has lost the network of its address" },
  { id: "old-failures", text: "a healthy probe ends the failures of an unmanaged period" },
  { id: "possible-copy", text: "a failed probe on a spare node does not stop the running copy" },
  { id: "rejected-definition", text: "a failed stop of what never ran blocks, and fences no node" },
  { id: "new-nodes", text: "no change of the CIB adds a node" },
  {
    id: "kept-properties",
    text: "a replacement of the CIB keeps the protected properties that it lacks",
  },
  {
    id: "last-node",
    text: "a standby or ban that leaves a service no node gives a warning, and then an alarm",
  },
  { id: "stopped-node", text: "the end of maintenance does not get a stopped node fenced" },
  {
    id: "former-order",
    text: "a removed order holds for the stops that its removal causes",
    concerns: ORDERS,
  },
  { id: "deleted-resource", text: "a deleted resource stops in order, under its last definition" },
  {
    id: "attributes",
    text: "transient attributes are stored without dampening, and last until the node reboots",
  },
  {
    id: "agent-environment",
    text: "agents see Pacemaker 2.1.5, a few more variables, and no log settings",
  },
  {
    id: "alerts",
    text: "alerts come from one node, are retried, and report only changes and failures",
    concerns: ALERTS,
  },
  {
    id: "verified-stop",
    text: "the stop of a unit or an init script fails if its processes are left",
    concerns: /class="(systemd|lsb|service)"/,
  },
];

export function differencesConcerning({ root }: Cib): readonly PacemakerDifference[] {
  const xml = serializeXml(child(root, "configuration") ?? root);
  return PACEMAKER_DIFFERENCES.filter(({ concerns }) => concerns?.test(xml) ?? true);
}
