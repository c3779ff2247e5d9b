/** The checks and reports of `quorate apply`. Pure. Source: docs/reference/apply.md. */
import { type XmlElement, attribute, descendants } from "@quorate/cib";
import type { Issue } from "@quorate/core";
import { targetOf } from "./complete-ids.ts";
import { changesBetween } from "./describe-changes.ts";
import { Draft, elementOf } from "./draft.ts";
import { someOf, withoutState } from "./keep-state.ts";
import { keepUnchanged } from "./keep-unchanged.ts";
import type { Facts } from "./planning.ts";
import { RESOURCES, allResources } from "./resources.ts";
import { stateOf } from "./state-owners.ts";
import type { Statement } from "./statement.ts";

export interface Replacement {
  readonly before: XmlElement;
  readonly after: XmlElement;
}

const NEUTRAL = /^(?:target-role=Started|is-managed=true|maintenance=false)$/i;
const SUSPENSIONS: ReadonlySet<string> = new Set(["maintenance", "maintenance-mode", "is-managed"]);

/** Returns the errors of a text that is not a whole configuration of this cluster. */
export function applyErrors(statements: readonly Statement[], live: XmlElement): readonly Issue[] {
  const error = (message: string, place: Issue["place"] = null): Issue[] => [
    { severity: "error", path: "", place, message },
  ];
  const nodes = new Draft(live).items("nodes").map((node) => node.get("uname") ?? "");
  const errors = statements.flatMap((statement) => {
    if (statement.kind === "monitor") return [];
    if (statement.kind !== "define")
      return error("expected a definition: write the result of this change", placeOf(statement));
    const name = statement.element.name === "node" ? attribute(statement.element, "uname") : null;
    if (name === null || nodes.some((one) => one.toLowerCase() === name.toLowerCase())) return [];
    const message = `unknown node ${name}: the cluster has ${nodes.join(", ")}`;
    return error(`${message}. Add a node with \`quorate join\``, statement.word.place);
  });
  if (definitionsIn(statements).some(({ name }) => RESOURCES.includes(name))) return errors;
  return [...errors, ...error("expected the whole configuration, but found no resource")];
}

/** Returns a title for each definition that the change deletes. */
export function removedDefinitions(
  { before, after }: Replacement,
  { countsProperties = true }: { readonly countsProperties?: boolean } = {},
): readonly string[] {
  const counts = new Map<string, number>();
  for (const title of definitionTitles(before)) counts.set(title, (counts.get(title) ?? 0) + 1);
  for (const title of definitionTitles(after)) counts.set(title, (counts.get(title) ?? 0) - 1);
  return [...counts].flatMap(([title, count]) =>
    count > 0 && (countsProperties || !title.endsWith(" of crm_config")) ? title : [],
  );
}

/** Returns the reasons why the removed resources must stay. */
export function removalObstacles({ before, after }: Replacement, facts: Facts): readonly string[] {
  const draft = new Draft(before);
  const remaining = new Set(allResources(new Draft(after)).map(({ id }) => id));
  const removed = allResources(draft).filter(({ id }) => !remaining.has(id));
  if (removed.length === 0) return [];
  const primitives = new Set(removed.flatMap((one) => one.all("primitive").map(({ id }) => id)));
  const { resources, nodes } = facts.state();
  const instances = resources.filter(({ configId }) => primitives.has(configId));
  const reachable = new Set(nodes.flatMap((one) => (one.online && !one.unclean ? one.name : [])));
  const bans = stateOf(draft).filter(
    (one) => one.owner === "agent" && one.element.name !== "nvpair",
  );
  const banned = allResources(draft)
    .filter(({ id }) => bans.some((ban) => ban.resources.includes(id)))
    .flatMap((one) => one.all("primitive").map(({ id }) => id));
  const reason = (selected: typeof instances, text: string): readonly string[] => {
    const ids = [...new Set(selected.map(({ configId }) => configId))];
    return ids.length === 0 ? [] : [`${someOf(ids)} cannot be removed ${text}`];
  };
  const dissolved = removed.filter((one) =>
    one.all("primitive").some(({ id }) => remaining.has(id)),
  );
  const inherited = stateOf(draft)
    .filter(
      (one) => one.owner === "operator" && dissolved.some(({ id }) => one.resources.includes(id)),
    )
    .filter(({ name, element }) => !NEUTRAL.test(`${name}=${element.get("value")}`))
    .map(({ title }) => title);
  return [
    ...(inherited.length === 0
      ? []
      : [`remaining members would lose ${someOf(inherited)}. Set that on them instead`]),
    ...reason(
      instances.filter(({ managed }) => !managed),
      "while unmanaged or blocked. End that first",
    ),
    ...reason(
      // A broken fence device must be replaceable
      instances.filter(
        (one) =>
          one.agent.class !== "stonith" && one.runningOn.some((node) => !reachable.has(node)),
      ),
      "from a lost node. Wait for its fencing",
    ),
    ...reason(
      instances.filter(({ configId }) => banned.includes(configId)),
      "while DRBD bans a copy. Wait for the resync",
    ),
  ];
}

/** True if the configurations differ at most in their state. */
export function haveSameDefinitions({ before, after }: Replacement): boolean {
  const old = withoutState(before);
  const next = keepUnchanged(old, withoutState(after), { keepsOrder: true });
  return changesBetween(old, next).length === 0;
}

/** Returns the CIB as it will be when all maintenance has ended. */
export function afterMaintenance(root: XmlElement): XmlElement {
  return withoutState(root, ({ name }) => SUSPENSIONS.has(name));
}

function definitionTitles(root: XmlElement): readonly string[] {
  const draft = new Draft(withoutState(root));
  const lists = ["resources", "constraints", "tags", "acls", "alerts"];
  const named = [...allResources(draft), ...lists.flatMap((name) => draft.items(name))];
  const others = [
    ...draft
      .items("fencing-topology")
      .map((one) => `fencing level ${one.get("index")} of ${targetOf(elementOf(one))}`),
    ...["rsc_defaults", "op_defaults", "crm_config"].flatMap((name) =>
      draft
        .items(name)
        .flatMap((set) =>
          pairTitles(
            elementOf(set),
            set.named("rule").length === 0 ? name : `${name} under a rule`,
          ),
        ),
    ),
    // The address of a recipient may be a secret
    ...draft
      .items("alerts")
      .flatMap((alert) => alert.named("recipient").map(() => `a recipient of ${alert.id}`)),
  ];
  // `ms` is another spelling of a promotable clone
  const titles = named.map(({ name, id }) => `${name === "master" ? "clone" : name} ${id}`);
  return [...titles, ...others];
}

function pairTitles(element: XmlElement, within: string): readonly string[] {
  const pairs = [...descendants(element)].filter(({ name }) => name === "nvpair");
  return pairs.map((pair) => `${attribute(pair, "name")} of ${within}`);
}

function definitionsIn(statements: readonly Statement[]): readonly XmlElement[] {
  return statements.flatMap((one) => (one.kind === "define" ? one.element : []));
}

function placeOf(statement: Exclude<Statement, { kind: "define" | "monitor" }>): Issue["place"] {
  if (statement.kind === "delete") return statement.ids[0]?.place ?? null;
  return statement.kind === "set" ? statement.path.place : statement.change.member.place;
}
