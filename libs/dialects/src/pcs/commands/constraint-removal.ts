/** The pcs commands that remove constraints. None of them removes anything else. */
import { type DraftElement, referencesTo, refuse, removeWithReferences } from "@quorate/operations";
import type { Call, Commands, Plan } from "../call.ts";
import { refuseRepeated } from "../words.ts";

export const CONSTRAINT_REMOVAL_COMMANDS: Commands = {
  "constraint delete|remove": {
    usage: "ID ...",
    count: [1],
    run(call) {
      const constraints = call.draft.items("constraints");
      const rules = constraints.flatMap((one) => one.named("rule"));
      return removeById(call, [...constraints, ...rules], "constraint");
    },
  },
  "constraint location delete|remove": {
    usage: "ID ...",
    count: [1],
    run: (call) => removeById(call, ofKind(call, "rsc_location"), "location constraint"),
  },
  "constraint order delete|remove": {
    usage: "RESOURCE ...",
    count: [1],
    run: (call) => removeAll(call, referencesIn(call, ofKind(call, "rsc_order"), call.words)),
  },
  "constraint colocation delete|remove": {
    usage: "RESOURCE RESOURCE",
    count: [2, 2],
    run(call) {
      const pair = call.words.toSorted().join(" ");
      const isMeant = (one: DraftElement): boolean =>
        [one.get("rsc") ?? "", one.get("with-rsc") ?? ""].toSorted().join(" ") === pair;
      return removeAll(call, ofKind(call, "rsc_colocation").filter(isMeant));
    },
  },
  "constraint ticket delete|remove": {
    usage: "TICKET RESOURCE",
    count: [2, 2],
    run(call) {
      const [ticket, ...ids] = call.words;
      const constraints = ofKind(call, "rsc_ticket").filter((one) => one.get("ticket") === ticket);
      return removeAll(call, referencesIn(call, constraints, ids));
    },
  },
};

function ofKind({ draft }: Call, kind: string): readonly DraftElement[] {
  return draft.section("constraints").named(kind);
}

function referencesIn(
  { draft }: Call,
  constraints: readonly DraftElement[],
  ids: readonly string[],
): readonly DraftElement[] {
  const parts = new Set(constraints.flatMap((one) => one.all()));
  return ids.flatMap((id) => referencesTo(draft, id)).filter((one) => parts.has(one));
}

function removeById(call: Call, among: readonly DraftElement[], what: string): Plan {
  refuseRepeated(call.words);
  const find = (id: string): DraftElement =>
    among.find((one) => one.id === id) ??
    refuse("notFound", `there is no ${what} ${id}; see \`pcs constraint config\``);
  return removeAll(call, call.words.map(find));
}

function removeAll(call: Call, elements: readonly DraftElement[]): Plan {
  if (elements.length === 0)
    refuse("notFound", "no constraint matches; see `pcs constraint config`");
  for (const element of elements) removeWithReferences(call.draft, element);
  return call.edit();
}
