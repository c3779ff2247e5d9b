/** Lists bans: location constraints with a negative score. Pure. */
import { type Cib, type XmlElement, attribute, child, children, parseScore } from "@quorate/cib";

export interface Ban {
  readonly id: string;
  readonly resource: string;
  readonly node: string;
  readonly score: number;
  readonly isPromotedOnly: boolean;
}

/** Returns the bans whose id starts with `prefix`, in reverse document order like crm_mon. */
export function bansOf({ root }: Cib, prefix: string): readonly Ban[] {
  const constraints = child(child(root, "configuration") ?? root, "constraints");
  return (constraints === null ? [] : children(constraints, "rsc_location"))
    .flatMap((one) => banOf(one) ?? [])
    .filter(({ id, score }) => score < 0 && id.startsWith(prefix))
    .toReversed();
}

function banOf(constraint: XmlElement): Ban | null {
  const rule = child(constraint, "rule");
  const [node, score] =
    rule === null
      ? [attribute(constraint, "node"), attribute(constraint, "score")]
      : [nodeOfRule(rule), attribute(rule, "score")];
  if (node === null) return null;
  return {
    id: attribute(constraint, "id") ?? "",
    resource: attribute(constraint, "rsc") ?? attribute(constraint, "rsc-pattern") ?? "",
    node,
    score: parseScore(score),
    isPromotedOnly: ["Promoted", "Master"].includes(attribute(constraint, "role") ?? ""),
  };
}

function nodeOfRule(rule: XmlElement): string | null {
  const named = children(rule, "expression").find(
    (one) => attribute(one, "attribute") === "#uname" && attribute(one, "operation") === "eq",
  );
  return named === undefined ? null : attribute(named, "value");
}
