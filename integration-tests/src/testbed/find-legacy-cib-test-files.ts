/** Finds the external files and programs that first-cluster.test.ts needs. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { findDebianProgram } from "@quorate/fixtures/debian-programs";

/** The path of the CIB from 2008, which is not part of this project. */
export const DOCUMENT: string = join(
  import.meta.dirname,
  "../../../../shared/reference/cib/cib-2008-fixed.xml",
);

export interface FirstClusterPrograms {
  readonly ipmiSim: string;
  /** Maps the path that nodes expect for each program to its actual path on the host. */
  readonly installed: Readonly<Record<string, string>>;
}

/**
 * Returns null if the CIB or a program is unavailable, and the test must be skipped. Call this
 * function before entering the private network, where nothing can be downloaded.
 */
export async function findFirstClusterPrograms(): Promise<FirstClusterPrograms | null> {
  if (!existsSync(DOCUMENT)) return null;
  const find = (name: string, from: string): Promise<string | null> =>
    findDebianProgram({ package: from, name });
  const ipmiSim = await find("ipmi_sim", "openipmi");
  const installed = {
    "usr/bin/ipmitool": await find("ipmitool", "ipmitool"),
    "usr/lib/stonith/plugins/external/ipmi": await find("external/ipmi", "cluster-glue"),
  };
  const found = Object.entries(installed).flatMap(([path, program]) =>
    program === null ? [] : [[path, program] as const],
  );
  const isWhole = ipmiSim !== null && found.length === Object.keys(installed).length;
  return isWhole ? { ipmiSim, installed: Object.fromEntries(found) } : null;
}
