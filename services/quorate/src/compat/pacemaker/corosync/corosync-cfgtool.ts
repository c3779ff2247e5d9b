/** `corosync-cfgtool`: reports the heartbeat links in the format that monitoring checks parse. */
import { CommandFailure, EXIT } from "@quorate/cli";
import { type ClusterNetwork, parseNetwork } from "@quorate/core";
import {
  type CrmTool,
  type GivenFlags,
  type ToolContext,
  differs,
  refused,
  works,
} from "../tool.ts";
import { type RingNode, readRing } from "./read-ring.ts";

const FLAGS = {
  status: differs(
    "-s",
    "show the state of each link to each node",
    "the transport is `quorate`, and the heartbeats over the bus are the last link",
  ),
  brief: works("-b", "with -s: one digit for each node; 3 is connected"),
  nodes: refused("-n", "show the links by node", "use -s"),
  reload: refused("-R", "reload corosync.conf", "Quorate does not read that file"),
  kill: refused("-k=NODEID", "kill a node", "use `quorate fence node`"),
  halt: refused("-H", "stop Corosync", "use `quorate node stop`"),
  help: works("-h, --help", "show this help"),
} as const;

const BUS = "nats";
const ID_COLUMN = 10;

type LinkState = "localhost" | "connected" | "disconnected";
const BRIEF: Readonly<Record<LinkState, string>> = {
  localhost: "n",
  connected: "3",
  disconnected: "1",
};

export const COROSYNC_CFGTOOL: CrmTool = {
  name: "corosync-cfgtool",
  about: "Shows the heartbeat links, for monitoring. It changes nothing.",
  flags: FLAGS,
  meansCluster: true,
  async run(given: GivenFlags<keyof typeof FLAGS>, context) {
    if (!given.has("status")) throw new CommandFailure(EXIT.usage, "no command given. Use -s");
    const { status, nodes, localId } = await readRing(context);
    const network = await readNetwork(context);
    const named = new Set(nodes.flatMap(({ links }) => links.map(({ name }) => name)));
    const names = [...named].toSorted((a, b) => Number(a === BUS) - Number(b === BUS));
    const lines = names.flatMap((link, at) => [
      `LINK ID ${at} ${link === BUS ? "tcp" : "udp"}`,
      `\taddr\t= ${addressOf(network, link, status.node)}`,
      ...stateLines(nodes, link, given.has("brief")),
    ]);
    context.cli.printText([`Local node ID ${localId}, transport quorate`, ...lines].join("\n"));
    return EXIT.ok;
  },
};

/** Returns null for a cluster whose addresses are configured by hand. */
async function readNetwork({ cli }: ToolContext): Promise<ClusterNetwork | null> {
  const document = await (await cli.client()).getDocument("network");
  const parsed = document === null ? null : parseNetwork(document.text);
  return parsed?.ok === true ? parsed.value : null;
}

/** Falls back to the node's name. */
function addressOf(network: ClusterNetwork | null, link: string, node: string): string {
  const ofLink = network?.links.find(({ name }) => name === link)?.addresses[node];
  return ofLink ?? network?.nodes.find(({ name }) => name === node)?.address ?? node;
}

/** Leaves out the nodes that are not on this link, such as a witness in another network. */
function stateLines(nodes: readonly RingNode[], link: string, isBrief: boolean): readonly string[] {
  const states = nodes.flatMap(({ id, isLocal, links }): { id: bigint; state: LinkState }[] => {
    if (isLocal) return [{ id, state: "localhost" }];
    const own = links.find(({ name }) => name === link);
    if (own === undefined && links.length > 0) return [];
    return [{ id, state: own?.up === true ? "connected" : "disconnected" }];
  });
  if (isBrief) return [`\tstatus\t= ${states.map(({ state }) => BRIEF[state]).join("")}`];
  return [
    "\tstatus:",
    ...states.map(({ id, state }) => `\t\tnodeid: ${String(id).padStart(ID_COLUMN)}:\t${state}`),
  ];
}
