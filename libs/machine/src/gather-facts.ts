/**
 * Gathers facts about this machine for `evaluatePreflight` in @quorate/health. It changes
 * nothing, needs no running cluster, and finishes within `GATHER_MS` plus a few seconds.
 */
import { hostname, uptime } from "node:os";
import { FEATURE_LEVEL } from "@quorate/core";
import {
  type Listener,
  type NodeFacts,
  type PreflightNeeds,
  type ResourceNeed,
  completeFacts,
} from "@quorate/health";
import { type QuorateConfig, freeDiskBytes } from "@quorate/runtime";
import { agentPlacesOf } from "./agents.ts";
import { addressFacts, interfaceFacts } from "./inspect-ip-addresses.ts";
import { agentFacts, alertAgentFacts, fenceAgentFacts } from "./check-installed-agents.ts";
import { detectPlatform } from "./detect-platform.ts";
import { definitionFacts, deviceFacts } from "./inspect-block-devices.ts";
import { bootFacts } from "./inspect-boot.ts";
import { inspectPacemaker } from "./inspect-pacemaker.ts";
import { systemFacts } from "./inspect-system.ts";
import { setupFacts } from "./inspect-setup.ts";
import { localFamily } from "./local-distribution.ts";
import { type Inspector, type Run, createInspector } from "./read-only-command-runner.ts";
import { nameFacts } from "./resolve-host-names.ts";

/**
 * The time limit for starting new checks. Checks that are already running continue until their own
 * timeouts.
 */
export const GATHER_MS = 15_000;
const LATE = "timed out before all checks could run";

export interface Machine {
  readonly node: string;
  /** The Quorate version, or "" if unknown. */
  readonly version: string;
  readonly needs: PreflightNeeds;
  readonly paths: QuorateConfig["paths"];
  readonly run: Run;
  /** Where enabled units and fstab are looked up. Default: /etc. */
  readonly etcDirectory?: string;
}

export interface FactsOptions extends Machine {
  /**
   * Which of the other cluster nodes this node can reach. Null if this node is not a member yet.
   */
  readonly peers: NodeFacts["peers"];
  /** The ports to look up in the firewall. Default: none. */
  readonly listeners?: readonly Listener[];
}

export async function gatherFacts(options: FactsOptions): Promise<NodeFacts> {
  const { node, needs, paths, run, peers } = options;
  const inspector = createInspector(run, GATHER_MS);
  const places = agentPlacesOf(options);
  const [common, system, platform, names, addresses, agents] = await Promise.all([
    commonFacts(inspector, options, () => true),
    systemFacts(inspector, options.listeners ?? []),
    detectPlatform(run),
    nameFacts(inspector, namesOf([...needs.nodes, { name: node }])),
    addressFacts(inspector, namesOf(needs.addresses)),
    agentFacts(inspector, needs.agents, places),
  ]);
  if (inspector.isLate()) inspector.note("answers", LATE);
  const found = { ...common, system, platform, names, addresses, agents };
  return {
    ...found,
    peers,
    space: { path: paths.data, freeBytes: freeDiskBytes(paths.data) },
    pacemaker: await inspectPacemaker(),
    alertAgents: await alertAgentFacts(needs.alertAgents),
    problems: inspector.problems,
  };
}

/** Gathers the facts that the node check needs too: identity, storage, setup and fence agents. */
export async function commonFacts(
  inspector: Inspector,
  { node, version, needs, paths, run, etcDirectory }: Machine,
  isNeeded: (need: ResourceNeed) => boolean,
): Promise<NodeFacts> {
  const places = agentPlacesOf({ node, paths });
  const deviceNames = namesOf(needs.devices.filter(isNeeded));
  const reading = deviceFacts(inspector, deviceNames);
  const [devices, boot, volumeGroups, drbd, fenceAgents, setup] = await Promise.all([
    reading,
    bootFacts(inspector, needs.agents, { run, etcDirectory, devices: reading }),
    definitionFacts(inspector, "volumeGroups", namesOf(needs.volumeGroups.filter(isNeeded))),
    definitionFacts(inspector, "drbd", namesOf(needs.drbd.filter(isNeeded))),
    fenceAgentFacts(inspector, needs.fenceAgents, places),
    setupFacts(inspector, needs.agents.filter(isNeeded), places),
  ]);
  if (devices.length < deviceNames.length) inspector.note("answers", LATE);
  const identity = completeFacts({
    node,
    version,
    featureLevel: FEATURE_LEVEL,
    hostname: hostname(),
    upMs: Math.round(uptime() * 1_000),
    family: localFamily(),
    space: { path: paths.data, freeBytes: null },
    interfaces: await interfaceFacts(),
  });
  return { ...identity, devices, volumeGroups, drbd, fenceAgents, ...setup, ...boot };
}

function namesOf(needs: readonly { readonly name: string }[]): readonly string[] {
  return [...new Set(needs.map(({ name }) => name))];
}
