/** Debian's fence agents, the tools that they call, and the servers that they talk to. */
import { dirname, join } from "node:path";
import { findDebianProgram } from "@quorate/fixtures/debian-programs";

export interface FencePrograms {
  /** The directory of the fence agents. */
  readonly agents: string;
  /** The directory of `snmpget`, `snmpset` and `snmpwalk`. */
  readonly snmpTools: string;
  readonly kdumpSend: string;
  readonly ipmitool: string;
  readonly ipmiSim: string;
  readonly snmpd: string;
  readonly ping: string;
}

/**
 * Returns null if a package is unavailable. Installed packages are ignored, so that the tests
 * behave the same where nothing is installed.
 */
export async function findFencePrograms(): Promise<FencePrograms | null> {
  const find = (name: string, from: string): Promise<string | null> =>
    findDebianProgram({ package: from, name }, []);
  const [agent, snmpget, ipmitool, ipmiSim, snmpd, ping] = await Promise.all([
    find("fence_kdump", "fence-agents"),
    find("snmpget", "snmp"),
    find("ipmitool", "ipmitool"),
    find("ipmi_sim", "openipmi"),
    find("snmpd", "snmpd"),
    find("ping", "iputils-ping"),
  ]);
  if (agent === null || snmpget === null || ipmitool === null) return null;
  if (ipmiSim === null || snmpd === null || ping === null) return null;
  const agents = dirname(agent);
  const kdumpSend = join(agents, "..", "usr", "libexec", "fence-agents", "fence_kdump_send");
  return { agents, snmpTools: dirname(snmpget), kdumpSend, ipmitool, ipmiSim, snmpd, ping };
}
