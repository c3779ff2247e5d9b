/** What first-cluster.test.ts needs beside the checkout. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { findDebianProgram } from "../../peers/debian-programs.ts";

/** The CIB of 2008; it is no part of this project. */
export const DOCUMENT: string = join(
  import.meta.dirname,
  "../../../../shared/reference/cib/cib-2008-fixed.xml",
);

export interface FirstClusterPrograms {
  readonly ipmiSim: string;
  /** Where nodes have a program, and where it is here. */
  readonly installed: Readonly<Record<string, string>>;
}

/**
 * Null: the test is skipped. Before the tests' private network is entered, as that leads nowhere.
 */
export async function findFirstClusterPrograms(): Promise<FirstClusterPrograms | null> {
  if (!existsSync(DOCUMENT)) return null;
  const find = (name: string, from: string): Promise<string | null> =>
    findDebianProgram({ package: from, name });
  const ipmiSim = await find("ipmi_sim", "openipmi");
  const installed = {
    "usr/bin/ipmitool": await find("ipmitool", "ipmitool"),
    "usr/lib/stonith/plugins/external/ipmi": await find("external/ipmi", "cluster-glue"),
    // IPaddr needs these
    "usr/bin/gawk": await find("gawk", "gawk"),
    "usr/sbin/ifconfig": await find("ifconfig", "net-tools"),
    "usr/bin/ping": await find("ping", "iputils-ping"),
  };
  const found = Object.entries(installed).flatMap(([path, program]) =>
    program === null ? [] : [[path, program] as const],
  );
  const isWhole = ipmiSim !== null && found.length === Object.keys(installed).length;
  return isWhole ? { ipmiSim, installed: Object.fromEntries(found) } : null;
}
