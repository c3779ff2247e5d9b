/** `pcs constraint order set`, `colocation set` and `ticket set`. */
import type { Call, Command, Commands, Plan } from "../call.ts";
import { addConstraint, checkDuplicate, constrained } from "../constraints.ts";
import {
  ACTIONS,
  checkedScore,
  isPair,
  oneOf,
  oneOfAnyCase,
  readKnownPairs,
  splitClauses,
} from "../words.ts";
import { LOSS_POLICIES, checkedTicket } from "./dependencies.ts";

const OPTIONS = {
  order: ["id", "kind", "symmetrical"],
  colocation: ["id", "score"],
  ticket: ["id", "ticket", "loss-policy"],
} as const;
type Kind = keyof typeof OPTIONS;

export const SET_COMMANDS: Commands = {
  "constraint order set": commandFor("order"),
  "constraint colocation set": commandFor("colocation"),
  "constraint ticket set": commandFor("ticket"),
};

function commandFor(kind: Kind): Command {
  const options = OPTIONS[kind].map((name) => `${name}=...`).join(" ");
  const usage = `RESOURCE ... [NAME=VALUE ...] [set ...] [setoptions ${options}] [--force]`;
  return { usage, count: [1], run: (call) => create(call, kind) };
}

function create(call: Call, kind: Kind): Plan {
  const { draft } = call;
  const outer = splitClauses(call.words, ["setoptions"]);
  const options = readKnownPairs(outer.once("setoptions") ?? [], OPTIONS[kind]);
  const sets = splitClauses(["set", ...outer.head], ["set"])
    .each("set")
    .map((words) => ({
      ids: words.filter((word) => !isPair(word)).map((id) => constrained(call, id).id),
      own: readKnownPairs(words.filter(isPair), ["sequential", "require-all", "action", "role"]),
    }));
  if (sets.some(({ ids }) => ids.length === 0)) call.usage();
  const named = sets.flatMap(({ ids }) => ids).slice(0, 3);
  const initials = named.map((id) => `${id[0]}${id.at(-1)}`).join("");
  const constraint = addConstraint(call, kind, {
    id: draft.idFor(`${kind}_set_${initials}`, options.get("id")),
    ...checked(call, options),
  });
  for (const { ids, own } of sets) {
    const id = draft.idFor(`${constraint.id}_set`);
    const set = constraint.add("resource_set", { id, ...checked(call, own) });
    for (const member of ids) set.add("resource_ref", { id: member });
  }
  checkDuplicate(call, constraint, (one) => [
    one.get("ticket"),
    one.named("resource_set").map(({ children }) => children.map(({ id }) => id)),
  ]);
  return call.edit();
}

/** Returns the options other than `id`, with their values as the CIB spells them. */
function checked(call: Call, options: ReadonlyMap<string, string>): Record<string, string> {
  const valueOf = (name: string, value: string): string => {
    if (name === "role") return call.role(value);
    if (name === "score") return checkedScore(value);
    if (name === "ticket") return checkedTicket(value);
    if (name === "action") return oneOf("an action", value, ACTIONS);
    if (name === "loss-policy") return oneOfAnyCase("a policy", value, LOSS_POLICIES);
    if (name === "kind")
      return oneOfAnyCase("a kind", value, ["Optional", "Mandatory", "Serialize"]);
    return oneOf(`a value of ${name}`, value, ["true", "false"]);
  };
  const given = [...options].filter(([name]) => name !== "id");
  return Object.fromEntries(given.map(([name, value]) => [name, valueOf(name, value)]));
}
