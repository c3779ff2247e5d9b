/** Chooses between Quorate's agent and Debian's of the same name, if no provider is given. */
import { isTrue } from "@quorate/cib";
import { installedAgents, metaDataOf } from "./installed-agents.ts";
import type { AgentEnvironment } from "./remote-agents.ts";

/** How a resource would use its agent. A name may repeat, because rules can select values. */
export interface AgentUse {
  readonly parameters: readonly (readonly [name: string, value: string])[];
  readonly isCloned: boolean;
}

export interface OwnAgent {
  /** Such as `ocf:quorate:Filesystem`. */
  readonly name: string;
  /** Why it cannot replace Debian's agent, such as "does not support mac". Null if it can. */
  readonly objection: string | null;
}

const ANY = /./;
/** The values that our agents refuse, ignore, or understand differently. */
const OTHER_MEANINGS: ReadonlyMap<string, RegExp> = new Map([
  ["Filesystem force_unmount", /move/],
  ["IPaddr2 arp_sender", ANY],
  ["IPaddr2 clusterip_hash", ANY],
  ["IPaddr2 mac", ANY],
  ["IPaddr2 send_arp_opts", ANY],
  ["VirtualDomain hypervisor", /^(?!qemu:\/\/\/system$)/],
  ["VirtualDomain migration_transport", /^(?!(?:ssh|tls|tcp|libssh2?)?$)/],
  ["VirtualDomain shutdown_mode", /(?:^|,)(?!(?:acpi|agent)(?:,|$))./],
  // Debian's agent expects the wrapper, and ours the server
  ["mariadb binary", /[_-]safe$|safe_mysqld$/],
]);

/** Returns null if Quorate has no agent of this type, or it is not installed. */
export async function ownAgentFor(
  environment: AgentEnvironment,
  type: string,
  { parameters, isCloned }: AgentUse,
): Promise<OwnAgent | null> {
  const name = `ocf:quorate:${type}`;
  if (!(await installedAgents(environment, "ocf")).includes(name)) return null;
  const metaData = await metaDataOf(environment, name);
  if (metaData === null) return { name, objection: "does not print its metadata" };
  const known = new Set(metaData.parameters.map((one) => one.name));
  const unsupported = parameters.flatMap(([key, value]) => {
    if (!known.has(key)) return key;
    return OTHER_MEANINGS.get(`${type} ${key}`)?.test(value) ? `${key}=${value}` : [];
  });
  const isSet = (wanted: string): boolean =>
    parameters.some(([key, value]) => key === wanted && isTrue(value));
  if (type === "IPaddr2" && isCloned && (!isSet("unique_clone_address") || isSet("lvs_support")))
    unsupported.push("an address that several nodes share");
  const objection = `does not support ${[...new Set(unsupported)].join(", ")}`;
  return { name, objection: unsupported.length === 0 ? null : objection };
}
