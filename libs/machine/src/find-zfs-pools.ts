/**
 * Looks for all ZFS pools of a standby with one read of the disks' labels. The validation of
 * `ocf:heartbeat:ZFS` checks the same with `zpool import`, but once for each pool. Every such call
 * tries to load every visible pool, under the lock that the imports of a failover need.
 */
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import type { AgentCall } from "./agent-validator.ts";
import { type AgentPlaces, findOcfAgent } from "./agents.ts";
import type { Inspector } from "./read-only-command-runner.ts";

/** `undecided`: the agent must validate the resource. */
export type FindPool = (call: AgentCall) => Promise<"found" | "timed-out" | "undecided">;
/** The names of the pools, or null after a timeout. */
type Pools = readonly string[] | null;

const LIST_LABELS = ["-c", "/dev/null", "-t", "TYPE=zfs_member", "-s", "LABEL", "-o", "value"];
const SEARCH_DIRECTORY = /-d\s*(\/\S+)/g;

/** The result remembers its scans, so make a new one for each check. */
export function poolFinder(inspector: Inspector, { resourceAgents }: AgentPlaces): FindPool {
  const scans = new Map<string, Promise<Pools>>();
  return async (call) => {
    if (call.name !== "ocf:heartbeat:ZFS") return "undecided";
    const { pool = "", importargs = "" } = call.parameters;
    const hasOtherOptions = importargs.replaceAll(SEARCH_DIRECTORY, "").trim() !== "";
    if (hasOtherOptions || (await findOcfAgent(call, resourceAgents)) === null) return "undecided";
    if (!scans.has(importargs)) scans.set(importargs, scan(inspector, importargs));
    const pools = await scans.get(importargs)!;
    if (pools === null) return "timed-out";
    return pools.includes(pool) ? "found" : "undecided";
  };
}

async function scan({ call }: Inspector, importargs: string): Promise<Pools> {
  const devices: string[] = [];
  for (const [, directory = ""] of importargs.matchAll(SEARCH_DIRECTORY)) {
    const names = await readdir(directory).catch(() => []);
    if (names.length === 0) return [];
    devices.push(...names.map((name) => join(directory, name)));
  }
  const [zfs, labels] = await Promise.all([
    // Fails if ZFS itself does not work here, for example without its kernel module
    call("zpool", ["list", "-H", "-o", "name"]),
    call("blkid", [...LIST_LABELS, ...devices]),
  ]);
  if (zfs.timedOut || labels.timedOut) return null;
  return zfs.code === 0 ? (labels.stdout.match(/.+/g) ?? []) : [];
}
