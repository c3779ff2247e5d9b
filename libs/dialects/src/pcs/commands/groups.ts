/** `pcs resource group ...` and `pcs resource ungroup`. */
import { type DraftElement, allResources, resourceOf } from "@quorate/operations";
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
  const [group = "", ...members] = call.words;
  refuseRepeated(members);
  for (const id of members) subjectOf(call, id, ["primitive"]);
  call.apply({ kind: "group", group, members, position: positionOf(call), style: "pcs" });
  return call.edit();
}

function ungroup(call: Call): Plan {
  const [group = "", ...ids] = call.words;
  refuseRepeated(ids);
  const all = resourceOf(call.draft, group, ["group"]).named("primitive");
  const members = ids.length === 0 ? all.map(({ id }) => id) : ids;
  call.apply({ kind: "ungroup", group, members, style: "pcs" });
  return call.edit();
}
