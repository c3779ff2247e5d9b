/** Finds Debian's copies of ClusterLabs' sample alert agents, and the programs that they call. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { unpackDebianPackage } from "@quorate/fixtures/debian-package";
import { findDebianProgram } from "@quorate/fixtures/debian-programs";
import { installation } from "@quorate/fixtures/installation";

export interface AlertSamples {
  /** The directory with `alert_file.sh.sample` and the other samples. */
  readonly agents: string;
  /** The directories with the MIB of the traps and the MIBs that it imports. */
  readonly mibs: readonly string[];
  readonly snmptrap: string;
  readonly snmptrapd: string;
  /** The path of the mail client. */
  readonly msmtp: string;
}

/**
 * Returns null if the sample agents or their programs are unavailable. Call this function before
 * entering the private network, where nothing can be downloaded.
 */
export async function findAlertSamples(): Promise<AlertSamples | null> {
  const home = join(installation.cacheDir, "debian", "pacemaker-common");
  const agents = join(home, "usr/share/pacemaker/alerts");
  if (!existsSync(agents)) {
    await unpackDebianPackage("pacemaker-common", home).catch(() =>
      process.stderr.write("Skipping tests: no Debian package pacemaker-common\n"),
    );
  }
  const snmptrap = await findDebianProgram({ package: "snmp", name: "snmptrap" });
  const snmptrapd = await findDebianProgram({ package: "snmptrapd", name: "snmptrapd" });
  const msmtp = await findDebianProgram({ package: "msmtp", name: "msmtp" });
  if (snmptrap === null || snmptrapd === null || msmtp === null || !existsSync(agents)) return null;
  const general = join(installation.root, "node_modules", "net-snmp", "lib", "mibs");
  return { agents, mibs: [join(home, "usr/share/snmp/mibs"), general], snmptrap, snmptrapd, msmtp };
}
