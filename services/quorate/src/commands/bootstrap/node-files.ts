/** Reads and writes the node files that `quorate init` and `join` create. */
import { mkdir, readdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { CommandFailure, EXIT } from "@quorate/cli";
import type { ClusterNetwork } from "@quorate/core";
import type { QuorateConfig } from "@quorate/runtime";
import { CONFIG_DIRECTORY, clusterYaml } from "@quorate/setup";

export interface Membership {
  readonly cluster: string;
  readonly node: string;
}

export interface NodeFiles extends Membership {
  readonly clusterKey: string;
  readonly network: ClusterNetwork;
}

export interface ExistingNode extends Membership {
  /** True if the cluster manages the node's addresses and keys (`secure: true`). */
  readonly secure: boolean;
  /** True if the policy-engine has stored data on this machine. */
  readonly hasStore: boolean;
  /** The locally stored network configuration, or null if there is none. */
  readonly network: ClusterNetwork | null;
}

const CONFIG_FILE = `${CONFIG_DIRECTORY}/quorate.yaml`;

/**
 * Returns this machine's existing node setup, or null if it is not a node.
 * @throws QuorateError if quorate.yaml is invalid
 * @throws CommandFailure if node data exists without a quorate.yaml
 */
export async function findNode(): Promise<ExistingNode | null> {
  const { exists, findNetwork, loadConfig } = await import("@quorate/runtime");
  if (!(await exists(CONFIG_FILE))) {
    const { data } = await pathsOf({ cluster: "none", node: "none" });
    if ((await storeIn(data)).length === 0) return null;
    const advice =
      "restore its quorate.yaml, or move the directory away if the node has left its cluster";
    throw new CommandFailure(EXIT.exists, `${data} contains data from an earlier node: ${advice}`);
  }
  const { cluster, node, secure, paths } = loadConfig({ file: CONFIG_FILE, env: {} });
  const store = await storeIn(paths.data);
  const { network } = findNetwork(paths);
  return { cluster, node, secure, hasStore: store.length > 0, network };
}

function storeIn(data: string): Promise<readonly string[]> {
  return readdir(join(data, "policy-engine")).catch(() => []);
}

/** Returns the default file paths of a node that `quorate init` or `quorate join` set up. */
export async function pathsOf(membership: Membership): Promise<QuorateConfig["paths"]> {
  const { parseConfig } = await import("@quorate/runtime");
  const text = clusterYaml(membership) + placeholderNetwork(membership.node);
  return parseConfig({ file: CONFIG_FILE, text, env: {} }).paths;
}

/**
 * Writes the node's key, network and NATS files, and then quorate.yaml. quorate.yaml comes last,
 * because its presence marks the machine as a node. An existing quorate.yaml is kept, because it
 * may have custom settings.
 */
export async function writeNodeFiles(files: NodeFiles): Promise<void> {
  const { exists, readKeyRing, writeBusFiles, writeDurable, writeNetwork } =
    await import("@quorate/runtime");
  const text = clusterYaml(files);
  const paths = await pathsOf(files);
  try {
    await mkdir(dirname(paths.keyFile), { recursive: true, mode: 0o700 });
    await mkdir(paths.data, { recursive: true, mode: 0o700 });
    await writeDurable(paths.keyFile, `${files.clusterKey}\n`, 0o600);
    await writeNetwork(paths, files.network);
    const ring = await readKeyRing(paths);
    await writeBusFiles({ ...files, paths, ring, now: new Date() });
    if (!(await exists(CONFIG_FILE))) await writeDurable(CONFIG_FILE, text, 0o644);
  } catch (error) {
    const { path, code } = error as NodeJS.ErrnoException;
    if (path === undefined || code === undefined) throw error;
    throw new CommandFailure(EXIT.cannotCreate, `${path} cannot be written: ${code}`);
  }
}

/** Placeholder network settings, so that the configuration parses before the network is stored. */
function placeholderNetwork(node: string): string {
  const nodes = JSON.stringify([{ name: node, address: "0.0.0.0" }]);
  return `nodes: ${nodes}\nnats: { servers: [ "tls://0.0.0.0:4222" ] }\n`;
}
