/**
 * Compares the table of agents with the metadata of every fence agent of Debian 12 and 13. The
 * table follows the agents' code, so each difference from their metadata is listed with its reason.
 */
import { parseMetaData } from "@quorate/ocf";
import { describe, expect, test } from "vitest";
import { debianFenceMetadata } from "@quorate/fixtures/debian-fence-agents";
import { AGENT_TABLE } from "../../../../libs/fencing-gateway/src/agents/agent-table.ts";
import type { AgentTraits } from "../../../../libs/fencing-gateway/src/agents/agent-traits.ts";

/** The facts that both the table and the metadata state. */
interface Facts {
  readonly off: boolean;
  readonly status: boolean;
  readonly list: boolean;
  readonly automatic: boolean;
  readonly onTarget: boolean;
  readonly method: boolean;
  readonly plug: boolean;
  readonly portAsIp: boolean;
  readonly missingAsOff: boolean;
  readonly disableTimeout: boolean;
  /** True if the agent isolates. The metadata then has `on` and `off`, but no `reboot`. */
  readonly isolates: boolean;
}

const LOOKS_LIKE_BMC = "it does not declare its plug, so the library describes it as a BMC";
const NEEDS_PLUG = "list crashes without a plug";
const EXPIRES = "it reads a timeout of 0 as expired";
const UNUSED = "it declares the parameter, but never reads it";

/** Why the table contradicts the metadata. A key `AGENT SUITE` applies to one release only. */
const EXCEPTIONS: Readonly<Record<string, Partial<Record<keyof Facts, string>>>> = {
  fence_amt: { method: "the cycle succeeds without running amttool" },
  fence_cdu: { list: NEEDS_PLUG },
  fence_cisco_ucs: { list: "it lists distinguished names, but a plug is a bare profile name" },
  fence_compute: { isolates: "it only changes a record in OpenStack" },
  fence_crosslink: { list: "list is not implemented", plug: "it pings a fixed address" },
  fence_docker: { method: "the cycle always fails, after the restart" },
  fence_eaton_ssh: { list: "list always crashes" },
  fence_ecloud: { list: "list is not implemented", status: "status exits with 0 for off too" },
  fence_hds_cb: { missingAsOff: UNUSED },
  "fence_ibm_powervs bookworm": { method: "only the newer version has a cycle" },
  fence_ironic: { list: "it lists the UUIDs of instances, but a plug names a bare-metal node" },
  fence_ldom: { disableTimeout: EXPIRES },
  fence_nutanix_ahv: { method: "the cycle always fails, after two resets" },
  fence_ovh: { list: "it rejects list" },
  fence_powerman: { plug: LOOKS_LIKE_BMC, portAsIp: LOOKS_LIKE_BMC },
  fence_raritan: { list: "list is not implemented" },
  fence_raritan_px3: { list: NEEDS_PLUG, disableTimeout: EXPIRES },
  fence_sbd: { status: "status reads the slot, not the power" },
  fence_skalar: { list: "it lists names, but a plug is a UUID" },
  fence_vmware: { list: LOOKS_LIKE_BMC, plug: LOOKS_LIKE_BMC, portAsIp: LOOKS_LIKE_BMC },
  fence_vmware_vcloud: { list: "it lists descriptions, but a plug is a UUID" },
  fence_zvmip: { method: UNUSED, missingAsOff: UNUSED },
};

/** Parameters that an agent accepts, but leaves out of its metadata. */
const UNDECLARED: Readonly<Record<string, readonly string[]>> = { fence_scsi: ["nodename"] };
const WITHOUT_METADATA = "fence_ack_manual";
const NOT_IN_DEBIAN = [
  "fence_amt_ws",
  "fence_aws_vpc_net",
  "fence_hetzner_cloud",
  "fence_heuristics_resource",
  "fence_ilo6",
  "redfish",
];

const releases = await Promise.all(
  ["bookworm", "trixie"].map(async (suite) => ({
    suite,
    agents: await debianFenceMetadata(suite),
  })),
);

describe.for(releases)("$suite", ({ suite, agents }) => {
  const described = [...(agents ?? [])].filter(([agent]) => agent !== WITHOUT_METADATA);

  // Skipped without programs from Debian's archive
  test.skipIf(agents === null)("every agent is in the table", () => {
    expect([...agents!.keys()].filter((agent) => !AGENT_TABLE.has(agent))).toEqual([]);
  });

  test.for(described)("%s agrees with its metadata, but for its exceptions", ([agent, xml]) => {
    const traits = AGENT_TABLE.get(agent)!;
    const metadata = readMetadata(xml);
    const table = factsOf(traits);
    const facts = Object.keys(table) as (keyof Facts)[];
    const differing = facts.filter((fact) => table[fact] !== metadata.facts[fact]);
    const excepted = Object.keys({ ...EXCEPTIONS[agent], ...EXCEPTIONS[`${agent} ${suite}`] });
    expect(differing.toSorted()).toEqual(excepted.toSorted());

    const named = [...traits.machineParameters, ...traits.variants.map((one) => one.parameter)];
    const undeclared = named.filter((name) => !metadata.parameters.has(name));
    expect(undeclared).toEqual(UNDECLARED[agent] ?? []);
  });
});

test.skipIf(releases.some(({ agents }) => agents === null))(
  "the table has no unexplained agents that Debian lacks",
  () => {
    const isShipped = (agent: string): boolean => releases.some(({ agents }) => agents!.has(agent));
    const others = [...AGENT_TABLE.keys()].filter((agent) => !isShipped(agent));
    expect(others.toSorted()).toEqual(NOT_IN_DEBIAN);
  },
);

function factsOf(traits: AgentTraits): Facts {
  const varies = (name: string): boolean => traits.variants.some((one) => one.parameter === name);
  return {
    off: traits.hasOff,
    status: traits.confirmation === "status",
    list: traits.hasList,
    automatic: traits.needsUnfencing,
    onTarget: traits.unfencesOnTarget,
    method: traits.hasCycle,
    plug: traits.addressing === "plug",
    portAsIp: varies("port_as_ip"),
    missingAsOff: varies("missing_as_off"),
    disableTimeout: traits.canDisableTimeouts,
    isolates: traits.effect === "isolates",
  };
}

function readMetadata(xml: string): { facts: Facts; parameters: ReadonlySet<string> } {
  const parsed = parseMetaData(xml);
  if (!parsed.ok) throw new Error(`unreadable metadata: ${parsed.error.message}`);
  const actions = new Set(parsed.value.actions.map(({ name }) => name));
  const parameters = new Set(parsed.value.parameters.map(({ name }) => name));
  const on = /<action name="on"[^>]*>/.exec(xml)?.[0] ?? "";
  const facts = {
    off: actions.has("off"),
    status: actions.has("status"),
    list: actions.has("list"),
    automatic: on.includes('automatic="1"'),
    onTarget: on.includes('on_target="1"'),
    method: parameters.has("method"),
    plug: parameters.has("port") && !parameters.has("port_as_ip"),
    portAsIp: parameters.has("port_as_ip"),
    missingAsOff: parameters.has("missing_as_off"),
    disableTimeout: parameters.has("disable_timeout"),
    isolates: actions.has("on") && !actions.has("reboot"),
  };
  return { facts, parameters };
}
