/**
 * Chooses between the encrypted and the unencrypted set of configuration files for an imported
 * node. A new cluster is encrypted and manages its own addresses. A node that rejoins a cluster
 * that was imported with Quorate 0.2.0 needs the older, unencrypted files.
 */
import { join } from "node:path";
import { CommandFailure, EXIT } from "@quorate/cli";
import { type NodeSetup, type SetupFile, plainFiles, secureFiles } from "@quorate/setup";
import type { Machine } from "./local-machine.ts";

export interface NodeFileSet {
  readonly files: readonly SetupFile[];
  /**
   * Null if the files are for an encrypted cluster. Otherwise, the name of the existing node that
   * runs unencrypted, and so forces this node to run unencrypted too.
   */
  readonly unencryptedPeer: string | null;
}

interface Sources {
  readonly secret: Parameters<typeof plainFiles>[1];
  /** The output directory. */
  readonly folder: string;
  readonly machine: Pick<Machine, "hasPlainBus" | "existingDataDirectory">;
}

const CONFIG = "quorate.yaml";
const BUS = "nats-server.conf";

/**
 * Returns the configuration files to write for this node.
 * @throws CommandFailure if the node would start with another cluster's data
 */
export async function chooseNodeFiles(setup: NodeSetup, sources: Sources): Promise<NodeFileSet> {
  const { secret, folder, machine } = sources;
  const [secure, plain] = [secureFiles(setup, secret), plainFiles(setup, secret)];
  const config = await textIn(folder, CONFIG);
  if (config === textOf(secure, CONFIG)) return { files: secure, unencryptedPeer: null };
  if (config === textOf(plain, CONFIG)) {
    // Keep an existing nats-server.conf. Different Quorate versions generate different contents,
    // but all are compatible
    const bus = (await textIn(folder, BUS)) ?? textOf(plain, BUS);
    const files = plain.map((file) => (file.path === BUS ? { ...file, text: bus } : file));
    return { files, unencryptedPeer: setup.node };
  }
  if (config === null) await refuseOldData(folder, machine);
  const others = setup.nodes.filter(({ name }) => name !== setup.node);
  const answers = await Promise.all(
    others.map(({ address }) => machine.hasPlainBus(address, setup.cluster)),
  );
  const unencryptedPeer = others.find((_, index) => answers[index])?.name ?? null;
  return { files: unencryptedPeer === null ? secure : plain, unencryptedPeer };
}

/**
 * Refuses to continue if this machine has data from an earlier cluster. The node would resume that
 * cluster and start its resources a second time.
 */
async function refuseOldData(folder: string, machine: Sources["machine"]): Promise<void> {
  const data = await machine.existingDataDirectory(folder);
  if (data === null) return;
  const advice =
    "restore its quorate.yaml, or move the directory away if the node has left its cluster";
  const message = `${data} contains data from an earlier node, so nothing was written: ${advice}`;
  throw new CommandFailure(EXIT.exists, message);
}

function textOf(files: readonly SetupFile[], path: string): string {
  return files.find((file) => file.path === path)?.text ?? "";
}

/**
 * Returns the text of a file in the output directory, or null if the file is unreadable. The error
 * is reported later, when the file is written.
 */
async function textIn(folder: string, path: string): Promise<string | null> {
  const { readText } = await import("@quorate/runtime");
  return readText(join(folder, path)).catch(() => null);
}
