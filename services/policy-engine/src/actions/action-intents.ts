/** Translates the actions and calls that have fields of their own into intents. Pure. */
import { QuorateError } from "@quorate/core";
import {
  type ChangeRequest,
  type Intent,
  type OperationSpec,
  type Pairs,
  metaIntent,
  nodeIntent,
  readIntents,
  updateIntents,
} from "@quorate/operations";
import type { ActionProto } from "@quorate/wire";

export type ActionFields = Partial<ActionProto> & {
  readonly kind: string;
  readonly operations?: readonly OperationSpec[];
};

const HOUR_MS = 3_600_000;
/** Dates in a CIB have four-digit years. */
const END_MS_MAX = Date.UTC(9999, 0);
const CHECKED_KINDS: ReadonlySet<string> = new Set(["create", "update", "intents"]);

/** @throws QuorateError QUORATE_USAGE */
export function requestOf(action: ActionFields, nowMs: number): Omit<ChangeRequest, "dryRun"> {
  const ifChecked = action.force ? "nothing" : "mistakes";
  const refuses = CHECKED_KINDS.has(action.kind) ? ifChecked : "unchecked";
  const refusesDoubleMounts = action.kind === "enable" && !action.force;
  const isBan = action.kind === "ban" || (action.kind === "move" && !action.node);
  const refusesOutages = (isBan || action.kind === "standby") && !action.force;
  return { intents: intentsOf(action, nowMs), refuses, refusesDoubleMounts, refusesOutages };
}

/** @throws QuorateError QUORATE_USAGE */
export function required<Field extends keyof ActionProto>(
  action: ActionFields,
  field: Field,
): NonNullable<ActionFields[Field]> {
  const value = action[field];
  if (value) return value;
  throw new QuorateError("QUORATE_USAGE", `the action ${action.kind} needs the field "${field}"`);
}

function intentsOf(action: ActionFields, nowMs: number): readonly Intent[] {
  const { kind, parameters = new Map(), meta = new Map(), operations = [] } = action;
  const resource = (): string => required(action, "resource");
  switch (kind) {
    case "standby":
    case "online":
      return [nodeIntent(required(action, "node"), "standby", kind === "standby" ? "on" : "off")];
    case "maintenance-on":
    case "maintenance-off":
      return [maintenanceIntent(action, String(kind === "maintenance-on"))];
    case "enable":
    case "disable":
      return [metaIntent([resource()], ["target-role", kind === "enable" ? "Started" : "Stopped"])];
    case "move":
    case "ban": {
      const node = kind === "ban" ? required(action, "node") : (action.node ?? null);
      return [{ kind, resource: resource(), node, endMs: endOf(action, nowMs) }];
    }
    case "clear":
      return [{ kind, resource: resource() }];
    case "create": {
      const names = { id: resource(), agent: required(action, "agent") };
      const settings = { parameters: filled(parameters), meta: filled(meta) };
      return [{ kind, ...names, ...settings, operations, group: action.group || undefined }];
    }
    case "update":
      return updateIntents(resource(), { parameters, meta });
    case "intents":
      return readIntents(required(action, "intents"));
    default:
      throw new QuorateError("QUORATE_USAGE", `unknown action ${JSON.stringify(kind)}`);
  }
}

function maintenanceIntent({ node, resource }: ActionFields, value: string): Intent {
  if (node === "" || resource === "" || (node && resource)) {
    const message = "name a node, a resource, or neither for the whole cluster";
    throw new QuorateError("QUORATE_USAGE", message);
  }
  if (node) return nodeIntent(node, "maintenance", value);
  if (resource) return metaIntent([resource], ["maintenance", value]);
  return { kind: "property", settings: new Map([["maintenance-mode", value]]) };
}

function endOf({ lifetimeMs }: ActionFields, nowMs: number): number | null {
  const endMs = lifetimeMs === 0 ? null : nowMs + (lifetimeMs ?? HOUR_MS);
  if (endMs === null || endMs < END_MS_MAX) return endMs;
  const message = "the lifetime is too long; use 0 to keep the move until ClearMoves is called";
  throw new QuorateError("QUORATE_USAGE", message);
}

function filled(pairs: Pairs): Pairs {
  return new Map([...pairs].filter(([, value]) => value !== ""));
}
