/** Implements crmsh's `set PATH VALUE`, which changes a value that is already there. */
import { parseIntervalMs } from "@quorate/cib";
import type { Draft } from "./draft.ts";
import { refuse } from "./refusal.ts";
import { updateOtherNames } from "./set-properties.ts";

/** @throws Refusal */
export function setByPath(draft: Draft, path: string, value: string): void {
  const [id = "", ...steps] = path.split(".");
  const name = steps.pop();
  if (name === undefined || steps.length > 2)
    refuse("usage", `expected ID.NAME or ID.OPERATION[.INTERVAL].NAME, found "${path}"`);
  const owner = draft.find(id) ?? refuse("notFound", `${id} does not exist`);
  const [action, interval] = steps;
  const found = owner
    .all(action === undefined ? "nvpair" : "op")
    .filter((one) => one.get("name") === (action ?? name))
    .filter(
      (one) =>
        interval === undefined ||
        parseIntervalMs(one.get("interval") ?? "0") === parseIntervalMs(interval),
    );
  const what = action === undefined ? `attribute ${name}` : `${action} operation`;
  const [only, second] = found;
  if (only === undefined) refuse("notFound", `${path}: ${id} has no such ${what}`);
  if (second !== undefined) refuse("usage", `${path}: ${id} has more than one ${what}`);
  only.write(action === undefined ? "value" : name, value);
  if (owner.name === "cluster_property_set") updateOtherNames(draft, name, value);
}
