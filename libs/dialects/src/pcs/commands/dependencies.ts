/** The pcs commands that create order, colocation and ticket constraints without resource sets. */
import { refuse } from "@quorate/operations";
import type { Call, Commands, Plan } from "../call.ts";
import { addConstraint, checkDuplicate, constrained } from "../constraints.ts";
import {
  ACTIONS,
  SCORE,
  checkedScore,
  isPair,
  oneOfAnyCase,
  readKnownPairs,
  refuseEmpty,
  splitClauses,
} from "../words.ts";
import { showConstraints } from "./show.ts";

export const LOSS_POLICIES: readonly string[] = ["fence", "stop", "freeze", "demote"];

export const DEPENDENCY_COMMANDS: Commands = {
  "constraint order": {
    usage:
      "[ACTION] FIRST then [ACTION] SECOND [kind=KIND] [symmetrical=BOOLEAN] " +
      "[require-all=BOOLEAN] [id=ID] [--force] [--full]",
    run: (call) => (call.words.length === 0 ? showConstraints(call, "rsc_order") : order(call)),
  },
  "constraint colocation add": {
    usage: "[ROLE] RESOURCE with [ROLE] RESOURCE [score=SCORE] [NAME=VALUE ...] [--force]",
    count: [2],
    run: colocation,
  },
  "constraint ticket add": {
    usage: "TICKET [ROLE] RESOURCE [loss-policy=POLICY] [id=ID] [--force]",
    count: [2],
    run: ticket,
  },
};

/** Both actions default to `start`. In the CIB, a missing `then-action` would repeat the first. */
function order(call: Call): Plan {
  const clauses = splitClauses(call.words, ["then"]);
  const [firstAction, first, ...stray] = withAction(clauses.head);
  const [thenAction, second, ...words] = withAction(clauses.once("then") ?? []);
  if (first === undefined || second === undefined || stray.length > 0 || call.has("--full"))
    call.usage();
  const spelledOut = words.map((word) => (word === "nonsymmetrical" ? "symmetrical=false" : word));
  const options = readKnownPairs(spelledOut, ["id", "kind", "score", "symmetrical", "require-all"]);
  refuseEmpty(options);
  const { symmetrical, ...others } = Object.fromEntries(options);
  const [one, other] = [constrained(call, first), constrained(call, second)];
  if (one.parent?.name === "group" && one.parent === other.parent)
    refuse("invalid", `the group ${one.parent.id} already orders ${first} and ${second}`);
  const constraint = addConstraint(call, "order", {
    first,
    "first-action": firstAction,
    // oxlint-disable-next-line unicorn/no-thenable -- the name of the attribute in the CIB
    then: second,
    "then-action": thenAction,
    ...others,
    symmetrical: symmetrical && oneOfAnyCase("a boolean", symmetrical, ["true", "false"]),
  });
  checkDuplicate(call, constraint, (it) => {
    const action = it.get("first-action") ?? "start";
    return [it.get("first"), it.get("then"), action, it.get("then-action") ?? action];
  });
  return call.edit();
}

function withAction(words: readonly string[]): readonly string[] {
  return ACTIONS.includes(words[0] ?? "") ? words : ["start", ...words];
}

const COLOCATION_OPTIONS = "id score node-attribute influence rsc-role with-rsc-role".split(" ");

function colocation(call: Call): Plan {
  const end = call.words.findIndex(isPair);
  const plain = call.words.slice(0, end < 0 ? undefined : end);
  const words = call.words.slice(plain.length);
  if (plain.length > 2 && SCORE.test(plain.at(-1) ?? "")) words.push(`score=${plain.pop()}`);
  const options = readKnownPairs(words, COLOCATION_OPTIONS);
  refuseEmpty(options);
  const [dependent, primary] = sidesOf(call, plain).map((side) => {
    const [first = "", second] = side;
    if (side.length === 0 || side.length > 2) call.usage();
    const role = second === undefined ? undefined : call.role(first);
    return { id: constrained(call, second ?? first).id, role };
  });
  if (dependent === undefined || primary === undefined) call.usage();
  const fallback = (dependent.role ?? primary.role) === undefined ? undefined : "Started";
  const roleOf = (name: string, role: string | undefined): string | undefined => {
    const option = options.get(name);
    if (option === undefined) return role ?? fallback;
    const named = call.role(option);
    return (role ?? named) === named ? named : refuse("usage", `${name} contradicts ${role}`);
  };
  const score = checkedScore(options.get("score") ?? "INFINITY");
  if (score.startsWith("+") && !options.has("id")) refuse("usage", `write ${score} without the +`);
  const constraint = addConstraint(call, "colocation", {
    ...Object.fromEntries(options),
    rsc: dependent.id,
    "with-rsc": primary.id,
    score,
    "rsc-role": roleOf("rsc-role", dependent.role),
    "with-rsc-role": roleOf("with-rsc-role", primary.role),
  });
  checkDuplicate(call, constraint, (it) =>
    ["rsc", "with-rsc"].flatMap((side) => [it.get(side), it.get(`${side}-role`) ?? "Started"]),
  );
  return call.edit();
}

function sidesOf(call: Call, words: readonly string[]): readonly (readonly string[])[] {
  const clauses = splitClauses(words, ["with"]);
  const second = clauses.once("with");
  if (second !== null) return [clauses.head, second];
  call.older("a colocation without `with`", "`A with B`");
  const middle = call.draft.find(words[0] ?? "") === undefined && words.length > 2 ? 2 : 1;
  return [words.slice(0, middle), words.slice(middle)];
}

function ticket(call: Call): Plan {
  const end = call.words.findIndex(isPair);
  const plain = call.words.slice(0, end < 0 ? undefined : end);
  const options = readKnownPairs(call.words.slice(plain.length), ["id", "loss-policy"]);
  const [name = "", second = "", third] = plain;
  if (plain.length < 2 || plain.length > 3) call.usage();
  const role = third === undefined ? undefined : call.role(second);
  const { id } = constrained(call, third ?? second);
  const policy = options.get("loss-policy");
  const constraint = addConstraint(call, "ticket", {
    id: options.get("id"),
    ticket: checkedTicket(name),
    rsc: id,
    "rsc-role": role,
    "loss-policy": policy === undefined ? policy : oneOfAnyCase("a policy", policy, LOSS_POLICIES),
  });
  checkDuplicate(call, constraint, (it) => ["ticket", "rsc", "rsc-role"].map((key) => it.get(key)));
  return call.edit();
}

export function checkedTicket(name: string): string {
  if (/^[A-Za-z0-9][A-Za-z0-9-]*$/.test(name)) return name;
  return refuse("usage", `expected a ticket name of letters, digits and -, found "${name}"`);
}
