/**
 * The node check: gathers the facts that decide whether this machine could take over resources and
 * fence its peers. Unlike `gatherFacts` it sends nothing to the network, so it can be repeated.
 */
import { hostname, uptime } from "node:os";
import { FEATURE_LEVEL } from "@quorate/core";
import {
  type AgentFacts,
  type AgentNeed,
  type NodeFacts,
  type PreflightNeeds,
  type ResourceNeed,
  mayRunOn,
} from "@quorate/health";
import type { QuorateConfig } from "@quorate/runtime";
import { type AgentPlaces, agentPlacesOf, findOcfAgent } from "./agents.ts";
import { type DeviceWithSecrets, fenceSecretFacts } from "./check-fence-secrets.ts";
import { fenceAgentFacts } from "./check-installed-agents.ts";
import { type StartNeed, VALIDATE_MS_MAX, startFacts } from "./check-start.ts";
import { deviceFacts, drbdFacts, volumeGroupFacts } from "./inspect-block-devices.ts";
import { interfaceFacts } from "./inspect-ip-addresses.ts";
import { localFamily } from "./local-distribution.ts";
import { type Run, createInspector } from "./read-only-command-runner.ts";

/** The time limit for starting checks. */
const START_LIMIT_MS = 8_000;
/** The last check may query an agent's metadata, and then validate. */
export const CHECK_MS_MAX: number = START_LIMIT_MS + 5_000 + VALIDATE_MS_MAX;

export interface NodeCheckOptions {
  readonly node: string;
  readonly version: string;
  readonly needs: PreflightNeeds;
  /** Most urgent first. Those for which no time is left are missing from the result. */
  readonly starts: readonly StartNeed[];
  readonly fenceDevices: readonly DeviceWithSecrets[];
  readonly paths: QuorateConfig["paths"];
  readonly run: Run;
  readonly wallMs: number;
}

export async function checkNode(options: NodeCheckOptions): Promise<NodeFacts> {
  const { node, version, needs, paths, run, wallMs: atMs } = options;
  const inspector = createInspector(run, START_LIMIT_MS);
  const places = agentPlacesOf({ node, paths });
  const own = (list: readonly ResourceNeed[]): readonly string[] => [
    ...new Set(list.filter((need) => mayRunOn(need, node)).map(({ name }) => name)),
  ];
  const deviceNames = own(needs.devices);
  const [devices, volumeGroups, drbd, fenceAgents, fenceSecrets, starts] = await Promise.all([
    deviceFacts(inspector, deviceNames),
    volumeGroupFacts(inspector, own(needs.volumeGroups)),
    drbdFacts(inspector, own(needs.drbd)),
    fenceAgentFacts(inspector, needs.fenceAgents, places),
    fenceSecretFacts(inspector, options.fenceDevices, places),
    startFacts(inspector, options.starts, { places, atMs }),
  ]);
  if (devices.length < deviceNames.length)
    inspector.note("answers", "timed out before all checks could run");
  return {
    node,
    version,
    featureLevel: FEATURE_LEVEL,
    hostname: hostname(),
    upMs: Math.round(uptime() * 1_000),
    family: localFamily(),
    space: { path: paths.data, freeBytes: null },
    interfaces: await interfaceFacts(),
    names: [],
    peers: null,
    devices,
    volumeGroups,
    drbd,
    addresses: [],
    agents: await absentAgents(needs.agents, places),
    fenceAgents,
    alertAgents: [],
    atMs,
    starts,
    fenceSecrets,
    problems: inspector.problems,
  };
}

async function absentAgents(
  needs: readonly AgentNeed[],
  { resourceAgents }: AgentPlaces,
): Promise<readonly AgentFacts[]> {
  const absent: AgentFacts[] = [];
  for (const need of new Map(needs.map((one) => [one.name, one])).values()) {
    if (need.standard === "ocf" && (await findOcfAgent(need, resourceAgents)) === null)
      absent.push({ agent: need.name, isThere: false, missing: [] });
  }
  return absent;
}
