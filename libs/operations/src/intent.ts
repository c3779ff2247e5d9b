/**
 * What an administrator asks for, independent of any syntax. An option that is left out means
 * Quorate's own behaviour. The others are the deliberate differences of pcs, crmsh and crm_resource.
 */
import type { MoveSpec } from "@quorate/cib";
import type { Pairs } from "./draft.ts";

export type Intent =
  | SetIntent
  | PropertyIntent
  | RenameIntent
  | MoveIntent
  | ClearIntent
  | CreateIntent
  | CloneIntent
  | DeleteIntent;

/** Values by name. Null removes the setting. */
export type Settings = ReadonlyMap<string, string | null>;
export type SetKind = "instance_attributes" | "meta_attributes" | "utilization";

/** Sets parameters or meta attributes. Enabling, disabling and unmanaging are special cases. */
export interface SetIntent {
  readonly kind: "set";
  /** Ids of resources or tags. */
  readonly resources: readonly string[];
  readonly set: SetKind;
  readonly settings: Settings;
  readonly reach?: Reach;
}

/** Selects the resources around and within the named one that get a meta attribute. */
export type Reach =
  | "quorate"
  | "own"
  | "crm_resource"
  | "crmsh"
  | "pcs-enable"
  | "pcs-manage"
  | "pcs-unmanage";

export interface PropertyIntent {
  readonly kind: "property";
  readonly settings: Settings;
}

/** Refused while the resource runs. */
export interface RenameIntent {
  readonly kind: "rename";
  readonly id: string;
  readonly to: string;
}

export interface MoveIntent {
  readonly kind: "move" | "ban";
  readonly resource: string;
  /** Null bans the resource from its current node. */
  readonly node: string | null;
  /** When the constraint expires, in ms since the Unix epoch, or null if it does not. */
  readonly endMs: number | null;
  /** By default, a move of a promotable clone applies to its promoted instance. */
  readonly role?: MoveSpec["role"];
  /** Refuses a move to the node on which the resource already runs. */
  readonly mustMove?: boolean;
  /** Also bans the resource from the node that it leaves, if it runs on only one. */
  readonly bansCurrent?: boolean;
  /** Keeps expired moves, and the preference for a node that is now banned. */
  readonly keepsOlder?: boolean;
}

/** Removes the constraints of moves and bans. Each option narrows the selection. */
export interface ClearIntent {
  readonly kind: "clear";
  /** Null for all resources. */
  readonly resource: string | null;
  readonly node?: string | null;
  /** With `node`: also removes a preference for another node. */
  readonly clearsPreference?: boolean;
  readonly onlyPromoted?: boolean;
  readonly onlyExpired?: boolean;
}

export interface CreateIntent {
  readonly kind: "create";
  readonly id: string;
  /** For example `ocf:heartbeat:IPaddr2`. */
  readonly agent: string;
  readonly parameters: Pairs;
  readonly meta: Pairs;
  readonly operations: readonly { readonly name: string; readonly options: Pairs }[];
  readonly clone?: CloneSpec | undefined;
  /** The group to join, which is created if needed. */
  readonly group?: string | undefined;
  readonly position?: Position | null;
}

export interface Position {
  readonly side: "before" | "after";
  readonly id: string;
}

export interface CloneSpec {
  readonly id: string | undefined;
  /** The end of the generated id, if `id` is undefined. */
  readonly suffix: string;
  readonly meta: Pairs;
}

export interface CloneIntent {
  readonly kind: "clone";
  readonly resource: string;
  readonly clone: CloneSpec;
  /** As in pcs, a member leaves its group, and resource sets and tickets are not redirected. */
  readonly style?: "pcs";
}

export interface DeleteIntent {
  readonly kind: "delete";
  /** Ids of resources, constraints or other top-level elements. */
  readonly ids: readonly string[];
  /** As in pcs, members are deleted with their group or clone, and devices leave their levels. */
  readonly style?: "pcs";
}

export function metaIntent(
  resources: readonly string[],
  [name, value]: readonly [name: string, value: string | null],
  reach: Reach = "quorate",
): Intent {
  const settings = new Map([[name, value]]);
  return { kind: "set", resources, set: "meta_attributes", settings, reach };
}

/** Changes parameters and meta attributes. An empty value removes one. */
export function updateIntents(
  resource: string,
  { parameters, meta }: { readonly parameters: Pairs; readonly meta: Pairs },
): readonly Intent[] {
  const common = { kind: "set", resources: [resource] } as const;
  return [
    { ...common, set: "instance_attributes", settings: removingEmpty(parameters) },
    { ...common, set: "meta_attributes", settings: removingEmpty(meta) },
  ];
}

/** Reads the convention that `NAME=` removes a setting. */
export function removingEmpty(pairs: Iterable<readonly [string, string]>): Settings {
  return new Map([...pairs].map(([name, value]) => [name, value === "" ? null : value]));
}
