/** Translates `crm node ...`. If the node is omitted, the local node is used. */
import {
  type Meaning,
  type Subcommand,
  calls,
  readAttributeWords,
  refused,
  tool,
} from "./subcommand.ts";
import { nodeLines, serverLines } from "./node-queries.ts";

function onNode(node: string | undefined): readonly string[] {
  return node === undefined ? [] : ["-N", node];
}

function setting(name: string, value: string): Subcommand {
  return {
    usage: "[NODE]",
    make: ([node, ...more]) =>
      more.length > 0
        ? null
        : calls(tool("crm_attribute", ...onNode(node), "-t", "nodes", "-n", name, "-v", value)),
  };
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

const LIST: Subcommand = {
  usage: "",
  make: (args) => (args.length > 0 ? null : calls(tool("crm_node", "-l"))),
};

const SHOW: Subcommand = {
  usage: "[NODE]",
  make([node, ...more], flags) {
    if (node === undefined) return LIST.make([], flags);
    if (more.length > 0) return null;
    return calls({ words: ["node", "show", node], query: (root) => nodeLines(root, node) });
  },
};

function onEach(nodes: readonly string[], make: (where: readonly string[]) => string[]): Meaning {
  return calls(...(nodes.length === 0 ? [[]] : nodes.map(onNode)).map(make));
}

const LIFETIMES = ["reboot", "forever"];

export const NODE_COMMANDS: Readonly<Record<string, Subcommand>> = {
  status: LIST,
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
  fence: {
    usage: "NODE",
    make: ([node, ...more]) =>
      node === undefined || more.length > 0 ? null : calls(tool("stonith_admin", "-B", node)),
  },
  delete: {
    usage: "NODE",
    make: ([node, ...more]) =>
      node === undefined || more.length > 0 ? null : calls(tool("crm_node", "-R", node, "--force")),
  },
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
