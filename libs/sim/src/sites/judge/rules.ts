/** Reads what a configuration demands of its primitives. Covers the syntax that sites use. */
import type { XmlElement } from "@quorate/cib";
import { TYPO } from "./call.ts";
import { descendants, idOf, named, pairsOf } from "./elements.ts";

export type Role = "started" | "promoted";

export interface Primitive {
  readonly id: string;
  /** The ids of the group and clone around it, and its own. */
  readonly path: readonly string[];
  /** The value of its parameter `path`. */
  readonly place: string;
  /** The agent and its parameters. A probe may confuse resources that share them. */
  readonly identity: string;
  readonly isMistyped: boolean;
  readonly isCloned: boolean;
  readonly isInterleaved: boolean;
  readonly isUnique: boolean;
  readonly cloneMax: number | null;
  readonly isManaged: boolean;
  readonly isDeleted: boolean;
  /** `target-role` keeps it from running, or from being promoted. */
  readonly isHeldDown: boolean;
  /** The number of copies that may have each role. For a unique clone, of each instance. */
  readonly most: Readonly<Record<Role, number>>;
  readonly monitors: readonly { readonly role: Role; readonly intervalMs: number }[];
  /** The tasks that have `on-fail=fence`, as a stop has by default. */
  readonly fatalTasks: readonly string[];
  /** True if an operation has `on-fail=block`. */
  readonly mayBlock: boolean;
  /** True if a monitor has `on-fail=ignore`. */
  readonly ignoresFailures: boolean;
}

/** A mandatory constraint between two primitives. */
export interface Tie {
  /** `after` orders the starts, and `stops-before` the stops. */
  readonly kind: "after" | "stops-before" | "with" | "apart";
  readonly dependent: string;
  readonly dependentRole: Role;
  /** Any one of these is enough. Only `require-all=false` gives several. */
  readonly primaries: readonly string[];
  readonly primaryRole: Role;
  /** True if it comes from a set with `require-all=false`, which may have only one member. */
  readonly isAnyOf?: boolean;
  /** The deleted primary for which the tie is remembered. Its alternatives follow today's orders. */
  readonly onlyPrimary?: string;
  /** When a change removed the tie. It then binds only the copies that ran at that time. */
  readonly untiedAtMs?: number;
}

export interface Rules {
  readonly primitives: ReadonlyMap<string, Primitive>;
  readonly ties: readonly Tie[];
  /** The primitives that a negative score can keep from a role on some node. */
  readonly banned: ReadonlySet<string>;
  /** All nodes, in `maintenance-mode`. */
  readonly nodesInMaintenance: ReadonlySet<string>;
}

const DEFAULT_STOP: XmlElement["attributes"] = { name: "stop", "on-fail": "fence" };

type Inside = (id: string | undefined) => readonly string[];

/** Considers only the primitives whose agents are of this provider. */
export function readRules(configuration: XmlElement, provider: string): Rules {
  const all = descendants(configuration);
  const every = (name: string): readonly XmlElement[] => all.filter((one) => one.name === name);
  const options = pairsOf(every("crm_config")[0]!, "cluster_property_set");
  const isMaintenanceMode = options["maintenance-mode"] === "true";
  const primitives = pathsIn(every("resources")[0]!)
    .filter((path) => path.at(-1)!.attributes["provider"] === provider)
    .map((path) => readPrimitive(path, isMaintenanceMode));
  const inside: Inside = (id = "") =>
    primitives.filter(({ path }) => path.includes(id)).map((one) => one.id);
  // Any negative total excludes a node: see testdata/pacemaker/negative-*score.xml
  const promotions = every("rsc_colocation").filter(
    ({ attributes }) => roleOf(attributes["rsc-role"]) === "promoted",
  );
  const bans = [...every("rsc_location"), ...promotions].filter((constraint) =>
    descendants(constraint).some(({ attributes }) => attributes["score"]?.startsWith("-")),
  );
  const maintained = every("node").filter(
    (node) => isMaintenanceMode || pairsOf(node, "instance_attributes")["maintenance"] === "true",
  );
  return {
    primitives: new Map(primitives.map((one) => [one.id, one])),
    ties: [
      ...every("group").flatMap((group) => readGroup(inside(idOf(group)))),
      ...every("rsc_order").flatMap((order) => readOrder(order, inside)),
      ...every("rsc_colocation").flatMap((colocation) => readColocation(colocation, inside)),
    ],
    banned: new Set(bans.flatMap(({ attributes }) => inside(attributes["rsc"]))),
    nodesInMaintenance: new Set(maintained.map(({ attributes }) => attributes["uname"]!)),
  };
}

function pathsIn(parent: XmlElement): readonly (readonly XmlElement[])[] {
  return named(parent, "primitive", "group", "clone").flatMap((one) =>
    one.name === "primitive" ? [[one]] : pathsIn(one).map((path) => [one, ...path]),
  );
}

function readPrimitive(path: readonly XmlElement[], isMaintenanceMode: boolean): Primitive {
  const metas = path.map((one) => pairsOf(one, "meta_attributes"));
  const has = (name: string, value: string): boolean => metas.some((meta) => meta[name] === value);
  const clone = path[0]!.name === "clone" ? metas[0]! : null;
  const isUnique = clone?.["globally-unique"] === "true";
  const operations = named(path.at(-1)!, "operations").flatMap(({ children }) =>
    children.map(({ attributes }) => attributes),
  );
  const hasStopPolicy = operations.some((one) => one["name"] === "stop" && "on-fail" in one);
  const parameters = pairsOf(path.at(-1)!, "instance_attributes");
  return {
    id: idOf(path.at(-1)!),
    path: path.map(idOf),
    place: parameters["path"] ?? "",
    identity: JSON.stringify([
      path.at(-1)!.attributes["type"],
      Object.entries(parameters).toSorted(([a], [b]) => (a < b ? -1 : 1)),
    ]),
    isMistyped: Object.values(parameters).some((value) => value.startsWith(TYPO)),
    isCloned: clone !== null,
    isInterleaved: has("interleave", "true"),
    isUnique,
    isDeleted: false,
    cloneMax: clone?.["clone-max"] === undefined ? null : Number(clone["clone-max"]),
    isManaged: !isMaintenanceMode && !has("is-managed", "false") && !has("maintenance", "true"),
    isHeldDown: ["Stopped", "STOPPED", "Unpromoted"].some((role) => has("target-role", role)),
    most: {
      started: clone === null || isUnique ? 1 : Number(clone["clone-max"] ?? Infinity),
      promoted: clone?.["promotable"] === "true" ? Number(clone["promoted-max"] ?? 1) : 0,
    },
    monitors: operations
      .filter(({ name }) => name === "monitor")
      .map(({ role, interval = "" }) => ({
        role: roleOf(role),
        intervalMs: 1_000 * Number.parseInt(interval, 10),
      })),
    mayBlock: operations.some((one) => one["on-fail"] === "block"),
    ignoresFailures: operations.some((one) => one["on-fail"] === "ignore"),
    // See testdata/pacemaker/demote-inherits-on-fail.xml
    fatalTasks: [...operations, ...(hasStopPolicy ? [] : [DEFAULT_STOP])]
      .filter((one) => one["on-fail"] === "fence")
      .flatMap(({ name, role }) =>
        roleOf(role ?? name) === "promoted" ? [name!, "demote"] : [name!],
      ),
  };
}

/** A member uses every earlier one, even while those between them are down. */
function readGroup(members: readonly string[]): readonly Tie[] {
  const neighbours = chain(
    ["after"],
    members.map((id) => [id]),
  );
  const pairs = members.flatMap((id, at) =>
    chain(["stops-before", "with"], [members.slice(0, at), [id]]),
  );
  return [...neighbours, ...pairs];
}

function readOrder(order: XmlElement, inside: Inside): readonly Tie[] {
  const { attributes } = order;
  if ((attributes["kind"] ?? "Mandatory") !== "Mandatory") return [];
  const kinds: readonly Tie["kind"][] =
    attributes["symmetrical"] === "false" ? ["after"] : ["after", "stops-before"];
  const sets = named(order, "resource_set");
  if (sets.length === 0)
    return chain(kinds, [inside(attributes["first"]), inside(attributes["then"])], {
      primaryRole: roleOf(attributes["first-action"]),
      dependentRole: roleOf(attributes["then-action"] ?? attributes["first-action"]),
    });
  return sets.flatMap((set, at) => {
    const members = membersOf(set, inside);
    const next = at + 1 < sets.length ? membersOf(sets[at + 1]!, inside).flat() : [];
    if (set.attributes["sequential"] !== "false") return chain(kinds, [...members, next]);
    if (set.attributes["require-all"] !== "false") return chain(kinds, [members.flat(), next]);
    const primaries = members.flatMap((member) => member.slice(-1));
    return next.flatMap((dependent) =>
      kinds.map((kind): Tie => ({ kind, dependent, primaries, isAnyOf: true, ...STARTED })),
    );
  });
}

function readColocation(colocation: XmlElement, inside: Inside): readonly Tie[] {
  const { attributes } = colocation;
  const { score = "" } = attributes;
  if (!score.endsWith("INFINITY")) return [];
  const kinds = [score.startsWith("-") ? "apart" : "with"] as const;
  const [set] = named(colocation, "resource_set");
  const lists =
    set === undefined
      ? [inside(attributes["with-rsc"]), inside(attributes["rsc"])]
      : membersOf(set, inside);
  const roles = {
    primaryRole: roleOf(attributes["with-rsc-role"]),
    dependentRole: roleOf(attributes["rsc-role"]),
  };
  // A group is where its first member is
  return lists.slice(1).flatMap((list, at) => chain(kinds, [lists[at]!.slice(0, 1), list], roles));
}

function membersOf(set: XmlElement, inside: Inside): readonly (readonly string[])[] {
  return set.children.map((reference) => inside(idOf(reference)));
}

const STARTED: Pick<Tie, "primaryRole" | "dependentRole"> = {
  primaryRole: "started",
  dependentRole: "started",
};

/** Ties each primitive of a list to each of the previous list. */
function chain(
  kinds: readonly Tie["kind"][],
  lists: readonly (readonly string[])[],
  roles = STARTED,
): readonly Tie[] {
  const pairs = lists
    .slice(1)
    .flatMap((list, at) =>
      list.flatMap((dependent) =>
        lists[at]!.map((primary) => ({ dependent, primaries: [primary] })),
      ),
    );
  return pairs.flatMap((pair) => kinds.map((kind) => ({ kind, ...pair, ...roles })));
}

function roleOf(word: string | undefined): Role {
  return word === "promote" || word === "Promoted" ? "promoted" : "started";
}

/** Returns the primitive, and all that depend on it through ties of this kind. */
export function withDependents(
  id: string,
  kind: Tie["kind"],
  { ties }: Rules,
): ReadonlySet<string> {
  const found = new Set([id]);
  // The loop also visits the ids that it adds
  for (const primary of found)
    for (const tie of ties)
      if (tie.kind === kind && tie.primaries.includes(primary)) found.add(tie.dependent);
  return found;
}
