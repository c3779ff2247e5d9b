/** `pcs status query resource`. A question exits with 0 for yes and 2 for no. */
import {
  CLONES,
  type DraftElement,
  RESOURCES,
  allResources,
  cloneAround,
  configuredName,
  nodesOf,
  resourceOf,
} from "@quorate/operations";
import { type Call, type Commands, type Plan, print } from "../call.ts";
import { instancesOf, isDevice } from "../resources.ts";
import { oneOf } from "../words.ts";
import type { PcsInstance } from "../world.ts";

const STATES = ["started", "stopped", "promoted", "unpromoted"];
const TYPES = ["primitive", "group", "clone", "bundle"];

export const QUERY_COMMANDS: Commands = {
  "status query resource": {
    usage:
      `ID (exists | is-stonith | is-type TYPE | is-state ${STATES.join("|")} [on-node NODE] | ` +
      "is-in-group [GROUP] | is-in-clone [CLONE] | get-nodes | get-members) [--quiet]",
    count: [2, 5],
    run: query,
  },
};

function query(call: Call): Plan {
  const [id = "", question, ...rest] = call.words;
  const [first, second, third] = rest;
  const node = third && configuredName(call.draft, third);
  const answer = (isTrue: boolean, ...more: readonly string[]): Plan => {
    const lines = call.has("--quiet") ? [] : [isTrue ? "True" : "False", ...more];
    return { kind: "print", lines, exit: isTrue ? 0 : 2 };
  };
  const isWithin = (outer: DraftElement | null | undefined): Plan =>
    outer ? answer((first ?? outer.id) === outer.id, outer.id) : answer(false);
  if (question === "exists" && first === undefined)
    return answer(allResources(call.draft).some((one) => one.id === id));
  const resource = resourceOf(call.draft, id);
  if (question === "is-state" && (second === undefined || (second === "on-node" && node)))
    return answer(
      isInState(call, resource, { state: oneOf("a state", first ?? "", STATES), node }),
    );
  if (second !== undefined) call.usage();
  if (question === "is-type") {
    const type = CLONES.includes(resource.name) ? "clone" : resource.name;
    return answer(oneOf("a type", first ?? "", TYPES) === type);
  }
  if (question === "is-in-group")
    return isWithin(resource.parent?.name === "group" ? resource.parent : null);
  if (question === "is-in-clone") return isWithin(cloneAround(resource));
  if (first !== undefined) call.usage();
  if (question === "is-stonith") return answer(isDevice(resource));
  if (call.has("--quiet")) call.usage();
  if (question === "get-nodes") return print(...nodesOf(instancesOf(call, resource)).toSorted());
  if (question !== "get-members") call.usage();
  const members = resourceOf(call.draft, id, ["group", ...CLONES]).named(...RESOURCES);
  return print(...members.map((one) => one.id));
}

/** All members of a group must be in the state, and any one instance of a clone. */
function isInState(
  call: Call,
  resource: DraftElement,
  { state, node }: { readonly state: string; readonly node: string | undefined },
): boolean {
  const instances = instancesOf(call, resource);
  const numberOf = ({ id }: PcsInstance): string | undefined => id.split(":")[1];
  const copies = instances.map((one) => instances.filter((it) => numberOf(it) === numberOf(one)));
  return copies.some((members) =>
    members.every(
      ({ role, runningOn }) =>
        role.toLowerCase() === state && (node === undefined || runningOn.includes(node)),
    ),
  );
}
