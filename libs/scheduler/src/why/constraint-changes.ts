/** Lists changes to scores and constraints that might make a resource run on a node. Pure. */
import { attribute, makeElement, parseScore } from "@quorate/cib";
import { scoreText } from "../model/score.ts";
import type { NodeState } from "../types.ts";
import { type Change, type ChangeContext, MOVE_IDS } from "./suggested-change-types.ts";
import { isDrbdFenceConstraint, protectsData } from "./data-safety-constraints.ts";
import { withConstraint, withMeta, withScore, withoutConstraint } from "./cib-edits.ts";
import { needsOf } from "./dependencies.ts";
import { type ConstraintLink, isPartOf } from "./related-resources.ts";

const INFINITY = 1_000_000;

/** Suggests raising an existing location score just enough for the node to win. */
export function scores(context: ChangeContext): Change[] {
  const { relations, node } = context;
  const lack = scoreLack(context);
  if (node === null || lack === null) return [];
  return relations.constraints.flatMap((link): Change[] => {
    const score = link.distance === 0 ? finiteScoreFor(link, node) : null;
    if (score === null || score + lack >= INFINITY) return [];
    return [
      {
        text: `Raise the score of location constraint ${link.id} from ${score} to ${score + lack}`,
        edit: withScore(link.id, score + lack),
        command: `quorate constraint update ${link.id} score=${score + lack}`,
      },
    ];
  });
}

/**
 * Returns the score that a location constraint gives to `node`. Returns null if the constraint is
 * not specific to that node or its score is infinite.
 */
function finiteScoreFor({ element }: ConstraintLink, node: string): number | null {
  if (element.name !== "rsc_location") return null;
  const single = attribute(element, "node");
  const [rule, another] = element.children.filter(({ name }) => name === "rule");
  const [expression, more] = rule?.children ?? [];
  const byRule =
    rule !== undefined &&
    another === undefined &&
    more === undefined &&
    expression !== undefined &&
    attribute(expression, "attribute") === "#uname" &&
    attribute(expression, "operation") === "eq" &&
    attribute(expression, "value") === node;
  const text =
    single === node ? attribute(element, "score") : byRule ? attribute(rule, "score") : null;
  const score = text === null ? null : parseScore(text);
  return score === null || Math.abs(score) >= INFINITY ? null : score;
}

/**
 * Returns the extra score that the requested node needs to be chosen for the resource. Returns null
 * if the node is excluded or already has the best score.
 */
function scoreLack({ decision, relations, node }: ChangeContext): number | null {
  for (const { candidates, to } of decision.assignments.filter(({ resource }) =>
    isPartOf(relations, resource),
  )) {
    const own = candidates.find((one) => one.node === node);
    const chosen = candidates.find((one) => one.node === to);
    if (
      own === undefined ||
      chosen === undefined ||
      own === chosen ||
      (own.excluded !== null && own.score >= 0)
    )
      continue;
    if (Math.abs(own.score) < INFINITY && chosen.score < INFINITY)
      return chosen.score - own.score + 1;
  }
  return null;
}

const CONSTRAINT_NAMES: Readonly<Record<string, string>> = {
  rsc_location: "location constraint",
  rsc_colocation: "colocation constraint",
  rsc_order: "order constraint",
  rsc_ticket: "ticket constraint",
};

export function droppedConstraints({ relations }: ChangeContext): Change[] {
  const all = relations.constraints.filter(
    ({ id, element }) => !MOVE_IDS.test(id) && !protectsData(element),
  );
  // List location constraints first, because a location constraint affects only one resource, while
  // other constraints link several resources.
  const sorted = [
    ...all.filter(({ element }) => element.name === "rsc_location"),
    ...all.filter(({ element }) => element.name !== "rsc_location"),
  ];
  return sorted.map(({ element, id }): Change => ({
    text: `Remove ${CONSTRAINT_NAMES[element.name] ?? element.name} ${id}${tieText(element.attributes)}`,
    command: `quorate constraint delete ${id}`,
    edit: withoutConstraint(id),
  }));
}

/** Suggests a DRBD resync. Removing DRBD's fencing constraint by hand would promote stale data. */
export function staleReplicas({ relations }: ChangeContext): Change[] {
  return relations.constraints
    .filter(({ element }) => isDrbdFenceConstraint(element))
    .map(({ id }): Change => ({
      text: `Let DRBD resynchronise the outdated replica; DRBD then removes ${id} itself`,
      command: null,
      edit: withoutConstraint(id),
    }));
}

function tieText(attributes: Readonly<Record<string, string>>): string {
  const { rsc, "with-rsc": withRsc, first, then, node, ticket, score } = attributes;
  const scored = score === undefined ? "" : `, score ${score}`;
  if (rsc !== undefined && withRsc !== undefined) return ` (${rsc} with ${withRsc}${scored})`;
  if (first !== undefined && then !== undefined) return ` (${first} before ${then})`;
  if (rsc !== undefined && node !== undefined) return ` (${rsc} on ${node}${scored})`;
  return rsc !== undefined && ticket !== undefined ? ` (${rsc} needs ticket ${ticket})` : "";
}

/**
 * Suggests raising the stickiness to keep the resource on the requested node, or removing it to let
 * the resource move there.
 */
export function stickiness(context: ChangeContext): Change[] {
  const { decision, relations, node } = context;
  const { id } = relations;
  const own = decision.assignments.find(({ resource }) => isPartOf(relations, resource));
  const held =
    own?.candidates.flatMap(({ terms }) => terms).find(({ source }) => source === "stickiness")
      ?.score ?? 0;
  const stays = own?.from.includes(node ?? "") === true;
  const lack = scoreLack(context);
  if (node === null || (lack === null && (held < INFINITY || stays))) return [];
  const wanted = stays ? held + (lack ?? 0) : 0;
  if (wanted === held || wanted >= INFINITY) return [];
  return [
    {
      text: `Set the resource-stickiness of ${id} to ${wanted} (it is ${scoreText(held)})`,
      command: `quorate resource set-meta ${id} resource-stickiness ${wanted}`,
      edit: withMeta(id, "resource-stickiness", String(wanted)),
    },
  ];
}

export function preferences({
  decision: { state },
  relations: { chain },
  node,
  promoted,
}: ChangeContext): Change[] {
  const top = chain.at(-1) ?? "";
  if (promoted) return promotions(state.nodes, { top, node });
  const places = state.nodes.filter(({ name, online }) => (node === null ? online : name === node));
  return places.map(({ name }): Change => ({
    text: `Pin ${top} to ${name} (adds an INFINITY location constraint that stays until cleared)`,
    command: `quorate resource move ${top} ${name} --keep`,
    // Use the same constraint id as `quorate resource move`, so that this constraint replaces the
    // constraint of an earlier move.
    edit: withConstraint(
      makeElement("rsc_location", {
        id: `cli-prefer-${top}`,
        rsc: top,
        node: name,
        score: "INFINITY",
      }),
    ),
  }));
}

/** Suggests a promotion if the resource depends on a promoted instance that does not exist. */
export function neededPromotions({
  cib,
  decision: { state, assignments },
  relations,
  node,
}: ChangeContext): Change[] {
  return needsOf(cib, relations)
    .filter(
      ({ promoted, relations: needed }) =>
        promoted &&
        !assignments.some(
          ({ resource, role, to }) =>
            role === "Promoted" && isPartOf(needed, resource) && (node === null || to === node),
        ),
    )
    .flatMap(({ relations: { chain } }) =>
      promotions(state.nodes, { top: chain.at(-1) ?? "", node }),
    );
}

/**
 * Suggests a location constraint for the Promoted role. The constraint has the id that `quorate
 * resource move` uses, so that `quorate resource clear` can remove the constraint.
 */
function promotions(
  nodes: readonly NodeState[],
  { top, node }: { readonly top: string; readonly node: string | null },
): Change[] {
  return nodes
    .filter(({ name, online }) => (node === null ? online : name === node))
    .slice(0, 1)
    .map(({ name }): Change => {
      const constraint = makeElement("rsc_location", {
        id: `cli-prefer-${top}`,
        rsc: top,
        role: "Promoted",
        node: name,
        score: "INFINITY",
      });
      return {
        text:
          `Pin the promoted instance of ${top} to ${name} until cleared, ` +
          "but only if the data there is up to date",
        command: `quorate resource move ${top} ${name} --keep --promoted`,
        edit: withConstraint(constraint),
      };
    });
}
