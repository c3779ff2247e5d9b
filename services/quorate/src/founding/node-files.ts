/** The files of a node whose cluster has its addresses: written by `quorate init` and `join`. */
import { mkdir, readdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { CommandFailure, EXIT } from "@quorate/cli";
import type { ClusterNetwork } from "@quorate/core";
import type { QuorateConfig } from "@quorate/runtime";
import { CONFIG_FOLDER, clusterYaml } from "@quorate/setup";

export interface Membership {
  readonly cluster: string;
  readonly node: string;
}

export interface NodeFiles extends Membership {
  readonly clusterKey: string;
  readonly network: ClusterNetwork;
}

export interface FoundNode extends Membership {
  /** Its addresses and keys are the cluster's. */
  readonly secure: boolean;
  /** Its policy-engine has run here. */
  readonly hasStore: boolean;
  /** Null: it has none. */
  readonly network: ClusterNetwork | null;
}

const CONFIG_FILE = `${CONFIG_FOLDER}/quorate.yaml`;

/**
 * What this machine is already; null: no node. @throws QuorateError when its configuration has
 * errors, CommandFailure when it was a node, and still has the data
 */
export async function findNode(): Promise<FoundNode | null> {
  const { exists, findNetwork, loadConfig } = await import("@quorate/runtime");
  if (!(await exists(CONFIG_FILE))) {
    const { data } = await pathsOf({ cluster: "none", node: "none" });
    if ((await storeIn(data)).length === 0) return null;
    const advice =
      "put its quorate.yaml back, or move that folder away if it has left its cluster for good";
    throw new CommandFailure(EXIT.exists, `${data} has the data of a node: ${advice}`);
  }
  const { cluster, node, secure, paths } = loadConfig({ file: CONFIG_FILE, env: {} });
  const store = await storeIn(paths.data);
  const { network } = findNetwork(paths);
  return { cluster, node, secure, hasStore: store.length > 0, network };
}

function storeIn(data: string): Promise<readonly string[]> {
  return readdir(join(data, "policy-engine")).catch(() => []);
}

/** Where a node that is set up has its things. */
export async function pathsOf(membership: Membership): Promise<QuorateConfig["paths"]> {
  const { parseConfig } = await import("@quorate/runtime");
  const text = clusterYaml(membership) + standIn(membership.node);
  return parseConfig({ file: CONFIG_FILE, text, env: {} }).paths;
}

/**
 * quorate.yaml comes last: with it the machine is a node. One that is there may have settings of
 * its own, and stays.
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

/** What the network says later: until it is written the rest could not be read. */
function standIn(node: string): string {
  const nodes = JSON.stringify([{ name: node, address: "0.0.0.0" }]);
  return `nodes: ${nodes}\nnats: { servers: [ "tls://0.0.0.0:4222" ] }\n`;
}
