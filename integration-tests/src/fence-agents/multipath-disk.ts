/** A shared disk with persistent reservations, as `fake-mpathpersist.sh` keeps them. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { type FencingCluster, NODES } from "./fencing-cluster.ts";

const MPATHPERSIST = join(import.meta.dirname, "fake-mpathpersist.sh");
/** Reserved for local use. The agent requires a block device, but nothing opens it. */
const MAJOR = "240";

export interface MultipathDisk {
  /** The statement of the `fence_mpath` device `reservations`. */
  readonly device: string;
  /** Returns the registered keys, sorted. */
  keys(): readonly string[];
}

/** Returns the node's reservation key. */
export function keyOf(node: string): string {
  return `a${NODES.indexOf(node) + 1}`;
}

/** The disk appends `register key KEY on NODE` and `remove key KEY` to the journal. */
export function makeMultipathDisk({ layout, journal }: FencingCluster): MultipathDisk {
  const dir = mkdtempSync(join(layout.dir, "multipath-"));
  const disk = join(dir, "mpatha");
  mkdirSync(join(dir, "keys"));
  symlinkSync(journal.file, join(dir, "journal"));
  execFileSync("mknod", [disk, "b", MAJOR, "0"]);
  const map = NODES.map((node) => `${node}:${keyOf(node)}`).join(";");
  return {
    device:
      `primitive reservations stonith:fence_mpath params devices=${disk} ` +
      `mpathpersist_path=${MPATHPERSIST} pcmk_host_map="${map}"`,
    keys: () => readdirSync(join(dir, "keys")).toSorted(),
  };
}
