/** The administrator's commands for resources and constraints. */
import { child, configurationOf, leasedConstraint, putConstraint } from "@quorate/cib";
import { type Intent, constraintIntent, metaIntent } from "@quorate/operations";
import { nextRebalanceStep, schedulerInput } from "@quorate/policy-engine";
import { RENAMED, primitiveOf } from "./judge/call.ts";
import { PROVIDER } from "./site-cib.ts";
import type { Step, Terminal } from "./step.ts";

const STYLES = ["native", "pcs"];
const INTERRUPTED_MS = ["0", "300", "2000"];

export const RESOURCE_STEPS: Readonly<Record<string, Step>> = {
  cleanup: {
    weight: 10,
    takes: ["resource"],
    isHarmless: true,
    calls: ["Cleanup"],
    perform: cleanUp,
  },
  "cleanup-on": {
    weight: 4,
    takes: ["resource", "node"],
    isHarmless: true,
    perform: cleanUp,
  },
  disable: {
    ...setsMeta("target-role", "Stopped"),
    weight: 4,
    calls: ["EnableResource", "Perform", "ApplyAction", "Apply"],
    sequels: [["enable $1"], ["enable $1"], ["cleanup $1", "enable $1"], ["rename $1"]],
  },
  enable: { ...setsMeta("target-role", null), isHarmless: true },
  demote: { ...setsMeta("target-role", "Unpromoted"), takes: ["top"], sequels: [["enable $1"]] },
  unmanage: {
    ...setsMeta("is-managed", "false"),
    weight: 2,
    isHarmless: true,
    sequels: [
      ["manage $1"],
      ["cleanup $1", "manage $1"],
      ["restart-resource PRIMITIVE", "manage $1"],
    ],
  },
  manage: { ...setsMeta("is-managed", null), weight: 0, isHarmless: true },
  maintain: {
    ...setsMeta("maintenance", "true"),
    weight: 2,
    isHarmless: true,
    sequels: [["unmaintain $1"], ["cleanup $1", "unmaintain $1"]],
  },
  unmaintain: { ...setsMeta("maintenance", null), weight: 0, isHarmless: true },
  annotate: { ...setsMeta("owner", "ops"), isHarmless: true },
  "set-parameter": {
    weight: 3,
    takes: ["primitive", ["path", "verbosity"], ["1", "2"]],
    calls: ["UpdateResource"],
    perform(at, id, name, value) {
      const settings = new Map([[name, value]]);
      at.change({ kind: "set", resources: [id], set: "instance_attributes", settings });
    },
  },
  move: { ...moves("move"), weight: 5, calls: ["MoveResource"] },
  ban: moves("ban"),
  clear: {
    weight: 1,
    takes: ["top"],
    isHarmless: true,
    calls: ["ClearMoves"],
    perform: (at, resource) => at.change({ kind: "clear", resource }),
  },
  "prefer-all": {
    weight: 3,
    takes: ["node"],
    sequels: [
      ["rebalance 2000", "rebalance 2000"],
      ["rebalance 8000", "cleanup PRIMITIVE"],
    ],
    perform(at, node) {
      const tops = child(configurationOf(at.replica.cib.root), "resources")?.children ?? [];
      const ids = tops.flatMap(({ attributes }) =>
        attributes["class"] === "stonith" ? [] : attributes["id"]!,
      );
      const homes = ids.map((rsc) => ({ id: `home-${rsc}`, rsc, node, score: "50" }));
      at.change(
        metaIntent(ids, ["resource-stickiness", "100"]),
        ...homes.map((home) => constraintIntent("location", home)),
      );
    },
  },
  // The command is killed once it has begun a move, so the lease may end at any point of that move
  rebalance: {
    weight: 1,
    takes: [["2000", "8000"]],
    perform(at, leaseMs) {
      const [step] = nextRebalanceStep(schedulerInput(at.replica), at.wallMs, []).steps;
      if (step === undefined) return;
      at.world.note(`  ${step.resource} moves from ${step.from} to ${step.to}`);
      const constraint = leasedConstraint(step.move, at.wallMs + Number(leaseMs));
      at.request({ kind: "cib", operation: putConstraint(at.replica.cib.root, constraint) });
    },
  },
  create: {
    weight: 1,
    takes: [["new1", "new2"]],
    calls: ["CreateResource"],
    sequels: [[], ["clone $1"], ["delete pcs $1"]],
    perform: (at, id) => at.change(creation(id)),
  },
  "create-after": {
    weight: 1,
    takes: [["new3", "new4"], "primitive"],
    perform(at, id, member) {
      const parent = at.parentOf(member);
      if (parent?.name !== "group") return;
      const position = { side: "after", id: member } as const;
      at.change({ ...creation(id), group: parent.attributes["id"], position });
    },
  },
  clone: {
    weight: 1,
    takes: ["top"],
    perform(at, resource) {
      const clone = { id: undefined, suffix: "clone", meta: new Map() };
      at.change({ kind: "clone", resource, clone });
    },
  },
  delete: { weight: 2, takes: [STYLES, "resource"], perform: deletes() },
  "delete-both": { weight: 1, takes: [STYLES, "two-tops"], perform: deletes() },
  "delete-interrupted": {
    weight: 1,
    takes: ["resource", INTERRUPTED_MS],
    sequels: [[], ["delete native $1"], ["revert 1"]],
    perform(at, id, delayMs) {
      at.interruptAfter(Number(delayMs));
      at.change({ kind: "delete", ids: [id] });
    },
  },
  "restart-resource": { weight: 3, takes: ["resource"], perform: (at, id) => at.restart(id) },
  "restart-interrupted": {
    weight: 1,
    takes: ["resource", INTERRUPTED_MS],
    sequels: [[], ["enable $1"]],
    perform(at, id, delayMs) {
      at.interruptAfter(Number(delayMs));
      at.restart(id);
    },
  },
  /** The administrator's word is true. Among random faults it could arrive when it no longer is. */
  "confirm-stopped": {
    weight: 2,
    takes: ["primitive", "node"],
    scope: "machine",
    isHarmless: true,
    calls: ["ConfirmStopped"],
    perform(at, resource, node) {
      const { nodes } = at.world;
      const isActive = [...nodes.get(node)!.active].some((id) =>
        [id, primitiveOf(id)].includes(resource),
      );
      const isChanging = [...nodes.values()].some((one) => one.runningOn(resource) !== null);
      if (isActive || isChanging) return;
      at.agents.onSeenStopped(node, resource);
      at.request({ kind: "cleanup", resource, node, deletesHistory: true, confirmsStop: true });
    },
  },
  rename: {
    weight: 0,
    takes: ["resource"],
    perform: (at, id) => at.change({ kind: "rename", id, to: `${id}${RENAMED}` }),
  },
  group: {
    weight: 1,
    takes: ["primitive"],
    perform(at, id) {
      at.change({ kind: "group", group: `${id}-group`, members: [id] });
    },
  },
  ungroup: {
    weight: 1,
    takes: ["primitive"],
    perform(at, id) {
      at.change({ kind: "ungroup", group: at.parentOf(id)?.attributes["id"] ?? "", members: [id] });
    },
  },
  "add-monitor": {
    weight: 1,
    takes: ["primitive"],
    isHarmless: true,
    sequels: [[], ["remove-monitor $1"]],
    perform(at, resource) {
      const options = new Map(Object.entries({ id: `${resource}-deep`, interval: "6s" }));
      at.change({ kind: "add-operation", resource, name: "monitor", options, style: "pcs" });
    },
  },
  "remove-monitor": {
    weight: 0,
    takes: ["primitive"],
    isHarmless: true,
    perform: (at, id) => at.change({ kind: "remove-operation", id: `${id}-deep` }),
  },
  "set-interval": {
    weight: 1,
    takes: ["primitive", ["2s", "5s"]],
    isHarmless: true,
    sequels: [[], ["set-interval $1 4s"]],
    perform(at, id, interval) {
      const settings = new Map([["interval", interval]]);
      at.change({ kind: "update-operation", id: `${id}-monitor`, settings });
    },
  },
  "define-score": {
    weight: 1,
    takes: ["top", "node", ["200", "-200"]],
    sequels: [[], ["set-score defined-$1 -INFINITY", "delete native defined-$1"]],
    perform(at, rsc, node, score) {
      const attributes = { id: `defined-${rsc}`, rsc, node, score };
      const element = { name: "rsc_location", attributes, children: [], place: null };
      const word = { text: "location", place: null };
      at.change({
        kind: "define",
        mode: "update",
        statements: [{ kind: "define", element, word }],
      });
    },
  },
  "set-score": {
    weight: 0,
    takes: [],
    perform: (at, id, score) =>
      at.change({ kind: "update-constraint", id, settings: new Map([["score", score]]) }),
  },
  order: {
    weight: 1,
    takes: ["two-tops"],
    perform(at, first, second) {
      // The id is taken if the resource has an order. In Pacemaker, an optional one would win
      const attributes = new Map([
        ["id", `order-${second}`],
        ["first", first],
        ["then", second],
      ]);
      at.change({ kind: "add-constraint", type: "order", attributes });
    },
  },
  colocate: {
    weight: 1,
    takes: ["two-tops"],
    perform(at, primary, rsc) {
      // The id is taken if the resource has a colocation, which this one might contradict
      const attributes = { id: `with-${rsc}`, rsc, "with-rsc": primary, score: "INFINITY" };
      at.change(constraintIntent("colocation", attributes));
    },
  },
  untie: {
    weight: 1,
    takes: [["order", "with", "place"], "top"],
    perform(at, kind, id) {
      at.change({ kind: "delete", ids: [`${kind}-${id}`] });
    },
  },
};

function cleanUp(at: Terminal, resource: string, node: string | null = null): void {
  if (at.parentOf(resource) === undefined) return;
  at.request({ kind: "cleanup", resource, node }, () => at.agents.onCleanedUp(resource, node));
}

function setsMeta(name: string, value: string | null): Step {
  const perform: Step["perform"] = (at, id) => at.change(metaIntent([id], [name, value]));
  return { weight: 1, takes: ["resource"], perform };
}

function moves(kind: "move" | "ban"): Step {
  return {
    weight: 2,
    takes: ["top", "node"],
    sequels: [[], ["clear $1"], ["cleanup $1", "clear $1"], ["move $1 NODE", "clear $1"]],
    perform: (at, resource, node) => at.change({ kind, resource, node, endMs: null }),
  };
}

function deletes(): Step["perform"] {
  return (at, style, ...ids) =>
    at.change({ kind: "delete", ids, ...(style === "pcs" ? { style } : {}) });
}

export function creation(id: string): Extract<Intent, { kind: "create" }> {
  const operations = [{ name: "monitor", options: new Map([["interval", "4s"]]) }];
  const agent = `ocf:${PROVIDER}:Service`;
  return { kind: "create", id, agent, parameters: new Map(), meta: new Map(), operations };
}
