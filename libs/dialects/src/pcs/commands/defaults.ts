/** `pcs resource defaults ...` and `pcs resource op defaults ...`. */
import { type DraftElement, refuse } from "@quorate/operations";
import type { Call, Commands, Plan } from "../call.ts";
import { addRule, readRule } from "../rule.ts";
import {
  checkedScore,
  readKnownPairs,
  readPairs,
  refuseEmpty,
  refuseRepeated,
  splitClauses,
  withoutEmpty,
} from "../words.ts";
import { LISTING, showItems } from "./show.ts";

type Section = "rsc_defaults" | "op_defaults";

export const DEFAULTS_COMMANDS: Commands = {
  ...commandsFor("resource|stonith defaults", "rsc_defaults"),
  ...commandsFor("resource|stonith op defaults", "op_defaults"),
};

function commandsFor(name: string, section: Section): Commands {
  const show = ({ draft }: Call): Plan => showItems(draft.items(section));
  const listing = `${LISTING} [--no-expire-check]`;
  const replacedBy = `${name.replace("|stonith", "")} config`;
  return {
    [name]: {
      usage: listing,
      run(call) {
        if (call.words.length === 0) return show(call);
        if ([...call.line.options.keys()].some((option) => option !== "-f")) call.usage();
        call.older("defaults without a verb", "`defaults update`");
        return update(call, section);
      },
    },
    [`${name} config`]: { usage: listing, count: [0, 0], run: show },
    [`${name} list|show`]: { usage: listing, count: [0, 0], replacedBy, run: show },
    [`${name} update`]: { usage: "NAME=VALUE ...", run: (call) => update(call, section) },
    [`${name} set create`]: {
      usage: "[id=ID] [score=SCORE] [meta NAME=VALUE ...] [rule EXPRESSION] [--force]",
      run: (call) => createSet(call, section),
    },
    [`${name} set update`]: {
      usage: "ID [meta NAME=VALUE ...]",
      count: [1],
      run(call) {
        const [id = "", keyword = "meta", ...words] = call.words;
        if (keyword !== "meta") call.usage();
        call.draft.updateSet(setOf(call, section, id), readPairs(words));
        return call.edit();
      },
    },
    [`${name} set delete|remove`]: {
      usage: "ID ...",
      run(call) {
        refuseRepeated(call.words);
        for (const set of call.words.map((id) => setOf(call, section, id))) set.remove();
        return call.edit();
      },
    },
  };
}

function setOf({ draft }: Call, section: Section, id: string): DraftElement {
  const set = draft.items(section).find((one) => one.id === id);
  return set ?? refuse("notFound", `${section} has no set ${id}`);
}

function update(call: Call, section: Section): Plan {
  const { draft } = call;
  const pairs = readPairs(call.words);
  const ids = draft.items(section).map(({ id }) => id);
  if (ids.length > 1)
    refuse("usage", `${section} has the sets ${ids.join(", ")}; use \`defaults set update ID\``);
  if (ids.length > 0 || withoutEmpty(pairs).size > 0)
    draft.setPairs(draft.section(section), "meta_attributes", pairs, `${section}-meta_attributes`);
  return call.edit();
}

function createSet(call: Call, section: Section): Plan {
  const { draft } = call;
  const clauses = splitClauses(call.words, ["meta", "rule"]);
  const options = readKnownPairs(clauses.head, ["id", "score"]);
  refuseEmpty(options);
  const score = options.get("score");
  const set = draft.section(section).add("meta_attributes", {
    id: draft.idFor(`${section}-meta_attributes`, options.get("id")),
    score: score === undefined ? undefined : checkedScore(score),
  });
  const expression = clauses.each("rule").flat();
  const ofOperations = section === "op_defaults" ? (["op", "node attribute"] as const) : [];
  if (expression.length > 0)
    addRule(draft, set, readRule(expression, ["resource", ...ofOperations]));
  draft.updateSet(set, readPairs(clauses.each("meta").flat()));
  return call.edit();
}
