/** `a` is held, and other starts need the capacity that its stop frees. */
import { parseCib } from "@quorate/cib";
import type { Action } from "@quorate/transition";
import { expect, test } from "vitest";
import { holdBack } from "./hold-back.ts";

const primitive = (id: string): string =>
  `<primitive id="${id}" class="ocf" provider="heartbeat" type="Dummy"/>`;
const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources>${["a", "mgs", "ost"].map(primitive).join("")}<clone id="c">${primitive("db")}</clone></resources><constraints><rsc_order id="o" first="mgs" then="ost" kind="Optional"/></constraints></configuration><status/></cib>`;

/** Reads a line such as `start db < 1 2`, in which the numbers are the ids of earlier actions. */
function actionOf(line: string, id: number): Action {
  const [key = "", earlier] = line.split(" < ");
  const [task = "", resource = null] = key.split(" ");
  const kind = resource === null ? "pseudo" : "rsc";
  const after = earlier?.split(" ").map(Number) ?? [];
  const numbers = { intervalMs: 0, timeoutMs: 0, targetRc: 0, priority: 0 };
  const rest = { canFail: false, parameters: {}, meta: {}, agent: null, reason: "" };
  return { id, kind, task, key, resource, node: `n${id}`, after, ...numbers, ...rest };
}

test.each([
  [
    "no instance stops if one cannot restart",
    ["stop db", "stop db", "start db < 1 2", "start db < 3"],
    [],
  ],
  [
    "a failed instance restarts although a further one must wait",
    ["stop db", "start db < 1", "start db < 2"],
    ["stop db", "start db"],
  ],
  [
    "one unique instance does not stand in for another",
    ["stop db:0", "start db:0 < 1 2", "start db:1"],
    [],
  ],
  [
    "no instance starts without its notification",
    ["start db", "start db < 1", "notify db < 2 3"],
    [],
  ],
  [
    "a primary stays if its successor cannot start",
    ["demote db", "start db < 1", "promote db < 2 3"],
    [],
  ],
  ["so does a unique one", ["demote db:0", "start db:1 < 1", "promote db:1 < 2 3"], []],
  [
    "an optional order does not pass the wait on",
    ["start mgs < 1", "stop ost", "start ost < 2 3"],
    ["stop ost", "start ost"],
  ],
])("%s", (_name, lines, want) => {
  const parsed = parseCib(CIB);
  if (!parsed.ok) throw new Error("the document is invalid");
  const actions = ["stop a", "load_stopped < 0", ...lines].map(actionOf);
  const { graph } = holdBack(
    { actions, batchLimit: 0, recheckAtMs: null },
    [{ reason: "test", resources: ["a"] }],
    { resources: { cib: parsed.value.cib, index: null }, followers: "overtake" },
  );
  expect(graph.actions.map(({ key }) => key)).toEqual(want);
});
