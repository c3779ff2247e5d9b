/** Decides whether a resource of a running cluster may be renamed now. Pure. */
import { descendants, findResource } from "@quorate/cib";
import type { Intent } from "./intent.ts";
import { type Observation, currentWork } from "./live-cluster.ts";

/**
 * Returns why the renaming of a resource must wait, or null. The history shows a start only after
 * it has ended, so ask this before the change is planned.
 */
export function renameObstacle(intents: readonly Intent[], seen: Observation): string | null {
  const ids = intents
    .flatMap((one) => (one.kind === "rename" ? (findResource(seen.cib.root, one.id) ?? []) : []))
    .flatMap((resource) => [...descendants(resource)])
    .filter(({ name }) => name === "primitive")
    .map(({ attributes }) => attributes["id"]);
  if (ids.length === 0) return null;
  const work = currentWork(seen);
  if (work === null) return "the DC has not decided yet";
  const busy = work.resources.find((id) => ids.includes(id));
  return busy === undefined ? null : `${busy} has an unfinished action`;
}
