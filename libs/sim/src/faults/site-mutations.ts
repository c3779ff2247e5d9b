/** The deliberate bugs that only the commands of a site expose. */
import { DISK_META, DISK_MINIMUM_META, DISK_REQUIRED_META } from "@quorate/executor";
import { DiskRule, Interlock } from "@quorate/interlock";
import { DiskSurveys, GRAPH_PASSES, Grants, PlanSeries } from "@quorate/policy-engine";
import type { Command, Replica } from "@quorate/replica";
import type { Action, Graph } from "@quorate/transition";
import { type Undo, replace, together } from "./patch-methods.ts";

export type SiteMutation =
  | "unprobed-is-stopped"
  | "stops-before-probes"
  | "rejoin-not-probed"
  | "cleanup-erases-state"
  | "deletion-unordered"
  | "transition-unconfirmed"
  | "grants-ignored"
  | "copies-unchecked"
  | "users-unchecked"
  | "disks-unchecked"
  | "uuid-unchecked"
  | "older-copy-unchecked"
  | "replacement-unsurveyed"
  | "holder-unnoticed"
  | "stall-fails-monitor";

interface SiteFault {
  readonly fault: string;
  readonly profile: null;
  readonly sites: true | "pairs" | "disks" | "lying";
  readonly patch?: () => Undo;
}

const OF_SITES = { profile: null, sites: true } as const;
const OF_PAIRS = { profile: null, sites: "pairs" } as const;
const OF_DISKS = { profile: null, sites: "disks" } as const;
const OF_LIES = { profile: null, sites: "lying" } as const;
const ERASING = ["unprobed-is-stopped", "stops-before-probes", "cleanup-erases-state"] as const;

export const SITE_FAULTS: Readonly<Record<SiteMutation, SiteFault>> = {
  "unprobed-is-stopped": {
    ...OF_SITES,
    fault: "after a cleanup, starts and promotions do not wait for the probes",
    patch: () =>
      together(withoutCopyRule(), withoutWaitForProbes(["start", "promote", "cancel", "notify"])),
  },
  "stops-before-probes": {
    ...OF_SITES,
    fault: "after a cleanup, stops and demotions do not wait for the probes",
    patch: () => withoutWaitForProbes(["stop", "demote", "cancel", "notify"]),
  },
  "rejoin-not-probed": { ...OF_SITES, fault: "a node that had left is not probed when it rejoins" },
  "cleanup-erases-state": {
    ...OF_SITES,
    fault: "a cleanup forgets what runs on a stopped node",
    patch: withoutCopyRule,
  },
  "deletion-unordered": { ...OF_SITES, fault: "no remaining user stops for a deleted resource" },
  "transition-unconfirmed": {
    ...OF_SITES,
    fault: "no decision follows a complete transition",
    patch: () => replace(PlanSeries, "confirm", () => () => {}),
  },
  "grants-ignored": {
    ...OF_PAIRS,
    fault: "a start that has no result yet does not count as a holder",
    patch: () =>
      replace(
        Grants,
        "counts",
        () =>
          ({ grant }) =>
            grant === undefined,
      ),
  },
  "copies-unchecked": {
    ...OF_LIES,
    fault: "the interlock allows a copy or primary too many",
    patch: withoutCopyRule,
  },
  "users-unchecked": {
    ...OF_LIES,
    fault: "the interlock allows a stop or demotion under a user",
    patch: () => replace(Interlock, "checkUsers", () => () => null),
  },
  "disks-unchecked": {
    ...OF_SITES,
    fault: "the interlock lets two resources mount one file system",
    patch: () => replace(DiskRule, "check", () => () => null),
  },
  "uuid-unchecked": {
    ...OF_DISKS,
    fault: "a start may mount another file system than the recorded one",
    patch: () => withoutDiskTerm(DISK_REQUIRED_META, DISK_META),
  },
  "older-copy-unchecked": {
    ...OF_DISKS,
    fault: "a start may mount an older copy of its file system",
    patch: () => withoutDiskTerm(DISK_MINIMUM_META),
  },
  "replacement-unsurveyed": {
    ...OF_DISKS,
    fault: "after a disable, any new file system is accepted",
    patch: () => replace(DiskSurveys, "verdictOn", () => () => "confirmed"),
  },
  "holder-unnoticed": { ...OF_DISKS, fault: "the agent ignores a program that holds its disk" },
  "stall-fails-monitor": { ...OF_DISKS, fault: "the agent's monitor fails if its disk hangs" },
};

/** Call before a replica applies a command. Returns the command to apply. */
export function withSiteMutation(
  command: Command,
  { nodes }: Replica,
  world: { mutated(mutation: SiteMutation): boolean },
): Command {
  if (command.kind === "cleanup" && ERASING.some((name) => world.mutated(name)))
    return { ...command, deletesHistory: true };
  if (command.kind === "cibPatch" && command.part === 0 && world.mutated("deletion-unordered"))
    return { ...command, text: command.text.replace("{", '{"sparesUsers":true,') };
  if (command.kind !== "view" || !world.mutated("rejoin-not-probed")) return command;
  for (const { node } of command.members) {
    const record = nodes.get(node);
    // A lost node that returns is not probed
    if (record?.condition === "left") nodes.set(node, { ...record, condition: "lost" });
  }
  return command;
}

/** Also accompanies the bugs that the interlock would make harmless. */
function withoutCopyRule(): Undo {
  return replace(Interlock, "checkCopies", () => () => null);
}

function withoutWaitForProbes(tasks: readonly string[]): Undo {
  return withChangedActions("wait for probes", (action, before) =>
    tasks.includes(action.task) ? before.actions[action.id]! : action,
  );
}

/** Removes all these meta attributes from the actions that have the first. */
function withoutDiskTerm(...names: readonly string[]): Undo {
  return withChangedActions("grant disks", (action) => {
    if (!(names[0]! in action.meta)) return action;
    const kept = Object.entries(action.meta).filter(([name]) => !names.includes(name));
    return { ...action, meta: Object.fromEntries(kept) };
  });
}

/** `change` gets each action that the pass returns, and the graph that it was given. */
function withChangedActions(
  passName: string,
  change: (action: Action, before: Graph) => Action,
): Undo {
  const pass = GRAPH_PASSES.find(({ name }) => name === passName)!;
  const original = pass.apply;
  const apply: typeof original = (plan, context) => {
    const next = original(plan, context);
    if (!("graph" in next)) return next;
    const actions = next.graph.actions.map((action) => change(action, plan.graph));
    return { ...next, graph: { ...next.graph, actions } };
  };
  Object.assign(pass, { apply });
  return () => void Object.assign(pass, { apply: original });
}
