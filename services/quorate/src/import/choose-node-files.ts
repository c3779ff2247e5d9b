/**
 * Chooses the file format for an imported node. A new cluster is encrypted and manages its own
 * addresses. A node that rejoins a cluster imported by 0.2.0 needs the older, unencrypted format.
 */
import { join } from "node:path";
import { CommandFailure, EXIT } from "@quorate/cli";
import { type NodeSetup, type SetupFile, plainFiles, secureFiles } from "@quorate/setup";
import type { Machine } from "./local-machine.ts";

export interface NodeFileSet {
  readonly files: readonly SetupFile[];
  /**
   * The name of an existing node that runs unencrypted, if these files use the unencrypted format
   * to match it. Null if the files are for a secure cluster.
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

/** @throws CommandFailure if the node would start with another cluster's data */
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

/** Returns null if the file is unreadable. The later write reports the error. */
async function textIn(folder: string, path: string): Promise<string | null> {
  const { readText } = await import("@quorate/runtime");
  return readText(join(folder, path)).catch(() => null);
}
