/** The typos and the manual work of an administrator. draw-episodes.ts puts them in order. */
import type { Intent } from "@quorate/operations";
import type { SimNode } from "../sim-node.ts";
import { idOf, named } from "./judge/elements.ts";
import { creation } from "./resource-steps.ts";
import type { Step, Terminal } from "./step.ts";

export const FALLIBLE_STEPS: Readonly<Record<string, Step>> = {
  "create-mistyped": step((at, id, name, value) =>
    at.change({ ...creation(id), parameters: new Map([[name, value]]) }),
  ),
  "unset-parameter": step((at, id, name) => at.change(setting(id, name, null))),
  /** Renames a primitive and changes its place, in one edit. */
  "rename-with-path": step((at, id, to, path) =>
    at.change(setting(id, "path", path), { kind: "rename", id, to }),
  ),
  "hand-start": step((at, id, node, when) => at.hands.timed(when).start(id, machine(at, node))),
  "hand-stop": step((at, id, node, when) => at.hands.timed(when).stop(id, machine(at, node))),
  "hand-move": step((at, id, from, to, when) =>
    at.hands.timed(when).move(id, { from: machine(at, from), to: machine(at, to) }),
  ),
  "hand-promote": step((at, id, node, when) => at.hands.timed(when).promote(id, machine(at, node))),
  "hand-switch-over": step((at, id, from, to, when) =>
    at.hands.timed(when).switchOver(id, { from: machine(at, from), to: machine(at, to) }),
  ),
  "hand-remount": step((at, id) => at.hands.remount(id)),
  "hand-uninstall": step((at, id, node, rc) =>
    at.hands.uninstall(id, machine(at, node), Number(rc)),
  ),
  "remove-node": {
    ...step((at, node) => at.exchange.remove(machine(at, node))),
    calls: ["ChangeNode", "ConfirmFence"],
  },
  "replace-machine": step((at, node) => at.exchange.replaceMachine(machine(at, node))),
  "move-disk": step((at, node) => at.exchange.moveDisk(machine(at, node))),
  "replace-store": step((at, node) => at.exchange.replaceStore(machine(at, node))),
  /** Deletes a group and keeps its members. The same edit may ban one of them from a node. */
  dissolve: step((at, group, ...ban) => {
    const element = at.parentOf(group)?.children.find((one) => idOf(one) === group);
    const members = element === undefined ? [] : named(element, "primitive").map(idOf);
    at.change({ kind: "ungroup", group, members, style: "pcs" }, ...banOf(ban));
  }),
  /** Deletes constraints, whose ids are separated by commas, and bans a resource from a node. */
  "untie-and-ban": step((at, ids, ...ban) =>
    at.change({ kind: "delete", ids: ids.split(",") }, ...banOf(ban)),
  ),
};

function step(perform: Step["perform"]): Step {
  return { weight: 0, takes: [], perform };
}

function machine({ world }: Terminal, name: string): SimNode {
  return world.nodes.get(name)!;
}

function setting(id: string, name: string, value: string | null): Intent {
  const settings = new Map([[name, value]]);
  return { kind: "set", resources: [id], set: "instance_attributes", settings };
}

function banOf([resource, node]: readonly string[]): readonly Intent[] {
  return resource === undefined ? [] : [{ kind: "ban", resource, node: node!, endMs: null }];
}
