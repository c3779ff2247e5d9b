/** `crm_node`: shows cluster membership and quorum, and removes nodes. */
import { CommandFailure, EXIT } from "@quorate/cli";
import { nodeNumber } from "@quorate/ocf";
import { generalFlags } from "../common-flags.ts";
import { readMonView } from "../mon/read-view.ts";
import type { MonNode } from "../mon/view.ts";
import {
  type CrmTool,
  type GivenFlags,
  type ToolContext,
  type Usage,
  differs,
  works,
} from "../tool.ts";

const FLAGS = {
  list: works("-l, --list", "id, name and state of every node"),
  partition: works("-p, --partition", "the nodes in this node's partition"),
  quorum: works("-q, --quorum", "1 with quorum, 0 without"),
  name: works("-n, --name", "the name of this node"),
  id: works("-i, --cluster-id", "the id of this node"),
  nameForId: works("-N, --name-for-id=ID", "the name of the node with this id"),
  remove: differs(
    "-R, --remove=NODE",
    "permanently remove a node (needs --force); it must be off",
    "its vote is removed too; run `quorate keys rotate` afterwards",
  ),
  force: works("-f, --force", "for --remove"),
  quiet: differs("-Q, --quiet", "print less", "it has no effect"),
  ...generalFlags("-h, --help"),
} as const;

type Given = GivenFlags<keyof typeof FLAGS>;

const USAGE: Usage<keyof typeof FLAGS> = {
  // Of several queries the last one is answered, because an agent calls `crm_node -l -p`
  exclusive: (["list", "partition", "quorum", "name", "id", "nameForId"] as const).map((query) => [
    query,
    "remove",
  ]),
};

export const CRM_NODE: CrmTool = {
  name: "crm_node",
  about: "Shows the nodes of the cluster, or of the CIB in CIB_file.",
  flags: FLAGS,
  usage: USAGE,
  async run(given: Given, context) {
    const command = given.all.findLast(({ name }) => !["force", "quiet", "verbose"].includes(name));
    if (command === undefined) {
      throw new CommandFailure(EXIT.usage, "no command given. See crm_node --help");
    }
    if (command.name === "remove") return removeNode(command.value ?? "", given, context);
    for (const line of await answer(command, context)) context.cli.printLine(line);
    return EXIT.ok;
  },
};

async function removeNode(node: string, given: Given, context: ToolContext): Promise<number> {
  if (!given.has("force")) {
    const message = `this permanently removes ${node} from the cluster. Nothing was changed; add --force to proceed`;
    throw new CommandFailure(EXIT.unsafe, message);
  }
  const { cli } = context;
  context.actsAs("node remove");
  await (await cli.client()).changeNode({ change: "remove", node, by: cli.environment.user });
  return EXIT.ok;
}

async function answer(command: Given["all"][number], context: ToolContext): Promise<string[]> {
  const { nodes, haveQuorum } = await readMonView(context);
  const own = async (): Promise<MonNode> => {
    const name = await context.localNode();
    return found(nodes, ({ name: other }) => other === name, name);
  };
  const which: string = command.name;
  switch (which) {
    case "list":
      return nodes.map(
        ({ id, name, online }) => `${nodeNumber(id)} ${name} ${online ? "member" : "lost"}`,
      );
    case "partition":
      return [nodes.flatMap(({ online, name }) => (online ? [name] : [])).join(" ")];
    case "quorum":
      return [haveQuorum ? "1" : "0"];
    case "name":
      return [(await own()).name];
    case "id":
      return [nodeNumber((await own()).id)];
    default:
      return [nameOf(nodes, command.value ?? "")];
  }
}

function nameOf(nodes: readonly MonNode[], asked: string): string {
  return found(nodes, ({ id }) => id === asked || nodeNumber(id) === asked, asked).name;
}

function found(
  nodes: readonly MonNode[],
  isMeant: (node: MonNode) => boolean,
  what: string,
): MonNode {
  const node = nodes.find(isMeant);
  if (node !== undefined) return node;
  throw new CommandFailure(EXIT.notFound, `the CIB has no node ${what}. crm_node -l lists them`);
}
