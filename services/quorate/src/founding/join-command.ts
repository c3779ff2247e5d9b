/** The command with which another machine joins the cluster of this node. */
import { CommandFailure, EXIT } from "@quorate/console";

const HOUR_MS = 3_600_000;
const HOURS = 24;

export interface JoinCommand {
  readonly command: string;
  /** For people. */
  readonly until: string;
  /** For programs. */
  readonly expiresAt: string;
}

/** Only who may read the cluster key can make one. @throws CommandFailure, QuorateError */
export async function joinCommand(hours: number = HOURS): Promise<JoinCommand> {
  const { configFileOf, findNetwork, loadConfig, makeToken, readKeyRing } =
    await import("@quorate/runtime");
  const { node, nodes, paths, secure } = loadConfig({ file: configFileOf(process.env), env: {} });
  const { network } = findNetwork(paths);
  if (!secure || network === null) {
    const message =
      "this cluster has its addresses in quorate.yaml on each node: run `quorate init --adopt` on all " +
      "of them first";
    throw new CommandFailure(EXIT.unavailable, message);
  }
  if (network.former !== undefined) {
    const names = network.former.join(", ");
    const message = `the cluster is being taken over: run \`quorate init --adopt\` on ${names} first`;
    throw new CommandFailure(EXIT.unavailable, message);
  }
  const address = nodes.find(({ name }) => name === node)?.address ?? "";
  const expiresAt = new Date(Date.now() + hours * HOUR_MS);
  const token = makeToken({ ring: await readKeyRing(paths), purpose: "join", expiresAt });
  const host = address.includes(":") ? `[${address}]` : address;
  const until = `${expiresAt.toISOString().slice(0, 16).replace("T", " ")} UTC`;
  const command = `quorate join ${host}:${network.ports.control} --token ${token}`;
  return { command, until, expiresAt: expiresAt.toISOString() };
}
