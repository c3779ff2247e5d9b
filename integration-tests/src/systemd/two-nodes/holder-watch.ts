/**
 * Asks the machines' kernels who has the address and the file system of the group `web`. The
 * cluster's status cannot tell, because a node without quorum shows outdated data.
 */
import { readFileSync, readlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import type { SystemdMachine } from "../machines/machine.ts";
import { ADDRESS } from "../machines/node-config-files.ts";
import type { ObservedCluster } from "../machines/observed-cluster.ts";

const INTERVAL_MS = 50;
/** For each resource, the file under /proc/PID that shows it, and the text there. */
const TRACES = {
  address: { file: "net/fib_trie", text: `|-- ${ADDRESS}\n` },
  disk: { file: "mountinfo", text: " /var/www/html " },
} as const;
type Resource = keyof typeof TRACES;
const RESOURCES = Object.keys(TRACES) as readonly Resource[];

export interface HolderWatch {
  /** Returns what the machines have now, such as "node1 disk". */
  holdings(): readonly string[];
  /** Ends the watch. Returns one line for each resource that two machines had at the same time. */
  stop(): readonly string[];
}

export function watchHolders({ machines }: ObservedCluster): HolderWatch {
  const all = [...machines.values()];
  const doubles = new Map<Resource, string>();
  const timer = setInterval(() => {
    for (const resource of RESOURCES) {
      const [first, second] = all.filter((machine) => has(machine, resource));
      // Read the first machine again: the resource may have moved between the two reads
      if (second === undefined || doubles.has(resource) || !has(first!, resource)) continue;
      const time = new Date().toISOString();
      doubles.set(resource, `${time}: ${resource} is on ${first!.name} and ${second.name}`);
    }
  }, INTERVAL_MS);
  return {
    holdings: () =>
      all.flatMap((machine) =>
        RESOURCES.filter((one) => has(machine, one)).map((one) => `${machine.name} ${one}`),
      ),
    stop() {
      clearInterval(timer);
      return [...doubles.values()];
    },
  };
}

function has(machine: SystemdMachine, resource: Resource): boolean {
  const { file, text } = TRACES[resource];
  try {
    // `root` is a link to /proc/PID/root of the machine's init process
    return readFileSync(join(dirname(readlinkSync(machine.root)), file), "utf8").includes(text);
  } catch (error) {
    const isOff = ["ENOENT", "ESRCH", "EINVAL"].includes((error as { code?: string }).code ?? "");
    if (isOff) return false;
    throw error;
  }
}
