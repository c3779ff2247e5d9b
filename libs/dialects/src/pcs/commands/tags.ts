/** `pcs tag create`, `update` and `delete`. */
import { DraftElement, constraintsOn, place, refuse, resourceOf } from "@quorate/operations";
import type { Call, Commands, Plan } from "../call.ts";
import { positionOf } from "../position.ts";
import { refuseRepeated, splitClauses } from "../words.ts";

export const TAG_COMMANDS: Commands = {
  "tag create": {
    usage: "TAG RESOURCE ...",
    count: [2],
    run(call) {
      const { draft } = call;
      const [id = "", ...members] = call.words;
      refuseRepeated(members);
      const tag = draft.section("tags").add("tag", { id: draft.newId(id) });
      for (const member of members) tag.add("obj_ref", { id: resourceOf(draft, member).id });
      return call.edit();
    },
  },
  "tag update": {
    usage: "TAG [add RESOURCE ... [--before ID | --after ID]] [remove RESOURCE ...]",
    count: [3],
    run: update,
  },
  "tag delete|remove": {
    usage: "TAG ...",
    count: [1],
    run(call) {
      for (const tag of call.words.map((id) => tagOf(call, id))) {
        const users = constraintsOn(call.draft, tag.id);
        if (users.length > 0) refuse("invalid", `${tag.id} is used by ${users.join(", ")}`);
        tag.remove();
      }
      return call.edit();
    },
  },
};

export function tagOf({ draft }: Call, id: string): DraftElement {
  return (
    draft.items("tags").find((one) => one.id === id) ?? refuse("notFound", `there is no tag ${id}`)
  );
}

function update(call: Call): Plan {
  const [id = "", ...words] = call.words;
  const tag = tagOf(call, id);
  const clauses = splitClauses(words, ["add", "remove"]);
  const [added, removed] = [clauses.once("add"), clauses.once("remove")];
  const position = positionOf(call);
  if (clauses.head.length > 0 || added?.length === 0 || removed?.length === 0) call.usage();
  if (position !== null && added === null) call.usage();
  refuseRepeated([...(added ?? []), ...(removed ?? [])]);
  const memberOf = (name: string): DraftElement | undefined =>
    tag.children.find((one) => one.id === name);
  for (const name of removed ?? [])
    (memberOf(name) ?? refuse("notFound", `${name} is not in ${id}`)).remove();
  const members = (added ?? []).map(
    (name) =>
      memberOf(name) ?? new DraftElement("obj_ref", [["id", resourceOf(call.draft, name).id]]),
  );
  place(tag, members, position);
  if (tag.children.length === 0) refuse("invalid", `${id} would be empty; use \`pcs tag delete\``);
  return call.edit();
}
