/**
 * Gathers facts about this machine for `evaluatePreflight` in @quorate/health. It changes
 * nothing, needs no running cluster, and finishes within `GATHER_MS` plus a few seconds.
 */
import { hostname, uptime } from "node:os";
import { FEATURE_LEVEL } from "@quorate/core";
import type { Listener, NodeFacts, PeerFacts, PreflightNeeds } from "@quorate/health";
import { type QuorateConfig, freeDiskBytes } from "@quorate/runtime";
import { agentPlacesOf } from "./agents.ts";
import { addressFacts, interfaceFacts } from "./inspect-ip-addresses.ts";
import {
  agentFacts,
  alertAgentFacts,
  fenceAgentFacts,
  unitFacts,
} from "./check-installed-agents.ts";
import { detectPlatform } from "./detect-platform.ts";
import { deviceFacts, drbdFacts, volumeGroupFacts } from "./inspect-block-devices.ts";
import { inspectPacemaker } from "./inspect-pacemaker.ts";
import { systemFacts } from "./inspect-system.ts";
import { wrongToolFacts } from "./inspect-tools.ts";
import { localFamily } from "./local-distribution.ts";
import { type Run, createInspector } from "./read-only-command-runner.ts";
import { nameFacts } from "./resolve-host-names.ts";

/**
 * The time limit for starting new checks. Checks that are already running continue until their own
 * timeouts.
 */
export const GATHER_MS = 15_000;

export interface FactsOptions {
  readonly node: string;
  /** The Quorate version, or "" if unknown. */
  readonly version: string;
  readonly needs: PreflightNeeds;
  readonly paths: QuorateConfig["paths"];
  readonly run: Run;
  /**
   * Which of the other cluster nodes this node can reach. Null if this node is not a member yet.
   */
  readonly peers: readonly PeerFacts[] | null;
  /** The ports to look up in the firewall. Default: none. */
  readonly listeners?: readonly Listener[];
  /** Where enabled units are looked up. Default: /etc. */
  readonly etcDirectory?: string;
}

export async function gatherFacts(options: FactsOptions): Promise<NodeFacts> {
  const { node, version, needs, paths, run, peers } = options;
  const inspector = createInspector(run, GATHER_MS);
  const places = agentPlacesOf({ node, paths });
  const names = needs.nodes.map(({ name }) => name);
  const system = systemFacts(inspector, options.listeners ?? []);
  const [interfaces, platform] = await Promise.all([interfaceFacts(), detectPlatform(run)]);
  const [found, devices, volumeGroups, drbd, addresses, agents, fenceAgents, units, wrongTools] =
    await Promise.all([
      nameFacts(inspector, unique([...names, node])),
      deviceFacts(inspector, namesOf(needs.devices)),
      volumeGroupFacts(inspector, namesOf(needs.volumeGroups)),
      drbdFacts(inspector, namesOf(needs.drbd)),
      addressFacts(inspector, namesOf(needs.addresses), interfaces),
      agentFacts(inspector, needs.agents, places),
      fenceAgentFacts(inspector, needs.fenceAgents, places),
      unitFacts(inspector, needs.agents, options),
      wrongToolFacts(inspector, needs.agents, places),
    ]);
  if (inspector.isLate()) inspector.note("answers", "timed out before all checks could run");
  return {
    node,
    version,
    featureLevel: FEATURE_LEVEL,
    hostname: hostname(),
    upMs: Math.round(uptime() * 1_000),
    platform,
    family: localFamily(),
    system: await system,
    space: { path: paths.data, freeBytes: freeDiskBytes(paths.data) },
    interfaces,
    names: found,
    peers,
    devices,
    volumeGroups,
    drbd,
    addresses,
    agents,
    ...units,
    wrongTools,
    pacemaker: await inspectPacemaker(),
    fenceAgents,
    alertAgents: await alertAgentFacts(needs.alertAgents ?? []),
    problems: inspector.problems,
  };
}

function namesOf(needs: readonly { readonly name: string }[]): readonly string[] {
  return unique(needs.map(({ name }) => name));
}

function unique(names: readonly string[]): readonly string[] {
  return [...new Set(names)];
}
