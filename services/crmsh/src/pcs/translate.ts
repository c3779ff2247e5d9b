/**
 * Translates pcs command lines such as `pcs resource create`, `pcs constraint order` and `pcs
 * status`. Pure.
 */
import { type XmlElement, child } from "@quorate/cib";
import { nearestWord } from "@quorate/crmsh";
import { ALERT_COMMANDS } from "./alert-commands.ts";
import { CONSTRAINT_COMMANDS } from "./constraint-commands.ts";
import {
  type PcsMeaning,
  type PcsSubcommand,
  type PcsSubcommands,
  calls,
  pairsOf,
  refused,
  usage,
} from "./subcommand.ts";
import { RESOURCE_COMMANDS, STONITH_COMMANDS, defaultsOf } from "./resource-commands.ts";

const BY_INIT_AND_JOIN =
  "`quorate init` creates a cluster, and `quorate join` adds a machine to it";
const BY_SYSTEMD =
  "use systemctl to start or stop quorate.target on a node; " +
  "`quorate node stop` takes the node out of the cluster first";

/**
 * Translates a pcs subcommand that takes node names into one command per node. `--all` selects all
 * nodes in the CIB. If no node is named, the local node is used.
 */
function ofNodes(make: (node: readonly string[]) => readonly string[]): PcsSubcommand {
  return (args, root) => {
    const names = args.filter((word) => !word.startsWith("--"));
    const all = args.includes("--all") ? nodesOf(root) : names;
    return calls(...(all.length === 0 ? [make([])] : all.map((name) => make(["-N", name]))));
  };
}

function nodesOf(root: XmlElement): readonly string[] {
  const configuration = child(root, "configuration");
  const nodes = configuration === null ? null : child(configuration, "nodes");
  return nodes?.children.flatMap(({ attributes }) => attributes["uname"] ?? []) ?? [];
}

const setNode = (name: string, value: string): PcsSubcommand =>
  ofNodes((node) => ["crm", "crm_attribute", ...node, "-t", "nodes", "-n", name, "-v", value]);

function nodeAttributes(...flags: readonly string[]): PcsSubcommand {
  return ([node, ...rest]) => {
    const pairs = pairsOf(rest);
    if (node === undefined || pairs === null)
      return usage("pcs node attribute NODE NAME=VALUE ...");
    const change = (value: string): readonly string[] => (value === "" ? ["-D"] : ["-v", value]);
    return calls(
      ...pairs.map(([name, value]) => [
        "crm",
        "crm_attribute",
        "-N",
        node,
        ...flags,
        "-n",
        name,
        ...change(value),
      ]),
    );
  };
}

const NODE_COMMANDS: PcsSubcommands = {
  standby: ofNodes((node) => ["crm", "crm_standby", "-v", "on", ...node]),
  unstandby: ofNodes((node) => ["crm", "crm_standby", "-v", "off", ...node]),
  maintenance: setNode("maintenance", "true"),
  unmaintenance: setNode("maintenance", "false"),
  attribute: nodeAttributes("-l", "forever"),
  utilization: nodeAttributes("-z"),
};

const STATUS: PcsSubcommand = (args) =>
  calls(["crm", "crm_mon", "-1", ...(args.includes("--full") ? ["-Afr"] : ["-r"])]);

const PROPERTY_COMMANDS: PcsSubcommands = {
  set: defaultsOf("crm_config"),
  unset: (names) => calls(...names.map((name) => ["crm", "crm_attribute", "-D", "-n", name])),
  "": defaultsOf("crm_config"),
  config: defaultsOf("crm_config"),
  list: defaultsOf("crm_config"),
  show: defaultsOf("crm_config"),
};

const CLUSTER_COMMANDS: PcsSubcommands = {
  status: STATUS,
  setup: refused(BY_INIT_AND_JOIN),
  auth: refused(BY_INIT_AND_JOIN),
  node: refused(
    "add a node by running `quorate join` on it, and remove one with `quorate node remove`",
  ),
  start: refused(BY_SYSTEMD),
  stop: refused(BY_SYSTEMD),
  enable: refused("systemctl enable quorate.target starts the cluster at boot"),
  disable: refused("systemctl disable quorate.target"),
  standby: NODE_COMMANDS["standby"]!,
  unstandby: NODE_COMMANDS["unstandby"]!,
  verify: () => calls(["cib", "verify", "--live"]),
  destroy: refused("remove a node permanently with `quorate node remove`"),
};

const LEVELS: Readonly<Record<string, PcsSubcommands>> = {
  resource: RESOURCE_COMMANDS,
  stonith: STONITH_COMMANDS,
  constraint: CONSTRAINT_COMMANDS,
  property: PROPERTY_COMMANDS,
  node: NODE_COMMANDS,
  cluster: CLUSTER_COMMANDS,
  alert: ALERT_COMMANDS,
};

const TOP_COMMANDS: PcsSubcommands = {
  status: STATUS,
  config: () => calls(["configure", "show"]),
  host: refused(BY_INIT_AND_JOIN),
  quorum: refused("`quorate status` shows the votes; for two nodes, see docs/two-nodes.md"),
  acl: refused("manage access with `quorate user add NAME --role ROLE`: see docs/access.md"),
};

/** Translates one pcs command line. `args` are the arguments after `pcs` and its global flags. */
export function translatePcs(args: readonly string[], root: XmlElement): PcsMeaning {
  const [first = "", verb = "", ...rest] = args;
  if (Object.hasOwn(TOP_COMMANDS, first)) return TOP_COMMANDS[first]!(args.slice(1), root);
  const words = Object.hasOwn(LEVELS, first) ? LEVELS[first]! : null;
  if (words === null)
    return usage(unknown("pcs", first, [...Object.keys(LEVELS), ...Object.keys(TOP_COMMANDS)]));
  if (Object.hasOwn(words, verb)) return words[verb]!(rest, root);
  return usage(unknown(`pcs ${first}`, verb, Object.keys(words)));
}

function unknown(command: string, word: string, known: readonly string[]): string {
  const nearest = nearestWord(word, known);
  const guess = nearest === null || nearest === "" ? "" : `; did you mean ${nearest}?`;
  const names = known.filter((name) => name !== "").join(", ");
  return `${command} takes one of ${names}${word === "" ? "" : `, not ${word}`}${guess}`;
}
