/**
 * Which files a node needs. A new cluster is encrypted and keeps its addresses itself. Clusters
 * that version 0.2.0 imported have all that in files: a node that comes back to one must fit it.
 */
import { join } from "node:path";
import { CommandFailure, EXIT } from "@quorate/cli";
import { type NodeSetup, type SetupFile, plainFiles, secureFiles } from "@quorate/setup";
import type { Machine } from "./this-machine.ts";

export interface FilesOfNode {
  readonly files: readonly SetupFile[];
  /** Who has files of the former kind already, for which this node gets the same; null: nobody. */
  readonly plainLike: string | null;
}

interface Sources {
  readonly secret: Parameters<typeof plainFiles>[1];
  /** Where they are to be written. */
  readonly folder: string;
  readonly machine: Pick<Machine, "hasPlainBus" | "dataBeside">;
}

const CONFIG = "quorate.yaml";
const BUS = "nats-server.conf";

/** @throws CommandFailure when the node would go on with the data of another cluster */
export async function filesOfNode(setup: NodeSetup, sources: Sources): Promise<FilesOfNode> {
  const { secret, folder, machine } = sources;
  const [secure, plain] = [secureFiles(setup, secret), plainFiles(setup, secret)];
  const config = await textIn(folder, CONFIG);
  if (config === textOf(secure, CONFIG)) return { files: secure, plainLike: null };
  if (config === textOf(plain, CONFIG)) {
    // Each version wrote another one, and all of them work together
    const bus = (await textIn(folder, BUS)) ?? textOf(plain, BUS);
    const files = plain.map((file) => (file.path === BUS ? { ...file, text: bus } : file));
    return { files, plainLike: setup.node };
  }
  if (config === null) await refuseOldData(folder, machine);
  const others = setup.nodes.filter(({ name }) => name !== setup.node);
  const answers = await Promise.all(
    others.map(({ address }) => machine.hasPlainBus(address, setup.cluster)),
  );
  const plainLike = others.find((_, index) => answers[index])?.name ?? null;
  return { files: plainLike === null ? secure : plain, plainLike };
}

/** A node that was a cluster by itself still is one, and would start resources that others run. */
async function refuseOldData(folder: string, machine: Sources["machine"]): Promise<void> {
  const data = await machine.dataBeside(folder);
  if (data === null) return;
  const advice =
    "move that folder away if it has left its cluster for good, or put its quorate.yaml back";
  const message = `${data} has the data of a node. Nothing was written: ${advice}`;
  throw new CommandFailure(EXIT.exists, message);
}

function textOf(files: readonly SetupFile[], path: string): string {
  return files.find((file) => file.path === path)?.text ?? "";
}

/** Null: it cannot be read. Who writes there says why. */
async function textIn(folder: string, path: string): Promise<string | null> {
  const { readText } = await import("@quorate/runtime");
  return readText(join(folder, path)).catch(() => null);
}
