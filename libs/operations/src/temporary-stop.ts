/**
 * Stops resources for one step of a command, such as a restart, and undoes only that stop.
 *
 * The stop spells its `target-role` in capitals. Any tool that disables the resource meanwhile
 * writes `Stopped`, and so takes the setting over. A separate marker would need more than an
 * operator's rights, and pcs and crmsh would leave it in place.
 */
import { attributeValue, definitionOf } from "./attribute-value.ts";
import { type Draft, type DraftElement, plainPairs } from "./draft.ts";
import { type Reach, type SetIntent, type UndoneStop, metaIntent } from "./intent.ts";
import type { Planning, WrittenPair } from "./planning.ts";
import { allResources, ancestorsOf } from "./resources.ts";

export const TEMPORARY_STOP = "STOPPED";
const ROLE = { set: "meta_attributes", name: "target-role" } as const;

export function temporaryStop(ids: readonly string[], reach?: Reach): SetIntent {
  return { ...metaIntent(ids, [ROLE.name, TEMPORARY_STOP], reach), isTemporary: true };
}

/**
 * Returns the intents that end the temporary stop that has written `pairs`. With `role`, they set
 * that instead of the previous one.
 */
export function undoIntents(
  pairs: readonly WrittenPair[],
  { role, leavesParent = false }: { readonly role?: string; readonly leavesParent?: boolean } = {},
): readonly SetIntent[] {
  return pairs
    .filter(({ value }) => value === TEMPORARY_STOP)
    .map(({ resource, id, previous, disabledParents = [] }) => ({
      ...metaIntent([resource], [ROLE.name, role ?? previous], "private"),
      undoes: { id, disabledParents, leavesParent },
    }));
}

export function undoStop({ draft, pairs }: Planning, intent: SetIntent, stop: UndoneStop): void {
  const owner = allResources(draft).find(({ id }) => intent.resources.includes(id));
  if (owner === undefined) return;
  const own = plainPairs(owner, ROLE.set, [ROLE.name]).filter(
    (one) => one.get("value") === TEMPORARY_STOP,
  );
  // An edit of the resource's text may have given the pair another id
  const pair = own.find(({ id }) => id === stop.id) ?? own[0];
  if (pair === undefined) return;
  const set = pair.parent!;
  // The resource's own role would override that of a parent that was disabled meanwhile
  const staysDown = disabledParentsOf(draft, owner).some(
    (id) => !stop.disabledParents.includes(id),
  );
  let value = staysDown ? null : (intent.settings.get(ROLE.name) ?? null);
  pair.assign(value);
  if (staysDown && (stop.leavesParent || !isLastingStop(attributeValue(draft, owner, ROLE)))) {
    value = "Stopped";
    set.adopt(pair).assign(value);
  }
  const ids = { resource: owner.id, setId: set.id, id: pair.id };
  pairs.push({ ...ids, ...ROLE, value, previous: TEMPORARY_STOP });
}

export function disabledParentsOf(draft: Draft, resource: DraftElement): readonly string[] {
  return ancestorsOf(resource)
    .filter((one) => isLastingStop(definitionOf(draft, one, ROLE)?.value ?? null))
    .map(({ id }) => id);
}

/** Says why a restart leaves primitives within these resources stopped, or returns null. */
export function restartObstacle(draft: Draft, ids: readonly string[]): string | null {
  const disabled = allResources(draft)
    .filter(({ id }) => ids.includes(id))
    .flatMap((one) => one.all("primitive"))
    .filter((one) => isLastingStop(attributeValue(draft, one, ROLE)))
    .map(({ id }) => id);
  if (disabled.length === 0) return null;
  return (
    `another change has disabled ${[...new Set(disabled)].join(", ")}, and the restart does not ` +
    "undo that. For its author, see `quorate cib history`"
  );
}

function isLastingStop(role: string | null): boolean {
  return role !== TEMPORARY_STOP && role?.toLowerCase() === "stopped";
}
