/**
 * The node check: gathers the facts that decide whether this machine could take over resources and
 * fence its peers. Unlike `gatherFacts` it probes no address, so it can be repeated. It uses the
 * network only to resolve the names of PVFS2 servers, and to log in to libvirt on other nodes.
 */
import type { Cib } from "@quorate/cib";
import { type Fact, type AgentNeed, type NodeFacts, mayRunOn } from "@quorate/health";
import { type AgentPlaces, agentPlacesOf, findOcfAgent } from "./agents.ts";
import { type DeviceWithSecrets, fenceSecretFacts } from "./check-fence-secrets.ts";
import { type GuestNeed, guestFacts } from "./check-guests.ts";
import { type StartNeed, VALIDATE_MS_MAX, startFacts } from "./check-start.ts";
import { type Machine, commonFacts } from "./gather-facts.ts";
import { pvfs2Facts } from "./inspect-pvfs2.ts";
import { inspectWatchdog } from "./inspect-watchdog.ts";
import { createInspector } from "./read-only-command-runner.ts";

/** The time limit for starting checks. */
const START_LIMIT_MS = 8_000;
/** The last check may query an agent's metadata, and then validate. */
export const CHECK_MS_MAX: number = START_LIMIT_MS + 5_000 + VALIDATE_MS_MAX;

export interface NodeCheckOptions extends Machine {
  /** Most urgent first. Those for which no time is left are missing from the result. */
  readonly starts: readonly StartNeed[];
  readonly fenceDevices: readonly DeviceWithSecrets[];
  /** The CIB whose PVFS2 servers are checked. Default: none. */
  readonly pvfs2?: Pick<Cib, "root"> | null;
  /** The virtual machines that may run here. Default: none. */
  readonly guests?: readonly GuestNeed[];
  readonly watchdogDevice?: string | null;
  /** False below feature level 10, where a resource's `secret:NAME` is literal. Default: true. */
  readonly resolvesSecrets?: boolean;
  readonly wallMs: number;
}

export async function checkNode(options: NodeCheckOptions): Promise<NodeFacts> {
  const { node, needs, paths, run, pvfs2 = null, watchdogDevice = null, wallMs: atMs } = options;
  const { resolvesSecrets = true } = options;
  const inspector = createInspector(run, START_LIMIT_MS);
  const places = agentPlacesOf({ node, paths });
  const [common, ofPvfs2, fenceSecrets, starts, watchdog, guests] = await Promise.all([
    commonFacts(inspector, options, (need) => mayRunOn(need, node)),
    pvfs2 === null ? {} : pvfs2Facts(inspector, pvfs2),
    fenceSecretFacts(inspector, options.fenceDevices, places),
    startFacts(inspector, options.starts, { places, atMs, resolvesSecrets }),
    watchdogDevice === null ? ("unknown" as const) : inspectWatchdog(watchdogDevice, run),
    guestFacts(inspector, options.guests ?? [], places),
  ]);
  const agents = await absentAgents(needs.agents, places);
  const { problems } = inspector;
  return { ...common, ...ofPvfs2, agents, atMs, starts, fenceSecrets, watchdog, guests, problems };
}

async function absentAgents(
  needs: readonly AgentNeed[],
  { resourceAgents }: AgentPlaces,
): Promise<readonly Fact<"agents">[]> {
  const absent: Fact<"agents">[] = [];
  for (const need of new Map(needs.map((one) => [one.name, one])).values()) {
    if (need.standard === "ocf" && (await findOcfAgent(need, resourceAgents)) === null)
      absent.push({ agent: need.name, isThere: false, missing: [] });
  }
  return absent;
}
