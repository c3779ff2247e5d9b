/** `pcs property set` and `unset`. */
import { CLUSTER_OPTIONS, WATCHDOG_ATTRIBUTE, descendants, expectedOption } from "@quorate/cib";
import {
  type Pairs,
  pairsIn,
  propertyNames,
  refuse,
  removingEmpty,
  suggestion,
} from "@quorate/operations";
import type { Call, Commands, Plan } from "../call.ts";
import { readPairs, refuseRepeated } from "../words.ts";

const SET_ID = "cib-bootstrap-options";
const MAINTAINED =
  "cluster-infrastructure cluster-name dc-version have-watchdog last-lrm-refresh".split(" ");

export const PROPERTY_COMMANDS: Commands = {
  "property set": {
    usage: "NAME=[VALUE] ... [--force]",
    count: [1],
    run: (call) => set(call, readPairs(call.words)),
  },
  "property unset": {
    usage: "NAME ... [--force]",
    count: [1],
    run(call) {
      refuseRepeated(call.words);
      return set(call, new Map(call.words.map((name) => [name, ""])));
    },
  },
};

function set(call: Call, pairs: Pairs): Plan {
  const { draft } = call;
  const present = draft.items("crm_config").filter(({ id }) => id === SET_ID);
  const old = pairsIn(present);
  for (const [name, value] of pairs) {
    if (MAINTAINED.includes(name))
      refuse("invalid", `pcs does not change ${name}; use \`quorate property set\``);
    if (value !== "") checkValue(call, name, value);
    else if (!propertyNames(name).some((one) => old.has(one)))
      call.unlessForced(`${name} is not set in ${SET_ID}`);
  }
  call.apply({ kind: "property", settings: removingEmpty(pairs) });
  return call.edit();
}

function checkValue(call: Call, name: string, value: string): void {
  if (!Object.hasOwn(CLUSTER_OPTIONS, name)) {
    const guess = suggestion(name, Object.keys(CLUSTER_OPTIONS));
    return call.unlessForced(`there is no property ${name}${guess}`);
  }
  const { kind } = CLUSTER_OPTIONS[name]!;
  const isMiscased = typeof kind !== "string" && !kind.includes(value);
  const expected = isMiscased ? `one of ${kind.join(", ")}` : expectedOption(kind, value);
  if (expected !== null) return call.unlessForced(`${name}=${value}: expected ${expected}`);
  if (name.endsWith("-watchdog-timeout") && !/^0+[a-z]*$/.test(value) && !hasWatchdog(call))
    call.unlessForced(`${name} needs a watchdog, but no node reports one`);
}

function hasWatchdog({ root }: Call): boolean {
  return [...descendants(root)].some(({ attributes }) => attributes["name"] === WATCHDOG_ATTRIBUTE);
}
