/**
 * Defines the resources of the PVFS2 server groups (see "2007 document" in
 * docs/reference/glossary.md), for tests with root and for tests without root.
 */
import { execFile } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import type { GroupAgents } from "./cluster-cib.ts";
import { installation } from "@quorate/fixtures/installation";
import type { Layout } from "./cluster-addresses-and-paths.ts";

const run = promisify(execFile);
export const PVFS2_PORT = 3334;
const DISK_SIZE = "16M";

/**
 * The providers of the IPaddr2 and Filesystem agents for tests with root: "quorate" for our agents,
 * "heartbeat" for Debian's.
 */
export const AGENT_PROVIDERS = ["quorate", "heartbeat"] as const;
export type AgentProvider = (typeof AGENT_PROVIDERS)[number];

export interface Disks {
  readonly devices: readonly string[];
  release(): Promise<void>;
}

/** Creates one ext4 loop device per group. Needs root. */
export async function makeLoopDisks(layout: Layout): Promise<Disks> {
  mkdirSync(layout.sharedDir, { recursive: true });
  const devices: string[] = [];
  for (const group of layout.virtualAddresses.keys()) {
    const image = join(layout.sharedDir, `disk${group}.img`);
    await run("truncate", ["-s", DISK_SIZE, image]);
    await run("mkfs.ext4", ["-q", "-F", image]);
    devices.push((await run("losetup", ["-f", "--show", image])).stdout.trim());
  }
  return {
    devices,
    async release() {
      for (const device of devices) await run("losetup", ["-d", device]).catch(() => undefined);
    },
  };
}

/** The directory in which the demo's address agent records the owner of each address. */
export function addressBook(layout: Layout): string {
  return join(layout.sharedDir, "addresses");
}

/** The directory that fakes the disk of a group. */
export function directoryDisk(layout: Layout, group: number): string {
  return join(layout.sharedDir, `disk${group}`);
}

export function mountPoint(layout: Layout, group: number): string {
  return join(layout.dir, "mnt", `server${group}`);
}

/** Creates directories as fake disks, which needs no root. */
export function makeDirectoryDisks(layout: Layout): Disks {
  const devices = layout.virtualAddresses.map((_, group) => directoryDisk(layout, group));
  for (const device of [...devices, addressBook(layout)]) mkdirSync(device, { recursive: true });
  return { devices, release: () => Promise.resolve() };
}

/** Writes the PVFS2 configuration, and returns the resource definitions for the groups. */
export function groupAgents(
  layout: Layout,
  options: { kind: "loopback" | "namespaces"; disks: Disks; provider?: AgentProvider },
): GroupAgents {
  const { kind, disks, provider = "quorate" } = options;
  const mountOf = (group: number): string => mountPoint(layout, group);
  const addressOf = (group: number): string => layout.virtualAddresses[group]!;
  const fsconfig = join(layout.dir, "pvfs2-fs.conf");
  if (kind === "namespaces")
    for (const group of layout.virtualAddresses.keys())
      mkdirSync(mountOf(group), { recursive: true });
  else mkdirSync(join(layout.dir, "mnt"), { recursive: true });
  writeFileSync(fsconfig, fsConfig(layout, mountOf));
  const standin = (name: string): string =>
    join(installation.root, "deploy", "ocf", "standin", name);
  const ocf = (
    provider: string,
    type: string,
    parameters: Record<string, string>,
    monitorSeconds: number,
  ): ReturnType<GroupAgents["address"]> => ({
    class: "ocf",
    provider,
    type,
    parameters,
    monitorSeconds,
  });
  return {
    address: (group) =>
      kind === "namespaces"
        ? ocf(
            provider,
            "IPaddr2",
            { ip: addressOf(group), cidr_netmask: String(layout.networkBits), nic: "eth0" },
            10,
          )
        : ocf(
            "quorate",
            "DemoAddress",
            { ip: addressOf(group), statedir: addressBook(layout) },
            10,
          ),
    filesystem: (group) =>
      kind === "namespaces"
        ? ocf(
            provider,
            "Filesystem",
            { device: disks.devices[group]!, directory: mountOf(group), fstype: "ext4" },
            20,
          )
        : ocf(
            "quorate",
            "DemoFilesystem",
            { device: disks.devices[group]!, directory: mountOf(group), fstype: "demo" },
            20,
          ),
    daemon: (group) =>
      ocf(
        "quorate",
        "PVFS2",
        {
          fsconfig,
          alias: `server${group}`,
          ip: addressOf(group),
          port: String(PVFS2_PORT),
          fsname: "pvfs2-fs",
          daemon: standin("pvfs2-standin-server"),
          checkutil: standin("pvfs2-standin-check"),
        },
        10,
      ),
  };
}

function fsConfig(layout: Layout, mountOf: (group: number) => string): string {
  const groups = [...layout.virtualAddresses.keys()];
  const aliases = groups.map(
    (group) => `\tAlias server${group} tcp://${layout.virtualAddresses[group]}:${PVFS2_PORT}`,
  );
  const options = groups.map(
    (group) =>
      `<ServerOptions>\n\tServer server${group}\n\tDataStorageSpace ${mountOf(group)}/storage\n\tMetadataStorageSpace ${mountOf(group)}/storage\n</ServerOptions>`,
  );
  return `<Defaults>\n\tTCPBindSpecific yes\n</Defaults>\n<Aliases>\n${aliases.join("\n")}\n</Aliases>\n${options.join("\n")}\n<Filesystem>\n\tName pvfs2-fs\n</Filesystem>\n`;
}
