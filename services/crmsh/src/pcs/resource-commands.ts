/** Translates `pcs resource ...` and `pcs stonith ...`. Pure. */
import type { XmlElement } from "@quorate/cib";
import { translate } from "../translate.ts";
import { cloneWords, createResource, groupLines } from "./create-commands.ts";
import {
  type PcsMeaning,
  type PcsSubcommand,
  type PcsSubcommands,
  calls,
  pairsOf,
  refused,
  statements,
  usage,
} from "./subcommand.ts";
import { showSection } from "./show-section.ts";

/**
 * Translates `describe` or `list`. `prefix` is the agent class that pcs implies, such as
 * `stonith:`. Flags are ignored, because they only affect how much pcs prints.
 */
function agents(verb: "describe" | "list", prefix = ""): PcsSubcommand {
  return (args) => {
    const names = args.filter((word) => !word.startsWith("--"));
    const [name] = names;
    if (names.length > 1 || (verb === "describe" && name === undefined)) {
      return usage(`pcs resource ${verb} ${verb === "list" ? "[CLASS[:PROVIDER]]" : "AGENT"}`);
    }
    if (verb === "list" && prefix !== "") return calls(["agent", "list", prefix]);
    return calls(["agent", verb, ...names.map((one) => (prefix ? `${prefix}:${one}` : one))]);
  };
}

/**
 * Matches the pcs flags that Quorate ignores, because they only control how pcs prompts and waits.
 */
const IGNORED = /^--(?:force|wait(?:=\S*)?)$/;

/**
 * Translates a `pcs resource` subcommand by treating it as `crm resource VERB`. `word` is the
 * subcommand's name in pcs, for usage messages.
 */
function asInCrmsh(verb: string, word = verb): PcsSubcommand {
  return (args) => {
    const meant = translate(["resource", verb, ...args.filter((word) => !IGNORED.test(word))]);
    if (meant === null) return usage(`pcs resource ${word} RESOURCE`);
    if (meant.kind !== "usage") return meant;
    return usage(meant.problem.replace(`crm resource ${verb}`, `pcs resource ${word}`));
  };
}

function removal(ids: readonly string[]): PcsMeaning {
  const named = ids.filter((word) => !IGNORED.test(word));
  return named.length === 0
    ? usage("pcs resource delete RESOURCE ...")
    : calls(["configure", "delete", ...named]);
}

/** Translates `RESOURCE NAME=VALUE ...`. An empty value removes the pair. */
function setting(word: string, ...flags: readonly string[]): PcsSubcommand {
  return ([id, ...rest]) => {
    const pairs = pairsOf(rest.filter((one) => !IGNORED.test(one)));
    if (id === undefined || pairs === null)
      return usage(`pcs resource ${word} RESOURCE NAME=VALUE ...`);
    const change = (name: string, value: string): readonly string[] =>
      value === "" ? ["-d", name] : ["-p", name, "-v", value];
    return calls(
      ...pairs.map((pair) => ["crm", "crm_resource", "-r", id, ...flags, ...change(...pair)]),
    );
  };
}

/** Maps each section to the crmsh statement that changes it. */
const DEFAULTS = {
  op_defaults: "op_defaults",
  rsc_defaults: "rsc_defaults",
  crm_config: "property",
};

/**
 * Translates the arguments `[update|set] NAME=VALUE ...`, which change resource or operation
 * defaults. A pair with an empty value is removed. With no arguments, the current defaults are
 * shown.
 */
export function defaultsOf(section: keyof typeof DEFAULTS): PcsSubcommand {
  return (args, root) => {
    const [first = ""] = args;
    const words = ["update", "set"].includes(first) ? args.slice(1) : args;
    const pairs = pairsOf(words.filter((word) => !IGNORED.test(word)));
    if (pairs?.some(([, value]) => value === "") === true) {
      const change = (value: string): readonly string[] => (value === "" ? ["-D"] : ["-v", value]);
      const attribute = ["crm", "crm_attribute", "-t", section, "-n"];
      return calls(...pairs.map(([name, value]) => [...attribute, name, ...change(value)]));
    }
    if (pairs !== null) {
      return statements([DEFAULTS[section], ...pairs.map((pair) => pair.join("="))]);
    }
    const isAsked = args.length === 0 || ["config", "list", "show"].includes(first);
    return isAsked ? showSection(root, section) : usage("expected NAME=VALUE ...");
  };
}

function cloneOf(word: string): PcsSubcommand {
  return ([first, ...rest]) => {
    if (first === undefined) return usage(`pcs resource ${word} RESOURCE [ID] [NAME=VALUE ...]`);
    // Older pcs versions took the clone's id first
    const [second = ""] = rest;
    const isOld = word === "master" && second !== "" && !second.includes("=") && second !== "meta";
    if (isOld) return statements(cloneWords(second, word, [first, ...rest.slice(1)]));
    return statements(cloneWords(first, word, rest));
  };
}

function group([verb = "", name, ...members]: readonly string[], root: XmlElement): PcsMeaning {
  const named = members.filter((word) => !IGNORED.test(word));
  if (name === undefined || named.length === 0 || named.some((word) => word.startsWith("--"))) {
    return usage("pcs resource group add|remove GROUP RESOURCE ...");
  }
  if (verb === "add") return statements(...groupLines(name, named, { root, place: [] }));
  if (verb !== "remove" && verb !== "delete")
    return usage("pcs resource group add|remove GROUP RESOURCE ...");
  return statements(...named.map((one) => ["modgroup", name, "remove", one]));
}

function operation([verb = "", ...rest]: readonly string[], root: XmlElement): PcsMeaning {
  if (verb === "defaults") return defaultsOf("op_defaults")(rest, root);
  const instead =
    "save the output of `quorate configure show ID`, edit its op, and apply it with " +
    "`quorate configure load update FILE`";
  return { kind: "refused", instead };
}

const SHOW: PcsSubcommand = (ids) =>
  ids.length === 0 ? calls(["crm", "crm_mon", "-1", "-r"]) : calls(["configure", "show", ...ids]);

export const RESOURCE_COMMANDS: PcsSubcommands = {
  "": SHOW,
  status: () => calls(["crm", "crm_mon", "-1", "-r"]),
  show: SHOW,
  config: (ids) => calls(["configure", "show", ...ids]),
  create: (args, root) => createResource(args, root),
  delete: removal,
  remove: removal,
  update: setting("update"),
  meta: setting("meta", "-m"),
  utilization: setting("utilization", "-z"),
  defaults: defaultsOf("rsc_defaults"),
  op: operation,
  group,
  clone: cloneOf("clone"),
  promotable: cloneOf("promotable"),
  master: cloneOf("master"),
  enable: asInCrmsh("start", "enable"),
  disable: asInCrmsh("stop", "disable"),
  restart: asInCrmsh("restart"),
  manage: asInCrmsh("manage"),
  unmanage: asInCrmsh("unmanage"),
  move: asInCrmsh("move"),
  ban: asInCrmsh("ban"),
  clear: asInCrmsh("clear"),
  cleanup: asInCrmsh("cleanup"),
  refresh: asInCrmsh("refresh"),
  list: agents("list"),
  describe: agents("describe"),
  agents: agents("list"),
};

function onNode(flag: string): PcsSubcommand {
  return ([node, ...more]) =>
    node === undefined || more.some((word) => word !== "--off")
      ? usage("pcs stonith fence NODE [--off]")
      : calls(["crm", "stonith_admin", more.includes("--off") ? "-F" : flag, node]);
}

export const STONITH_COMMANDS: PcsSubcommands = {
  ...RESOURCE_COMMANDS,
  create: (args, root) => createResource(args, root, "stonith:"),
  fence: onNode("-B"),
  confirm: ([node]) =>
    node === undefined ? usage("pcs stonith confirm NODE") : calls(["fence", "confirm", node]),
  history: () => calls(["crm", "stonith_admin", "-H", "*"]),
  level: refused(
    "fencing levels need crmsh syntax: quorate configure fencing_topology NODE: DEVICE,DEVICE DEVICE",
  ),
  list: agents("list", "stonith"),
  describe: agents("describe", "stonith"),
};
