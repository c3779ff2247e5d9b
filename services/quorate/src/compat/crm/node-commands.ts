/** Translates `crm node ...`. If the node is omitted, the local node is used. */
import {
  type Meaning,
  type Subcommand,
  calls,
  ofAtMostOne,
  ofOne,
  onNode,
  readAttributeWords,
  refused,
  tool,
  withoutArguments,
} from "./subcommand.ts";
import { nodeLines, serverLines } from "./node-queries.ts";

function setting(name: string, value: string): Subcommand {
  return ofAtMostOne("[NODE]", (node) =>
    tool("crm_attribute", ...onNode(node), "-t", "nodes", "-n", name, "-v", value),
  );
}

function attributes(...place: readonly string[]): Subcommand {
  return {
    usage: "NODE set NAME VALUE, or delete NAME, or show NAME",
    make([node, ...rest]) {
      const given = readAttributeWords(rest);
      if (node === undefined || given === null) return null;
      const { verb, name, value } = given;
      const flags = { set: ["-v", value], delete: ["-D"], show: ["-G"] };
      return calls(tool("crm_attribute", "-N", node, ...place, "-n", name, ...flags[verb]));
    },
  };
}

const LIST = tool("crm_node", "-l");

const SHOW = ofAtMostOne("[NODE]", (node) => {
  if (node === undefined) return LIST;
  return { words: ["node", "show", node], query: (root) => nodeLines(root, node) };
});

function onEach(nodes: readonly string[], make: (where: readonly string[]) => string[]): Meaning {
  return calls(...(nodes.length === 0 ? [[]] : nodes.map(onNode)).map(make));
}

const LIFETIMES = ["reboot", "forever"];

export const NODE_COMMANDS: Readonly<Record<string, Subcommand>> = {
  status: withoutArguments(LIST),
  show: SHOW,
  list: SHOW,
  standby: {
    usage: "[NODE ...] [reboot|forever]",
    make(args) {
      const lifetime = args.find((word) => LIFETIMES.includes(word));
      const span = lifetime === undefined ? [] : ["-l", lifetime];
      const nodes = args.filter((word) => word !== lifetime);
      return onEach(nodes, (where) => tool("crm_standby", "-v", "on", ...where, ...span));
    },
  },
  online: {
    usage: "[NODE ...]",
    make: (nodes) => onEach(nodes, (where) => tool("crm_standby", "-v", "off", ...where)),
  },
  maintenance: setting("maintenance", "true"),
  ready: setting("maintenance", "false"),
  fence: ofOne("NODE", (node) => tool("stonith_admin", "-B", node)),
  delete: ofOne("NODE", (node) => tool("crm_node", "-R", node, "--force")),
  attribute: attributes("-l", "forever"),
  "status-attr": attributes("-l", "reboot"),
  utilization: attributes("-z"),
  clearstate: refused("to confirm that a node is off, run: quorate fence confirm NODE"),
  server: {
    usage: "[NODE ...]",
    make: (nodes) =>
      calls({ words: ["node", "server", ...nodes], query: (root) => serverLines(root, nodes) }),
  },
};
