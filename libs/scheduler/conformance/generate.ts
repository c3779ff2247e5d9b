/**
 * Generates random CIBs for comparing the scheduler with Pacemaker. The same seed and features
 * always give the same XML text, which includes its own time (`execution-date`).
 */
import type { XmlElement } from "@quorate/cib";
import { serializeXml } from "@quorate/cib";
import { Dice } from "./seeded-random.ts";
import type { Draft, Feature, NodeCondition } from "./generator-state.ts";
import { FEATURES, NOW, pairs, xml } from "./generator-state.ts";
import { generateConstraints } from "./generate-constraints.ts";
import { fencingTopology, rareOptions, ruledDefaults } from "./generate-rare-features.ts";
import { generateResources } from "./generate-resources.ts";
import { generateStatus } from "./generate-status.ts";

export { FEATURES } from "./generator-state.ts";
export type { Feature } from "./generator-state.ts";

/** Parses `all` or a comma-separated list of features. Throws if a name is unknown. */
export function parseFeatures(text: string): ReadonlySet<Feature> {
  if (text === "all") return new Set(FEATURES);
  return new Set(
    text.split(",").map((name) => {
      const known = FEATURES.find((feature) => feature === name.trim());
      if (known === undefined)
        throw new Error(`Unknown feature ${name}. Valid features: all, ${FEATURES.join(", ")}`);
      return known;
    }),
  );
}

const PLAIN: ReadonlySet<Feature> = new Set(["primitives", "groups", "clones"]);

/**
 * Generates a CIB. If `wanted` contains all features, the CIB uses only the basic features plus a
 * random subset of the rest, because hardly any resource can run when all features are combined.
 */
export function generateCib(seed: number, wanted: ReadonlySet<Feature>): string {
  const dice = new Dice(seed);
  const features =
    wanted.size < FEATURES.length
      ? wanted
      : new Set(FEATURES.filter((feature) => PLAIN.has(feature) || dice.chance(45)));
  const fencing = dice.chance(75);
  const draft: Draft = {
    dice,
    features,
    fencing,
    defaultTimeoutMs: dice.chance(10) ? 60_000 : 20_000,
    nodes: [],
    tops: [],
    primitives: new Map(),
    tickets: features.has("tickets") ? ["ticketA", "ticketB"].slice(0, dice.between(1, 2)) : [],
    templates: [],
    tags: [],
    nextId: 1,
  };
  const quorum = !dice.chance(12);
  const options = xml("crm_config", {}, [
    pairs(draft, "cluster_property_set", clusterOptions(draft)),
  ]);
  addNodes(draft);
  const nodes = xml(
    "nodes",
    {},
    draft.nodes.map((node) => nodeElement(draft, node)),
  );
  const resources = generateResources(draft);
  const constraints = generateConstraints(draft);
  const topology = fencingTopology(draft),
    tags = draft.tags.length === 0 ? null : xml("tags", {}, draft.tags);
  const configuration = xml("configuration", {}, [
    options,
    nodes,
    resources,
    constraints,
    ...defaults(draft),
    topology,
    tags,
  ]);
  const root = xml(
    "cib",
    {
      admin_epoch: "0",
      epoch: "10",
      num_updates: "5",
      "validate-with": "pacemaker-4.0",
      crm_feature_set: "3.16.1",
      "have-quorum": quorum ? "1" : "0",
      "no-quorum-panic": features.has("options") && dice.chance(50) ? "1" : undefined,
      "dc-uuid": "1",
      "execution-date": String(NOW),
    },
    [configuration, generateStatus(draft)],
  );
  return serializeXml(root);
}

/** Picks random values for some cluster options. All other options keep their defaults. */
function clusterOptions(draft: Draft): Record<string, string> {
  const { dice, features, fencing } = draft;
  const options: Record<string, string> = {
    "stonith-enabled": String(fencing),
    "no-quorum-policy": dice.pick(["stop", "stop", "ignore", "freeze", "demote"]),
  };
  const maybe: readonly (readonly [string, string, number])[] = [
    ["symmetric-cluster", "false", 8],
    ["startup-fencing", "false", 10],
    ["stop-orphan-resources", "false", 8],
    ["stonith-action", "off", 10],
    ["concurrent-fencing", "false", 15],
    ["maintenance-mode", "true", 2],
    ["stop-all-resources", "true", 2],
    ["enable-startup-probes", "false", 3],
  ];
  for (const [name, value, percent] of maybe) if (dice.chance(percent)) options[name] = value;
  if (features.has("utilization"))
    options["placement-strategy"] = dice.pick([
      "utilization",
      "utilization",
      "minimal",
      "balanced",
      "balanced",
      "default",
    ]);
  if (features.has("rules") && dice.chance(10))
    options["node-health-strategy"] = dice.pick([
      "migrate-on-red",
      "only-green",
      "progressive",
      "custom",
    ]);
  return { ...options, ...rareOptions(draft) };
}

const NODE_FAULTS: readonly (readonly [NodeCondition, number])[] = [
  ["standby", 4],
  ["offline", 3],
  ["lost", 5],
  ["daemon-lost", 1],
  ["pending", 1],
  ["unseen", 1],
  ["shutdown", 2],
  ["standby-transient", 1],
  ["maintenance", 1],
];

function addNodes(draft: Draft): void {
  const { dice, features, nodes } = draft;
  const count = dice.between(2, 5);
  for (let number = 1; number <= count; number++) {
    const attributes: Record<string, string> = {};
    if (dice.chance(50)) attributes["rack"] = dice.pick(["a", "b"]);
    if (dice.chance(30)) attributes["weight"] = dice.pick(["1", "5", "10"]);
    if (features.has("rules") && dice.chance(8))
      attributes["#health-disk"] = dice.pick(["red", "yellow", "green", "-50"]);
    const utilization: Record<string, string> = {};
    if (features.has("utilization") && !dice.chance(8)) {
      utilization["cpu"] = String(dice.between(2, 10));
      if (dice.chance(60)) utilization["memory"] = String(dice.between(2, 12));
    }
    const hasFault = number === 1 ? dice.chance(8) : dice.chance(35);
    const condition = !hasFault
      ? "online"
      : number === 1
        ? dice.pick(["standby", "shutdown"] as const)
        : dice.weighted(NODE_FAULTS);
    nodes.push({
      id: String(number),
      name: `n${number}`,
      kind: "member",
      condition,
      attributes,
      utilization,
    });
  }
}

function nodeElement(draft: Draft, node: Draft["nodes"][number]): XmlElement {
  const attributes = { ...node.attributes };
  if (node.condition === "standby") attributes["standby"] = "on";
  if (node.condition === "maintenance") attributes["maintenance"] = "true";
  return xml("node", { id: node.id, uname: node.name }, [
    pairs(draft, "instance_attributes", attributes),
    pairs(draft, "utilization", node.utilization),
  ]);
}

function defaults(draft: Draft): XmlElement[] {
  const { dice, features } = draft;
  const values: Record<string, string> = {};
  if (dice.chance(50)) values["resource-stickiness"] = dice.pick(["1", "10", "100", "INFINITY"]);
  if (dice.chance(20)) values["migration-threshold"] = dice.pick(["1", "2", "3"]);
  if (features.has("failures") && dice.chance(10))
    values["failure-timeout"] = dice.pick(["60s", "10min", "1h"]);
  const timeout: Record<string, string> =
    draft.defaultTimeoutMs === 20_000 ? {} : { timeout: `${draft.defaultTimeoutMs / 1000}s` };
  const ruled = ruledDefaults(draft);
  const sections = { rsc_defaults: values, op_defaults: timeout };
  return Object.entries(sections).flatMap(([name, plain]) => {
    const sets = [
      pairs(draft, "meta_attributes", plain),
      ...ruled.filter((one) => one.name === name).flatMap((one) => one.children),
    ].filter((set) => set !== null);
    return sets.length === 0 ? [] : [xml(name, {}, sets)];
  });
}
