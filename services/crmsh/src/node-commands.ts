/** Translates `crm node ...`. If the node is omitted, the local node is used. */
import { type Subcommand, calls, readAttributeWords, refused, tool } from "./subcommand.ts";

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

const LIFETIMES = ["reboot", "forever"];

export const NODE_COMMANDS: Readonly<Record<string, Subcommand>> = {
  status: LIST,
  show: LIST,
  list: LIST,
  standby: {
    usage: "[NODE] [reboot|forever]",
    make(args) {
      const lifetime = args.find((word) => LIFETIMES.includes(word));
      const [node, ...more] = args.filter((word) => word !== lifetime);
      if (more.length > 0) return null;
      const span = lifetime === undefined ? [] : ["-l", lifetime];
      return calls(tool("crm_standby", "-v", "on", ...onNode(node), ...span));
    },
  },
  online: {
    usage: "[NODE]",
    make: ([node, ...more]) =>
      more.length > 0 ? null : calls(tool("crm_standby", "-v", "off", ...onNode(node))),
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
  server: refused("the addresses of the nodes are in quorate.yaml"),
};
