/** The intents that the console sends. The policy-engine plans them, as for the command. Pure. */
import type { Action } from "@quorate/client";

export type Values = Readonly<Record<string, string>>;
/** Null removes a setting. */
export type Changed = Readonly<Record<string, string | null>>;

export const CONSTRAINT_TYPES = ["location", "colocation", "order"] as const;
export type ConstraintType = (typeof CONSTRAINT_TYPES)[number];

export type Edit =
  | { readonly kind: "delete"; readonly ids: readonly [string]; readonly only?: "constraints" }
  | {
      readonly kind: "add-operation";
      readonly resource: string;
      readonly name: string;
      readonly options: Values;
    }
  | { readonly kind: "update-operation"; readonly id: string; readonly settings: Changed }
  | { readonly kind: "remove-operation"; readonly id: string }
  | { readonly kind: "add-constraint"; readonly type: ConstraintType; readonly attributes: Values }
  | { readonly kind: "update-constraint"; readonly id: string; readonly settings: Changed };

/** `resource` is the resource on whose page the edit is made. Only the console reads it. */
export function editAction(resource: string, edit: Edit): Action {
  return { kind: "intents", resource, intents: [edit] };
}

/** `action` must come from `editAction`. */
export function editOf(action: Action): Edit {
  return action.intents![0] as Edit;
}

/** Returns the values that differ from `before`. An emptied value becomes null. */
export function changedValues(before: Values, after: Values): Changed {
  const changed = Object.entries(after).filter(([name, value]) => value !== (before[name] ?? ""));
  return Object.fromEntries(changed.map(([name, value]) => [name, value === "" ? null : value]));
}

export function withoutEmpty(values: Values): Values {
  return Object.fromEntries(Object.entries(values).filter(([, value]) => value !== ""));
}
