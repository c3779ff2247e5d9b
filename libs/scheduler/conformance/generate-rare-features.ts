/**
 * Generates rarely used features: templates, tags, uncommon options, unfencing, shutdown locks and
 * fencing topology.
 */
import type { XmlElement } from "@quorate/cib";
import { withChildren } from "@quorate/cib";
import type { Draft } from "./generator-state.ts";
import { NOW, pairs, uniqueId, xml } from "./generator-state.ts";

/** Returns random cluster options for the `locks` and `options` features. */
export function rareOptions({ dice, features }: Draft): Record<string, string> {
  const options: Record<string, string> = {};
  const maybe = (name: string, percent: number, values: readonly string[]): void => {
    if (dice.chance(percent)) options[name] = dice.pick(values);
  };
  if (features.has("locks")) {
    maybe("shutdown-lock", 50, ["true"]);
    maybe("shutdown-lock-limit", 30, ["30s", "10min", "2h"]);
  }
  if (features.has("options")) {
    maybe("no-quorum-policy", 10, ["suicide"]);
    maybe("priority-fencing-delay", 10, ["15s", "60s"]);
    maybe("stop-orphan-actions", 10, ["false"]);
    maybe("start-failure-is-fatal", 5, ["false"]);
    maybe("node-health-base", 10, ["10", "-5"]);
    maybe("node-health-red", 10, ["-200"]);
    maybe("node-health-yellow", 10, ["-20"]);
  }
  return options;
}

/**
 * At random, either moves the primitive's definition into a template and returns a primitive that
 * refers to the template, or returns the primitive unchanged.
 */
export function viaTemplate(draft: Draft, primitive: XmlElement): XmlElement {
  if (!draft.features.has("templates") || !draft.dice.chance(15)) return primitive;
  const { id = "", ...agent } = primitive.attributes;
  const own = primitive.children.filter(
    (child) => child.name === "meta_attributes" && draft.dice.chance(50),
  );
  const template = uniqueId(draft, "template");
  draft.templates.push(
    xml(
      "template",
      { id: template, ...agent },
      primitive.children.filter((child) => !own.includes(child)),
    ),
  );
  return withChildren(xml("primitive", { id, template }), own);
}

/** Adds a tag for the given resources and returns its id, for use in constraints. */
export function addTag(draft: Draft, members: readonly string[]): string {
  const id = uniqueId(draft, "tag");
  draft.tags.push(
    xml(
      "tag",
      { id },
      members.map((member) => xml("obj_ref", { id: member })),
    ),
  );
  return id;
}

/**
 * Generates a fencing topology for some of the CIBs. The topology must not affect any scheduler
 * decision.
 */
export function fencingTopology(draft: Draft): XmlElement | null {
  const { dice, nodes, tops } = draft;
  const device = tops.find((top) => top.id.startsWith("fence"));
  if (device === undefined || !draft.features.has("options") || !dice.chance(20)) return null;
  return xml(
    "fencing-topology",
    {},
    nodes
      .filter((node) => node.kind === "member")
      .map((node) =>
        xml("fencing-level", {
          id: uniqueId(draft, "level"),
          target: node.name,
          index: "1",
          devices: device.id,
        }),
      ),
  );
}

/** Generates transient node attributes other than fail counts and promotion scores. */
export function rareAttributes({ dice, features }: Draft): Record<string, string> {
  const attributes: Record<string, string> = {};
  if (features.has("unfencing") && dice.chance(60))
    attributes["#node-unfenced"] = dice.pick([String(NOW - 5000), "0"]);
  if (features.has("options") && dice.chance(2)) attributes["terminate"] = "true";
  if (features.has("options") && dice.chance(2))
    attributes["probe_complete"] = dice.pick(["true", "false"]);
  return attributes;
}

/**
 * Generates rsc_defaults and op_defaults with rules, which apply to only some resources or
 * operations.
 */
export function ruledDefaults(draft: Draft): XmlElement[] {
  const { dice, features } = draft;
  if (!features.has("rules")) return [];
  const set = (name: string, value: string, expression: XmlElement): XmlElement => {
    const values = pairs(draft, "meta_attributes", { [name]: value });
    const rule = xml(
      "rule",
      { id: uniqueId(draft, "rule"), score: "INFINITY", "boolean-op": "and" },
      [expression],
    );
    return values === null ? rule : withChildren(values, [rule, ...values.children]);
  };
  const found: XmlElement[] = [];
  if (dice.chance(15)) {
    const expression = xml("rsc_expression", {
      id: uniqueId(draft, "for"),
      class: "ocf",
      provider: "pacemaker",
      type: dice.pick(["Dummy", "Stateful"]),
    });
    found.push(xml("rsc_defaults", {}, [set("resource-stickiness", "7", expression)]));
  }
  if (dice.chance(15)) {
    const expression = xml("op_expression", {
      id: uniqueId(draft, "for"),
      name: "monitor",
      interval: dice.pick([undefined, "10s"]),
    });
    found.push(
      xml("op_defaults", {}, [set("on-fail", dice.pick(["block", "ignore", "stop"]), expression)]),
    );
  }
  return found;
}
