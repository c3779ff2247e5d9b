/** `pcs resource group ...` and `pcs resource ungroup`. */
import {
  type DraftElement,
  allResources,
  ancestorsOf,
  cloneAround,
  groupNamed,
  place,
  referencesTo,
  refuse,
  removeWithReferences,
  resourceOf,
} from "@quorate/operations";
import { type Call, type Command, type Commands, type Plan, print } from "../call.ts";
import { positionOf } from "../position.ts";
import { subjectOf } from "../resources.ts";
import { refuseRepeated } from "../words.ts";

const UNGROUP: Command = { usage: "GROUP [RESOURCE ...] [--wait[=N]]", count: [1], run: ungroup };

export const GROUP_COMMANDS: Commands = {
  "resource group add": {
    usage: "GROUP RESOURCE ... [--before ID | --after ID] [--wait[=N]]",
    count: [2],
    run: add,
  },
  "resource group delete|remove": UNGROUP,
  "resource ungroup": UNGROUP,
  "resource group list": {
    usage: "",
    count: [0, 0],
    run({ draft }) {
      const groups = allResources(draft).filter(({ name }) => name === "group");
      const idsIn = (group: DraftElement): string[] => group.named("primitive").map(({ id }) => id);
      return print(...groups.map((group) => `${group.id}: ${idsIn(group).join(" ")}`));
    },
  },
};

function add(call: Call): Plan {
  const { draft } = call;
  const [name = "", ...ids] = call.words;
  refuseRepeated(ids);
  const members = ids.map((id) => subjectOf(call, id, ["primitive"]));
  const sources = new Set(members.flatMap((member) => ancestorsOf(member).slice(0, 1)));
  for (const { name: kind, id } of [...sources].filter((one) => one.name !== "group"))
    refuse("invalid", `a member of the ${kind} ${id} cannot be put into a group`);
  place(groupNamed(draft, name), members, positionOf(call));
  for (const group of [...sources].filter((one) => one.named("primitive").length === 0)) {
    if ([group, ...ancestorsOf(group)].some(({ id }) => referencesTo(draft, id).length > 0)) {
      const instead = `run \`pcs resource ungroup ${group.id}\` first`;
      refuse("invalid", `${group.id} would be empty, but a constraint or tag names it; ${instead}`);
    }
    removeWithReferences(draft, group);
  }
  return call.edit();
}

function ungroup(call: Call): Plan {
  const { draft } = call;
  const [name = "", ...ids] = call.words;
  refuseRepeated(ids);
  const group = resourceOf(draft, name, ["group"]);
  const all = group.named("primitive");
  const named = ids.map(
    (id) => all.find((one) => one.id === id) ?? refuse("notFound", `${id} is not in ${name}`),
  );
  const members = ids.length === 0 ? all : named;
  const isEmptied = members.length === all.length;
  const wrapper = cloneAround(group);
  if (isEmptied && wrapper !== undefined && all.length > 1)
    refuse("invalid", `${name} is cloned; run \`pcs resource unclone ${name}\` first`);
  // The only member of a cloned group stays in the clone
  const target = isEmptied && wrapper !== undefined ? wrapper : draft.section("resources");
  for (const member of members) target.adopt(member);
  if (isEmptied) removeWithReferences(draft, group);
  return call.edit();
}
