/** The pcs commands that create location constraints. */
import { refuse } from "@quorate/operations";
import type { Call, Commands, Plan } from "../call.ts";
import { addConstraint, checkDuplicate, constrained } from "../constraints.ts";
import { addRule, expressionKey, readRule } from "../rule.ts";
import { checkedScore, isPair, readKnownPairs, refuseEmpty } from "../words.ts";
import { showConstraints } from "./show.ts";

const RULE_OPTION = /^(?:id|constraint-id|role|score|score-attribute|resource-discovery)=/;
const DISCOVERY = "resource-discovery";

export const LOCATION_COMMANDS: Commands = {
  "constraint location": {
    usage:
      "RESOURCE (prefers|avoids NODE[=SCORE] ... | rule [id=ID] [constraint-id=ID] [role=ROLE] " +
      "[resource-discovery=WHEN] [score=SCORE | score-attribute=NAME] EXPRESSION) [--force] " +
      "[--full] [--all]",
    run(call) {
      const [resource, verb, ...words] = call.words;
      if (resource === undefined) return showConstraints(call, "rsc_location");
      if (words.length === 0 || call.has("--full") || call.has("--all")) call.usage();
      if (verb === "rule") return withRule(call, targetOf(call, resource), words);
      if (verb !== "prefers" && verb !== "avoids") call.usage();
      return prefer(call, targetOf(call, resource), { words, isAvoided: verb === "avoids" });
    },
  },
  "constraint location add": {
    usage: "ID RESOURCE NODE score=SCORE [resource-discovery=WHEN] [--force]",
    count: [4],
    run(call) {
      const [id = "", resource = "", node = "", first = "", ...rest] = call.words;
      const words = [isPair(first) ? first : `score=${first}`, ...rest];
      const options = readKnownPairs(words, ["score", DISCOVERY]);
      const score = checkedScore(options.get("score") ?? "INFINITY");
      const attributes = { id, node, score, [DISCOVERY]: options.get(DISCOVERY) };
      addConstraint(call, "location", { ...targetOf(call, resource), ...attributes });
      return call.edit();
    },
  },
};

type Target = { readonly rsc: string } | { readonly "rsc-pattern": string };

function targetOf(call: Call, word: string): Target {
  const [, kind = "", value = word] = /^([^%]*)%(.*)$/s.exec(word) ?? [];
  if (kind === "regexp" && value !== "") return { "rsc-pattern": value };
  if (kind === "" || kind === "resource") return { rsc: constrained(call, value).id };
  return refuse("usage", `expected RESOURCE or regexp%PATTERN, found "${word}"`);
}

function prefer(
  call: Call,
  target: Target,
  { words, isAvoided }: { readonly words: readonly string[]; readonly isAvoided: boolean },
): Plan {
  for (const word of words) {
    const [, node = word, given = "INFINITY"] = /^([^=]*)=(.*)$/s.exec(word) ?? [];
    if (node === "") call.usage();
    const negated = checkedScore(given).startsWith("-") ? given.slice(1) : `-${given}`;
    const score = checkedScore(isAvoided ? negated : given);
    addConstraint(call, "location", { ...target, node, score });
  }
  return call.edit();
}

function withRule(call: Call, target: Target, words: readonly string[]): Plan {
  const { draft } = call;
  const count = words.findIndex((word) => !RULE_OPTION.test(word));
  if (count < 0) refuse("usage", "the rule needs an expression, such as `defined pingd`");
  const names = ["id", "constraint-id", "role", "score", "score-attribute", DISCOVERY];
  const options = readKnownPairs(words.slice(0, count), names);
  refuseEmpty(options);
  const rule = readRule(words.slice(count), ["node attribute"]);
  const [score, source, role] = ["score", "score-attribute", "role"].map((one) => options.get(one));
  if (source === undefined) rule.attributes.set("score", checkedScore(score ?? "INFINITY"));
  else if (score === undefined) rule.attributes.set("score-attribute", source);
  else refuse("usage", "score and score-attribute exclude each other");
  if (role !== undefined) rule.attributes.set("role", call.role(role, ["Promoted", "Unpromoted"]));
  const constraint = addConstraint(call, "location", {
    id: options.get("constraint-id"),
    ...target,
    [DISCOVERY]: options.get(DISCOVERY),
  });
  addRule(draft, constraint, rule, options.get("id"));
  checkDuplicate(call, constraint, (one) => [
    one.get("rsc"),
    one.get("rsc-pattern"),
    one.named("rule").map(expressionKey),
  ]);
  return call.edit();
}
