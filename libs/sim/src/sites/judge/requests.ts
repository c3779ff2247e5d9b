/**
 * Reads where an administrator has asked resources not to run. Covers the syntax that sites use.
 */
import type { XmlElement } from "@quorate/cib";
import { originalName } from "./call.ts";
import { descendants, idOf, named, pairsOf } from "./elements.ts";
import type { Primitive, Role, Rules, Tie } from "./rules.ts";

export interface Requests {
  readonly rules: Rules;
  /** By primitive, the nodes that no `target-role`, ban, standby or maintenance excludes. */
  readonly allowed: ReadonlyMap<string, Readonly<Record<Role, readonly string[]>>>;
  /** The mandatory constraints. A rule on the attribute of a ping resource is a colocation. */
  readonly ties: readonly Tie[];
  /** The primitives of each tie, and of each order or colocation, even an optional one. */
  readonly links: readonly (readonly string[])[];
  readonly hasShutdownLock: boolean;
  /** True if an action may have to wait for any other. */
  readonly limitsActions: boolean;
}

type Attributes = Readonly<Record<string, string>>;

/** The node attributes that no measurement changes. */
const CONFIGURED = ["#uname", "rack"];

export function readRequests(configuration: XmlElement, rules: Rules): Requests {
  const all = descendants(configuration);
  const every = (name: string): readonly XmlElement[] => all.filter((one) => one.name === name);
  const options = pairsOf(every("crm_config")[0]!, "cluster_property_set");
  const primitives = [...rules.primitives.values()];
  const nodes = every("node")
    .map((one): Attributes => ({
      ...pairsOf(one, "instance_attributes"),
      "#uname": one.attributes["uname"]!,
    }))
    .filter((one) => one["standby"] !== "on" && !rules.nodesInMaintenance.has(one["#uname"]!));
  const locations = every("rsc_location").filter((one) => !idOf(one).startsWith("drbd-fence-"));
  // The ban of one member holds for its whole group
  const locationsOf = ({ path: [top] }: Primitive): readonly XmlElement[] =>
    locations.filter(({ attributes: { rsc = "" } }) =>
      primitives.some(({ path }) => path[0] === top && path.includes(rsc)),
    );
  const allowedAs = (primitive: Primitive, role: Role): readonly string[] => {
    const isDisabled = all
      .filter((one) => primitive.path.includes(idOf(one)))
      .some((one) => pairsOf(one, "meta_attributes")["target-role"]?.toLowerCase() === "stopped");
    if (primitive.most[role] === 0 || (role === "started" ? isDisabled : primitive.isHeldDown))
      return [];
    const own = locationsOf(primitive);
    return nodes.filter((node) => admits(own, node, role)).map((node) => node["#uname"]!);
  };
  const ties = [
    ...rules.ties.flatMap((tie) => withWholeGroup(tie, rules)),
    ...primitives.flatMap((one) => pingTies(one.id, locationsOf(one), rules)),
  ];
  return {
    rules,
    allowed: new Map(
      primitives.map((one) => [
        one.id,
        { started: allowedAs(one, "started"), promoted: allowedAs(one, "promoted") },
      ]),
    ),
    ties,
    links: [
      ...ties.map(({ primaries, dependent }) => [...primaries, dependent]),
      ...[...every("rsc_order"), ...every("rsc_colocation")].map((one) => namedBy(one, primitives)),
    ],
    hasShutdownLock: options["shutdown-lock"] === "true",
    limitsActions: "batch-limit" in options || "node-action-limit" in options,
  };
}

function admits(locations: readonly XmlElement[], node: Attributes, role: Role): boolean {
  const exclusive = locations.filter(
    ({ attributes }) => attributes["resource-discovery"] === "exclusive",
  );
  if (exclusive.length > 0 && !exclusive.some((one) => selects(one, node))) return false;
  // Any negative total excludes a node: see testdata/pacemaker/negative-*score.xml
  return !locations.some((one) => {
    const { score = "", role: only } = { ...one.attributes, ...named(one, "rule")[0]?.attributes };
    return (
      score.startsWith("-") && (only !== "Promoted" || role === "promoted") && selects(one, node)
    );
  });
}

/** A rule on a measured attribute selects no node, as long as there is no fault. */
function selects(location: XmlElement, node: Attributes): boolean {
  const test = testOf(location);
  if (test === undefined) return location.attributes["node"] === node["#uname"];
  const { attribute = "", operation, value } = test;
  return CONFIGURED.includes(attribute) && (node[attribute] === value) === (operation === "eq");
}

function testOf(location: XmlElement): XmlElement["attributes"] | undefined {
  return descendants(location).find(({ name }) => name === "expression")?.attributes;
}

/** A resource that is colocated with a group runs only if all its members do. */
function withWholeGroup(tie: Tie, { primitives }: Rules): readonly Tie[] {
  const [top, own] = [tie.primaries[0]!, tie.dependent].map((id) => primitives.get(id)?.path[0]);
  if (tie.kind !== "with" || top === own) return [tie];
  const members = [...primitives.values()].filter(({ path }) => path[0] === top);
  return members.map(({ id }) => ({ ...tie, primaries: [id] }));
}

function pingTies(
  dependent: string,
  locations: readonly XmlElement[],
  { primitives }: Rules,
): readonly Tie[] {
  return locations.flatMap((location): Tie[] => {
    const { attribute = "", operation } = testOf(location) ?? {};
    if (!attribute.startsWith("ping") || operation !== "not_defined") return [];
    const primaries = [...primitives.keys()].filter((id) => originalName(id) === attribute);
    return [
      { kind: "with", dependent, primaries, dependentRole: "started", primaryRole: "started" },
    ];
  });
}

function namedBy(constraint: XmlElement, primitives: readonly Primitive[]): readonly string[] {
  const words = new Set(
    descendants(constraint).flatMap(({ attributes }) => Object.values(attributes)),
  );
  return primitives.filter(({ path }) => path.some((id) => words.has(id))).map(({ id }) => id);
}
