/** `pcs node ...`. */
import {
  type NodeIntent,
  type Pairs,
  Refusal,
  nodeOf,
  pairsIn,
  refuse,
  removingEmpty,
} from "@quorate/operations";
import {
  type Call,
  type Command,
  type Commands,
  type Plan,
  finalCheck,
  print,
  run,
  waitSeconds,
} from "../call.ts";
import { readPairs } from "../words.ts";

const ATTRIBUTES = "instance_attributes";

export const NODE_COMMANDS: Commands = {
  "node standby": mode("standby", "on"),
  "node unstandby": mode("standby", ""),
  "node maintenance": mode("maintenance", "on"),
  "node unmaintenance": mode("maintenance", ""),
  "cluster standby": { ...mode("standby", "on"), replacedBy: "node standby" },
  "cluster unstandby": { ...mode("standby", ""), replacedBy: "node unstandby" },
  "cluster start": wholeCluster("start"),
  "cluster stop": wholeCluster("stop"),
  "node attribute": {
    usage: "[NODE [NAME=[VALUE] ...]] [--name NAME] [--force]",
    run: (call) => showOrSet(call, ATTRIBUTES),
  },
  "node utilization": {
    usage: "[NODE [NAME=[VALUE] ...]] [--name NAME]",
    run: (call) => showOrSet(call, "utilization"),
  },
};

/** For single nodes, pcs starts and stops daemons, which only systemd does here. */
function wholeCluster(verb: "start" | "stop"): Command {
  return {
    usage: verb === "start" ? "--all [--wait[=N]]" : "--all [--force]",
    needsCluster: true,
    run(call) {
      if (call.words.length > 0 || !call.has("--all")) {
        const instead = `use systemctl to ${verb} quorate.target on a single node`;
        refuse("usage", `pcs cluster ${verb} is supported only with --all: ${instead}`);
      }
      const wait = call.has("--wait") ? ["--wait", String(waitSeconds(call.option("--wait")))] : [];
      return run("cluster", verb, ...wait);
    },
  };
}

function mode(name: string, value: string): Command {
  return {
    usage: "[NODE ... | --all] [--wait[=N]]",
    run(call) {
      const { words } = call;
      if (words.length > 0 && call.has("--all")) call.usage();
      if (words.length === 0 && !call.has("--all")) return onLocalNode(call, name, value);
      const all = call.draft.items("nodes").map((node) => node.get("uname") ?? node.id);
      setPairs(call, call.has("--all") ? all : words, ATTRIBUTES, new Map([[name, value]]));
      return call.edit();
    },
  };
}

/** `crm_attribute` finds out the name of the local node. */
function onLocalNode(call: Call, name: string, value: string): Plan {
  if (call.has("-f")) refuse("usage", "with -f, name the nodes or give --all");
  const change = value === "" ? ["-D"] : ["-v", value];
  const args = ["crm", "crm_attribute", "-t", "nodes", "-n", name, ...change];
  if (!call.has("--wait") || !call.world.isLive) return { kind: "run", args };
  return { kind: "run", args, next: finalCheck(() => {}) };
}

function setPairs(
  call: Call,
  nodes: readonly string[],
  set: NodeIntent["set"],
  pairs: Pairs,
): void {
  call.apply({ kind: "node", nodes, set, settings: removingEmpty(pairs), keepsTransient: true });
}

function showOrSet(call: Call, kind: NodeIntent["set"]): Plan {
  const [name, ...words] = call.words;
  const node = name === undefined ? null : nodeOf(call.draft, name);
  const only = call.option("--name");
  if (name === undefined || node === null || words.length === 0) {
    const lines = (node === null ? call.draft.items("nodes") : [node]).flatMap((one) => {
      const pairs = [...pairsIn(one.named(kind))].filter(([key]) => (only ?? key) === key);
      return pairLines(one.get("uname") ?? "", new Map(pairs));
    });
    return print(...lines);
  }
  if (only !== undefined) call.usage();
  if (kind !== ATTRIBUTES) {
    setPairs(call, [name], kind, readUtilization(words));
    return call.edit();
  }
  const [pairs, old] = [readPairs(words), pairsIn(node.named(kind))];
  const missing = [...pairs].find(([key, value]) => value === "" && !old.has(key));
  if (missing !== undefined && !call.has("--force"))
    throw new Refusal("notFound", `${name} has no attribute ${missing[0]}`, 2);
  setPairs(call, [name], kind, pairs);
  return call.edit();
}

export function readUtilization(words: readonly string[]): Pairs {
  const pairs = readPairs(words);
  for (const [name, value] of pairs)
    if (!/^(?:[+-]?\d+)?$/.test(value)) refuse("usage", `${name}=${value}: expected an integer`);
  return pairs;
}

/** Returns the line `OWNER: NAME=VALUE ...`, or none if there are no pairs. */
export function pairLines(owner: string, pairs: Pairs): readonly string[] {
  const texts = [...pairs].map((pair) => pair.join("="));
  return texts.length === 0 ? [] : [`${owner}: ${texts.join(" ")}`];
}
