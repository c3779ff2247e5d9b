/** The pcs commands that change alerts and their recipients. */
import { type DraftElement, type Pairs, refuse } from "@quorate/operations";
import type { Call, Command, Commands, Plan } from "../call.ts";
import { readKnownPairs, readPairs, splitClauses } from "../words.ts";

const REST = "[description=TEXT] [options NAME=VALUE ...] [meta NAME=VALUE ...]";

export const ALERT_COMMANDS: Commands = {
  "alert create": {
    usage: `path=PATH [id=ID] ${REST}`,
    count: [1],
    run(call) {
      const parts = readParts(call.words, ["path", "id"]);
      if (!parts.own.has("path")) call.usage();
      const id = call.draft.idFor("alert", parts.own.get("id"));
      return write(call, call.draft.section("alerts").add("alert", { id }), parts);
    },
  },
  "alert update": {
    usage: `ID [path=PATH] ${REST}`,
    count: [1],
    run(call) {
      const [id = "", ...words] = call.words;
      return write(call, find(call, "alert", id), readParts(words, ["path"]));
    },
  },
  "alert delete|remove": removal("alert"),
  "alert recipient add": {
    usage: `ALERT value=VALUE [id=ID] ${REST} [--force]`,
    count: [2],
    run(call) {
      const [alert = "", ...words] = call.words;
      const parts = readParts(words, ["value", "id"]);
      if (!parts.own.has("value")) call.usage();
      const id = call.draft.idFor(`${alert}-recipient`, parts.own.get("id"));
      return write(call, find(call, "alert", alert).add("recipient", { id }), parts);
    },
  },
  "alert recipient update": {
    usage: `ID [value=VALUE] ${REST} [--force]`,
    count: [1],
    run(call) {
      const [id = "", ...words] = call.words;
      return write(call, find(call, "recipient", id), readParts(words, ["value"]));
    },
  },
  "alert recipient delete|remove": removal("recipient"),
};

interface Parts {
  readonly own: Pairs;
  readonly options: Pairs;
  readonly meta: Pairs;
}

function readParts(words: readonly string[], names: readonly string[]): Parts {
  const clauses = splitClauses(words, ["options", "meta"]);
  return {
    own: readKnownPairs(clauses.head, [...names, "description"]),
    options: readPairs(clauses.each("options").flat()),
    meta: readPairs(clauses.each("meta").flat()),
  };
}

function write(call: Call, element: DraftElement, { own, options, meta }: Parts): Plan {
  for (const [name, value] of own) {
    if (value !== "") element.attributes.set(name, value);
    else if (name === "description") element.attributes.delete(name);
    else refuse("usage", `${name}= needs a value`);
  }
  const value = own.get("value");
  const others = element.parent?.named("recipient").filter((one) => one !== element) ?? [];
  const twin = others.find((one) => one.get("value") === value);
  if (twin !== undefined) call.unlessForced(`the recipient ${twin.id} has the same value`);
  call.draft.setPairs(element, "instance_attributes", options);
  call.draft.setPairs(element, "meta_attributes", meta);
  return call.edit();
}

function removal(kind: string): Command {
  return {
    usage: "ID ...",
    count: [1],
    run(call) {
      for (const element of call.words.map((id) => find(call, kind, id))) element.remove();
      return call.edit();
    },
  };
}

function find({ draft }: Call, kind: string, id: string): DraftElement {
  const found = draft.find(id);
  if (found?.name === kind) return found;
  return refuse("notFound", `there is no ${kind} ${id}; see \`pcs alert config\``);
}
