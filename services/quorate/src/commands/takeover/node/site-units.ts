/** Finds the site's own systemd units that refer to `pacemaker.service`. Changes nothing. */
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { inPrivateDirectory } from "./pacemaker-tools.ts";
import { installationDirectory, runProgram } from "./run-program.ts";
import { PACEMAKER } from "./swap-services.ts";

export interface SiteUnits {
  /** The units that are ordered before Pacemaker, and therefore before Quorate. */
  readonly ordered: readonly string[];
  /** The units with a dependency on Pacemaker, or of Pacemaker, that Quorate does not inherit. */
  readonly dependent: readonly string[];
}

const DEPENDENCIES = "Requires,Wants,BindsTo,RequiredBy,WantedBy,BoundBy,ConsistsOf,Before";
/** The units that Pacemaker's own unit file and systemd's defaults connect it with. */
const STOCK =
  /^(?:quorate[-.].*|(?:corosync|dbus|sbd)\.service|.*\.slice|(?:sysinit|shutdown|multi-user|resource-agents-deps)\.target)$/;
/** The generator orders the scopes of containers on every machine, by a prefix of their names. */
const ALL_CONTAINERS = "-.scope";

export async function siteUnits(): Promise<SiteUnits> {
  const generator = join(installationDirectory(), "deploy/crm-tools/quorate-orderings");
  const dropIns = await inPrivateDirectory(async (directory) => {
    await runProgram("sh", [generator, directory]);
    return readdir(directory);
  });
  const args = ["show", "--value", `--property=${DEPENDENCIES}`, PACEMAKER];
  const related = new Set((await runProgram("systemctl", args)).match(/\S+/g));
  return {
    ordered: dropIns
      .map((name) => name.replace(/\.d$/, ""))
      .filter((name) => !name.endsWith(ALL_CONTAINERS))
      .toSorted(),
    dependent: [...related].filter((name) => !STOCK.test(name)).toSorted(),
  };
}
