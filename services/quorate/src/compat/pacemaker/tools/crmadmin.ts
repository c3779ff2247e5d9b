/** `crmadmin`: shows the state of a node's controller, the DC, or the list of nodes. */
import { type XmlElement, makeElement } from "@quorate/cib";
import { CommandFailure, EXIT } from "@quorate/cli";
import type { ClusterStatus, NodeStatus, ResourceStatus } from "@quorate/wire";
import { OUTPUT_FLAGS, generalFlags } from "../common-flags.ts";
import { readMonView } from "../mon/read-view.ts";
import { writeAnswer } from "../output.ts";
import {
  type CrmTool,
  type GivenFlags,
  type ToolContext,
  type Usage,
  differs,
  refused,
  works,
} from "../tool.ts";

const SERVICES =
  "`quorate status` shows problems, and `systemctl status 'quorate-*'` shows the services";

const FLAGS = {
  status: differs(
    "-S, --status=NODE",
    "show the state of a node's controller",
    "an unreachable node is reported immediately, not after the timeout",
  ),
  dc: works("-D, --dc_lookup", "show which node is the DC"),
  nodes: works("-N, --nodes[=TYPE]", "names and ids of the nodes: all, cluster, guest or remote"),
  bash: works("-B, --bash-export", "with -N: print shell export statements"),
  timeout: differs(
    "-t, --timeout=TIMESPEC",
    "wait at most this long for a reply",
    "the local node replies immediately, and the timeout is always 5 s",
  ),
  quiet: works("-q, --quiet", "print only the names or the state"),
  launcher: refused("-P, --pacemakerd", "whether the daemons run", SERVICES),
  ipcName: refused("-i, --ipc-name=NAME", "for --pacemakerd", SERVICES),
  ...OUTPUT_FLAGS,
  ...generalFlags("-h, --help"),
} as const;

type Given = GivenFlags<keyof typeof FLAGS>;

const USAGE: Usage<keyof typeof FLAGS> = {
  commands: ["status", "dc", "nodes"],
  only: { bash: ["nodes"] },
};

export const CRMADMIN: CrmTool = {
  name: "crmadmin",
  about: "Shows the state of a node's controller, and which node is the DC.",
  flags: FLAGS,
  usage: USAGE,
  async run(given: Given, context, command) {
    if (command === "") {
      throw new CommandFailure(EXIT.usage, "no command given. See crmadmin --help");
    }
    if (command === "nodes") return printNodes(given.value("nodes") ?? "all", given, context);
    const status = await (await context.cli.client()).status();
    const reply = command === "dc" ? dcOf(status) : stateOf(given.value("status") ?? "", status);
    const xml = reply.element === null ? [] : [reply.element];
    const text = given.has("quiet") ? reply.short : reply.text;
    return writeAnswer(given, context, { text: text === "" ? "" : `${text}\n`, xml });
  },
};

interface Reply {
  readonly text: string;
  /** The text to print if `--quiet` is given. */
  readonly short: string;
  readonly element: XmlElement | null;
}

function dcOf({ dc }: ClusterStatus): Reply {
  if (dc === null) return { text: "No DC", short: "", element: null };
  const element = makeElement("dc", { node_name: dc });
  return { text: `Designated Controller is: ${dc}`, short: dc, element };
}

/**
 * Returns the state of a node's controller. Uses Pacemaker's wording, because scripts search for
 * "S_IDLE" and the final "ok".
 */
function stateOf(name: string, status: ClusterStatus): Reply {
  const node = status.nodes.find((one) => one.name === name);
  if (node === undefined)
    throw new CommandFailure(EXIT.notFound, `the cluster has no node ${name}`);
  const why = whyUnreachable(node, status);
  if (why !== null) throw new CommandFailure(EXIT.timeout, `no answer from ${name}: ${why}`);
  const state = name !== status.dc ? "S_NOT_DC" : isBusy(status) ? "S_TRANSITION_ENGINE" : "S_IDLE";
  const element = makeElement("crmd", { node_name: name, state, result: "ok" });
  return { text: `Controller on ${name} in state ${state}: ok`, short: state, element };
}

/**
 * Returns why a node is unreachable, or null if the node is reachable. Checks the node's network
 * links as well as its membership, because a node that just died is still a member.
 */
function whyUnreachable(node: NodeStatus, status: ClusterStatus): string | null {
  if (node.name === status.node) return null;
  if (!node.online) return `it is ${node.state}`;
  const isHeard = node.links.length === 0 || node.links.some(({ up }) => up);
  return isHeard ? null : "it is unreachable on all links";
}

function isBusy({ pendingFencing, resources }: ClusterStatus): boolean {
  const isPending = ({ pendingTask, children }: ResourceStatus): boolean =>
    (pendingTask !== null && pendingTask !== "Monitoring") || children.some(isPending);
  return pendingFencing.length > 0 || resources.some(isPending);
}

const KINDS: Readonly<Record<string, readonly string[]>> = {
  all: ["member", "guest", "remote"],
  cluster: ["member"],
  guest: ["guest"],
  remote: ["remote"],
};

async function printNodes(types: string, given: Given, context: ToolContext): Promise<number> {
  const wanted = types.split(",").flatMap((type) => {
    const kinds = Object.hasOwn(KINDS, type) ? KINDS[type] : undefined;
    if (kinds !== undefined) return kinds;
    throw new CommandFailure(EXIT.usage, `--nodes=${type}: expected all, cluster, guest or remote`);
  });
  const nodes = (await readMonView(context)).nodes
    .filter(({ kind }) => wanted.includes(kind))
    .map(({ name, id, kind }) => ({ type: kind === "member" ? "cluster" : kind, name, id }));
  const elements = nodes.map((node) => makeElement("node", node));
  const lines = nodes.map(({ name, id, type }) => {
    if (given.has("bash")) return `export ${name}=${id}`;
    return given.has("quiet") ? name : `${type} node: ${name} (${id})`;
  });
  const text = `${lines.length === 0 ? "No nodes configured" : lines.join("\n")}\n`;
  return writeAnswer(given, context, { text, xml: [makeElement("nodes", {}, elements)] });
}
