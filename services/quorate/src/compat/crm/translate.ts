/**
 * Translates crmsh command lines such as `crm resource stop web`, `crm node standby` and `crm
 * status`. Pure.
 */
import { NODE_COMMANDS } from "./node-commands.ts";
import { MAINTENANCE_COMMANDS, RESOURCE_COMMANDS } from "./resource-commands.ts";
import {
  type GlobalFlags,
  type Meaning,
  type Subcommand,
  calls,
  refused,
  tool,
  withoutArguments,
} from "./subcommand.ts";

export type Translation =
  | Meaning
  /** `isAsked` is true if the user asked for the usage with `--help`. */
  | { readonly kind: "usage"; readonly problem: string; readonly isAsked?: true };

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

const CLUSTER: Subcommand = {
  usage: "start|stop --all",
  flags: ["--all"],
  make([verb = "", ...rest]) {
    if (["start", "stop"].includes(verb) && rest.join() === "--all")
      return calls(["cluster", verb]);
    const instead =
      "use systemctl to start or stop quorate.target on a node, and `crm cluster stop --all` or " +
      "`start --all` for the whole cluster";
    return { kind: "refused", instead };
  },
};

const OWN_SETUP = "use quorate init, join, node, network and keys: see docs/operations.md";

/** The top-level `crm` commands that have no subcommand table. */
const TOP_COMMANDS: Readonly<Record<string, Subcommand>> = {
  status: STATUS,
  st: STATUS,
  verify: withoutArguments(["configure", "verify"]),
  ra: AGENTS,
  cluster: CLUSTER,
  corosync: refused(OWN_SETUP),
  options: refused("crmsh options are not supported"),
  site: refused("tickets cannot be granted or revoked in a running cluster; crm_ticket shows them"),
  history: refused("use quorate history and quorate events"),
  report: refused("use quorate report"),
  script: refused("write the statements into a file: quorate configure load update FILE"),
  template: refused("write the statements into a file: quorate configure load update FILE"),
};

const CIB_COMMANDS: Readonly<Record<string, Subcommand>> = {
  new: {
    usage: "NAME [withstatus] [force] [empty]",
    make([name, ...rest], flags) {
      // A shadow CIB always has the status
      const isKnown = rest.every((word) => ["withstatus", "force", "empty"].includes(word));
      if (name === undefined || !isKnown) return null;
      const force = flags.force || rest.includes("force") ? "-f" : null;
      return calls(tool("crm_shadow", rest.includes("empty") ? "-e" : "-c", name, force));
    },
  },
  reset: ofShadow("-r", ["withstatus", "force"]),
  use: ofShadow("-s", ["withstatus"]),
  commit: ofShadow("-C", ["force"], "--force"),
  delete: ofShadow("-D", ["force"], "--force"),
  diff: withoutArguments(tool("crm_shadow", "-d")),
};

/** `implied` lists the optional words that ask for what the command does anyway. */
function ofShadow(
  flag: string,
  implied: readonly string[],
  ...more: readonly string[]
): Subcommand {
  return {
    usage: "NAME",
    make: ([name, ...rest]) =>
      name === undefined || rest.some((word) => !implied.includes(word))
        ? null
        : calls(tool("crm_shadow", flag, name, ...more)),
  };
}

const LEVELS: Readonly<Record<string, Readonly<Record<string, Subcommand>>>> = {
  resource: RESOURCE_COMMANDS,
  node: NODE_COMMANDS,
  cib: CIB_COMMANDS,
  maintenance: MAINTENANCE_COMMANDS,
};

/** Matches the flags that may precede the command. There is no debug output for `-d` to turn on. */
const GLOBAL_FLAG = /^(?:-[Fdw]+|--(?:force|wait|debug))$/;
const HELP: ReadonlySet<string> = new Set(["--help", "-h"]);
const QUERIES = /^(?:status|show|list|locate|operations|constraints|scores|server)$/;
/** With `crm -w`, this call follows those of a change. */
export const WAIT_CALL: readonly string[] = tool("crm_resource", "--wait");

/**
 * Translates one crmsh command line. `args` are the arguments after `crm`. Returns null if `args`
 * are not a crmsh command.
 */
export function translate(args: readonly string[]): Translation | null {
  const from = args.findIndex((arg) => !GLOBAL_FLAG.test(arg));
  if (from < 0) return null;
  const has = (flag: RegExp): boolean => args.slice(0, from).some((arg) => flag.test(arg));
  const flags = { force: has(/^-\w*F|^--force/), wait: has(/^-\w*w|^--wait/) };
  const [name = "", ...given] = args.slice(from);
  const rest = given[0] === "xml" ? given : given.map(unquoted);
  if (name.startsWith("conf") && "configure".startsWith(name)) {
    const isLive = !rest.some((word) => HELP.has(word) || /^--(?:dry-run|file)/.test(word));
    const isChange = isLive && !/^(?:show|verify|get[_-]property)$/.test(rest[0] ?? "");
    const force = flags.force && rest[0] === "delete" ? ["--force"] : [];
    return calls(["configure", ...rest, ...force], ...(flags.wait && isChange ? [WAIT_CALL] : []));
  }
  if (Object.hasOwn(TOP_COMMANDS, name)) {
    return meaningOf(TOP_COMMANDS[name]!, { command: `crm ${name}`, args: rest, flags });
  }
  const words = Object.hasOwn(LEVELS, name) ? LEVELS[name]! : null;
  if (words === null) return null;
  const [verb = "", ...behind] = rest;
  if (Object.hasOwn(words, verb)) {
    const meant = meaningOf(words[verb]!, { command: `crm ${name} ${verb}`, args: behind, flags });
    const isQuery = name === "cib" || QUERIES.test(verb) || behind[1] === "show";
    return meant.kind === "calls" && flags.wait && !isQuery
      ? calls(...meant.calls, WAIT_CALL)
      : meant;
  }
  const problem = `crm ${name} takes one of ${Object.keys(words).join(", ")}`;
  if (HELP.has(verb)) return { kind: "usage", problem, isAsked: true };
  return { kind: "usage", problem: verb === "" ? problem : `${problem}, not ${verb}` };
}

/**
 * Removes the quotes around a word or its value. crmsh parses its arguments like a line of a file,
 * except for those that contain a space.
 */
function unquoted(word: string): string {
  return word.replace(/^([^\s="']+=)?(?:"([^ "]*)"|'([^ ']*)')$/, "$1$2$3");
}

interface Line {
  readonly command: string;
  readonly args: readonly string[];
  readonly flags: GlobalFlags;
}

function meaningOf(word: Subcommand, { command, args, flags }: Line): Translation {
  const meaning = word.make(args, flags);
  if (meaning?.kind === "refused") return meaning;
  const problem = `usage: ${command} ${word.usage}`.trimEnd();
  if (args.some((arg) => HELP.has(arg))) return { kind: "usage", problem, isAsked: true };
  // No name starts with a dash, but the value in `ID set NAME VALUE` may
  const flag = args.find(
    (arg, at) =>
      arg.startsWith("-") && word.flags?.includes(arg) !== true && !(at === 3 && args[1] === "set"),
  );
  if (flag !== undefined) return { kind: "usage", problem: `unknown option ${flag}; ${problem}` };
  return meaning ?? { kind: "usage", problem };
}
