/**
 * Translates crmsh command lines such as `crm resource stop web`, `crm node standby` and `crm
 * status`. Pure.
 */
import { NODE_COMMANDS } from "./node-commands.ts";
import { RESOURCE_COMMANDS } from "./resource-commands.ts";
import { type Meaning, type Subcommand, calls, refused, tool } from "./subcommand.ts";

export type Translation = Meaning | { readonly kind: "usage"; readonly problem: string };

/** Maps the arguments of `crm status` to crm_mon flags. */
const STATUS_FLAGS: Readonly<Record<string, string>> = {
  bynode: "-n",
  inactive: "-r",
  ops: "-o",
  timing: "-t",
  failcounts: "-f",
  tickets: "-c",
  noheaders: "-D",
  detail: "-R",
  brief: "-b",
  full: "-ncrft",
  simple: "-s",
  verbose: "-V",
  quiet: "-Q",
  xml: "--output-as=xml",
  html: "--output-as=html",
};

const STATUS: Subcommand = {
  usage: `[${Object.keys(STATUS_FLAGS).join("|")}]`,
  make(args) {
    const flags = args.map((word) =>
      Object.hasOwn(STATUS_FLAGS, word) ? STATUS_FLAGS[word] : null,
    );
    return flags.includes(null) ? null : calls(tool("crm_mon", "-1", ...flags));
  },
};

const AGENTS: Subcommand = {
  usage: "list CLASS [PROVIDER], or info AGENT",
  make([verb = "", first, second, ...more]) {
    if (first === undefined || more.length > 0) return null;
    if (verb === "list") {
      return calls(["agent", "list", second === undefined ? first : `${first}:${second}`]);
    }
    const isAsked = (verb === "info" || verb === "meta") && second === undefined;
    return isAsked ? calls(["agent", "describe", first]) : null;
  },
};

const IN_YAML = "nodes, addresses and keys are in quorate.yaml: see deploy/README.md";

/** The top-level `crm` commands that have no subcommand table. */
const TOP_COMMANDS: Readonly<Record<string, Subcommand>> = {
  status: STATUS,
  st: STATUS,
  configure: { usage: "...", make: (args) => calls(["configure", ...args]) },
  verify: { usage: "", make: () => calls(["configure", "verify"]) },
  ra: AGENTS,
  cluster: refused(
    "use systemctl to start or stop the cluster on a node; " +
      "`quorate node stop` takes the node out of the cluster first",
  ),
  corosync: refused(IN_YAML),
  options: refused("crmsh options are not supported"),
  site: refused("tickets cannot be granted or revoked in a running cluster; crm_ticket shows them"),
  history: refused("use quorate history and quorate events"),
  report: refused("use quorate history and quorate events; the logs are in the journal"),
  script: refused("write the statements into a file: quorate configure load update FILE"),
  template: refused("write the statements into a file: quorate configure load update FILE"),
};

const CIB_COMMANDS: Readonly<Record<string, Subcommand>> = {
  new: ofShadow("-c"),
  reset: ofShadow("-r"),
  use: ofShadow("-s"),
  commit: ofShadow("-C", "--force"),
  delete: ofShadow("-D", "--force"),
  diff: { usage: "", make: () => calls(tool("crm_shadow", "-d")) },
};

function ofShadow(flag: string, ...more: readonly string[]): Subcommand {
  return {
    usage: "NAME",
    make: ([name, ...rest]) =>
      name === undefined || rest.some((word) => !["withstatus", "force", "empty"].includes(word))
        ? null
        : calls(
            tool(
              "crm_shadow",
              flag === "-c" && rest.includes("empty") ? "-e" : flag,
              name,
              ...more,
              ...rest.filter((word) => word === "force").map(() => "-f"),
            ),
          ),
  };
}

const LEVELS: Readonly<Record<string, Readonly<Record<string, Subcommand>>>> = {
  resource: RESOURCE_COMMANDS,
  node: NODE_COMMANDS,
  cib: CIB_COMMANDS,
};

/**
 * Matches the global crm flags that Quorate ignores. They are not needed, because translated
 * commands never prompt and always wait.
 */
const IGNORED = /^(?:-[Fdw]|--(?:force|wait|debug))$/;

/**
 * Translates one crmsh command line. `args` are the arguments after `crm`. Returns null if `args`
 * are not a crmsh command.
 */
export function translate(args: readonly string[]): Translation | null {
  const from = args.findIndex((arg) => !IGNORED.test(arg));
  const [first = "", ...rest] = from < 0 ? [] : args.slice(from);
  const name = first.startsWith("conf") && "configure".startsWith(first) ? "configure" : first;
  if (Object.hasOwn(TOP_COMMANDS, name)) return meaningOf(TOP_COMMANDS[name]!, `crm ${name}`, rest);
  const words = Object.hasOwn(LEVELS, name) ? LEVELS[name]! : null;
  if (words === null) return null;
  const [verb = "", ...behind] = rest;
  if (Object.hasOwn(words, verb)) return meaningOf(words[verb]!, `crm ${name} ${verb}`, behind);
  const known = Object.keys(words).join(", ");
  const found = verb === "" ? "" : `, not ${verb}`;
  return { kind: "usage", problem: `crm ${name} takes one of ${known}${found}` };
}

function meaningOf(word: Subcommand, command: string, args: readonly string[]): Translation {
  const meaning = word.make(args);
  if (meaning !== null) return meaning;
  return { kind: "usage", problem: `usage: ${command} ${word.usage}`.trimEnd() };
}
