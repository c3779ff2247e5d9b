/** The alert agents that ClusterLabs ships as samples, and what they call, as Debian has them. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { unpackDebianPackage } from "../../peers/debian-package.ts";
import { findDebianProgram } from "../../peers/debian-programs.ts";
import { installation } from "./installation.ts";

export interface AlertSamples {
  /** Holds `alert_file.sh.sample` and the others. */
  readonly agents: string;
  /** Folders with the MIB of the traps, and with those that it rests on. */
  readonly mibs: readonly string[];
  readonly snmptrap: string;
  readonly snmptrapd: string;
  /** Sends mails. */
  readonly msmtp: string;
}

/**
 * Null: they cannot be had. Before the tests' private network is entered, as that leads nowhere.
 */
export async function findAlertSamples(): Promise<AlertSamples | null> {
  const home = join(installation.cacheDir, "debian", "pacemaker-common");
  const agents = join(home, "usr/share/pacemaker/alerts");
  if (!existsSync(agents)) {
    await unpackDebianPackage("pacemaker-common", home).catch(() => undefined);
  }
  const snmptrap = await findDebianProgram({ package: "snmp", name: "snmptrap" });
  const snmptrapd = await findDebianProgram({ package: "snmptrapd", name: "snmptrapd" });
  const msmtp = await findDebianProgram({ package: "msmtp", name: "msmtp" });
  if (snmptrap === null || snmptrapd === null || msmtp === null || !existsSync(agents)) return null;
  const general = join(installation.root, "node_modules", "net-snmp", "lib", "mibs");
  return { agents, mibs: [join(home, "usr/share/snmp/mibs"), general], snmptrap, snmptrapd, msmtp };
}
