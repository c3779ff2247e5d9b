/**
 * `crmadmin`: whether the controllers of the nodes answer, which of them is the DC, and which nodes
 * there are.
 */
import { type XmlElement, makeElement } from "@quorate/cib";
import { CommandFailure, EXIT } from "@quorate/cli";
import type { ClusterStatus, NodeStatus, ResourceStatus } from "@quorate/wire";
import { OUTPUT_FLAGS, generalFlags } from "../common-flags.ts";
import { readMonView } from "../mon/read-view.ts";
import { wantsXml, writeResult } from "../output.ts";
import { pacemakerResult } from "../pacemaker-result.ts";
import {
  type CrmTool,
  type GivenFlags,
  type ToolContext,
  differs,
  refused,
  works,
} from "../tool.ts";

const SERVICES = "`quorate status` tells what is wrong, `systemctl status 'quorate-*'` which run";

const FLAGS = {
  status: differs(
    "-S, --status=NODE",
    "whether the controller of a node answers",
    "a node that is not heard is told at once, and not after the time-out",
  ),
  dc: works("-D, --dc_lookup", "the node that is the DC"),
  nodes: works("-N, --nodes[=TYPE]", "names and ids of the nodes: all, cluster, guest or remote"),
  bash: works("-B, --bash-export", "with -N: as lines that a shell can read"),
  timeout: differs(
    "-t, --timeout=TIMESPEC",
    "wait so long for an answer",
    "this node answers at once, or there is none within 5 s",
  ),
  quiet: works("-q, --quiet", "print the names or the state alone"),
  launcher: refused("-P, --pacemakerd", "whether the daemons run", SERVICES),
  ipcName: refused("-i, --ipc-name=NAME", "for --pacemakerd", SERVICES),
  ...OUTPUT_FLAGS,
  ...generalFlags("-h, --help"),
} as const;

type Given = GivenFlags<keyof typeof FLAGS>;

const COMMANDS: ReadonlySet<string> = new Set(["status", "dc", "nodes"]);

export const CRMADMIN: CrmTool = {
  name: "crmadmin",
  about: "Tells whether the controller of a node answers, and which node is the DC.",
  flags: FLAGS,
  async run(given: Given, context) {
    const command = given.all.findLast(({ name }) => COMMANDS.has(name));
    if (command === undefined) {
      throw new CommandFailure(EXIT.usage, "no command given. See crmadmin --help");
    }
    if (command.name === "nodes") return printNodes(command.value ?? "all", given, context);
    const status = await (await context.cli.client()).status();
    const said = command.name === "dc" ? dcOf(status) : stateOf(command.value ?? "", status);
    const xml = pacemakerResult(context.request, said.element === null ? [] : [said.element]);
    const text = given.has("quiet") ? said.short : said.text;
    await writeResult(given, context, wantsXml(given) ? xml : text === "" ? "" : `${text}\n`);
    return EXIT.ok;
  },
};

interface Said {
  readonly text: string;
  /** For --quiet. */
  readonly short: string;
  readonly element: XmlElement | null;
}

function dcOf({ dc }: ClusterStatus): Said {
  if (dc === null) return { text: "No DC", short: "", element: null };
  const element = makeElement("dc", { node_name: dc });
  return { text: `Designated Controller is: ${dc}`, short: dc, element };
}

/** In Pacemaker's words: scripts look for "S_IDLE", and for "ok" at the end. */
function stateOf(name: string, status: ClusterStatus): Said {
  const node = status.nodes.find((one) => one.name === name);
  if (node === undefined)
    throw new CommandFailure(EXIT.notFound, `the cluster has no node ${name}`);
  const why = whyUnheard(node, status);
  if (why !== null) throw new CommandFailure(EXIT.timeout, `no answer from ${name}: ${why}`);
  const state = name !== status.dc ? "S_NOT_DC" : isBusy(status) ? "S_TRANSITION_ENGINE" : "S_IDLE";
  const element = makeElement("crmd", { node_name: name, state, result: "ok" });
  return { text: `Controller on ${name} in state ${state}: ok`, short: state, element };
}

/** A node that has died a moment ago is a member still: it counts whether it is heard now. */
function whyUnheard(node: NodeStatus, status: ClusterStatus): string | null {
  if (node.name === status.node) return null;
  if (!node.online) return `it is ${node.state}`;
  const isHeard = node.links.length === 0 || node.links.some(({ up }) => up);
  return isHeard ? null : "it is not heard on any link";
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
  if (wantsXml(given)) {
    const list = makeElement(
      "nodes",
      {},
      nodes.map((node) => makeElement("node", node)),
    );
    await writeResult(given, context, pacemakerResult(context.request, [list]));
    return EXIT.ok;
  }
  const lines = nodes.map(({ name, id, type }) => {
    if (given.has("bash")) return `export ${name}=${id}`;
    return given.has("quiet") ? name : `${type} node: ${name} (${id})`;
  });
  const none = "No nodes configured";
  await writeResult(given, context, `${(lines.length === 0 ? [none] : lines).join("\n")}\n`);
  return EXIT.ok;
}
