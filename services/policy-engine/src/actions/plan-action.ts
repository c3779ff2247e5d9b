/** Turns an action into the configuration that it would produce, and its change of the status. */
import { type Cib, type XmlElement, child, withSection, withoutChild } from "@quorate/cib";
import { QuorateError } from "@quorate/core";
import type { Replica } from "@quorate/replica";
import type { QuorateConfig } from "@quorate/runtime";
import { type ActionProto, cibVersionFromProto } from "@quorate/wire";
import { planRevert } from "../history/plan-revert.ts";
import type { AgentSecrets } from "../node/agent-secrets.ts";
import { changedCib } from "./changed-cib.ts";
import { withCreatedResource, withUpdatedResource } from "./resource-definitions.ts";
import {
  type Changes,
  clearChanges,
  enableChanges,
  maintenanceChanges,
  moveChanges,
  standbyChanges,
} from "./routine-changes.ts";
import type { StatusChange } from "./status-changes.ts";

export interface Plan {
  /** The new CIB without a status. It has the version of the CIB that it replaces. */
  readonly document: XmlElement;
  readonly status?: StatusChange;
  readonly warnings?: readonly string[];
}

export interface PlanContext {
  readonly config: Pick<QuorateConfig, "node" | "paths">;
  readonly replica: Replica;
  /** The CIB on which the plan is based. Secrets are masked unless the caller may change them. */
  readonly cib: Cib;
  /** Null if the caller may change secrets. */
  readonly agentSecrets: AgentSecrets | null;
  readonly nowMs: number;
}

/** @throws QuorateError if the action is incomplete or impossible */
export async function planAction(action: ActionProto, context: PlanContext): Promise<Plan> {
  const { config, replica, cib, agentSecrets, nowMs } = context;
  const { kind, node = null, lifetimeMs } = action;
  const document = withoutChild(cib.root, "status", null);
  const required = <Field extends keyof ActionProto>(
    field: Field,
  ): NonNullable<ActionProto[Field]> => {
    const value = action[field];
    if (value) return value;
    throw new QuorateError("QUORATE_USAGE", `the action ${kind} needs the field "${field}"`);
  };
  const planOf = ({ operations, ...rest }: Changes): Plan => {
    const configuration = child(operations.reduce(changedCib, cib).root, "configuration")!;
    return { ...rest, document: withSection(document, configuration) };
  };
  switch (kind) {
    case "standby":
    case "online":
      return planOf(standbyChanges(cib, required("node"), kind === "standby"));
    case "maintenance-on":
    case "maintenance-off":
      return planOf(maintenanceChanges(cib, action, kind === "maintenance-on"));
    case "enable":
    case "disable":
      return planOf(enableChanges(cib, required("resource"), kind === "enable"));
    case "move":
    case "ban": {
      const target = kind === "ban" ? { node: required("node"), isBan: true } : { node };
      const order = { resource: required("resource"), lifetimeMs, ...target };
      return planOf(moveChanges({ cib, nodes: replica.nodes }, order, nowMs));
    }
    case "clear":
      return planOf(clearChanges(cib, required("resource")));
    case "cleanup":
      return { document, status: { kind, resource: required("resource"), node } };
    case "confirm-fence":
      return { document, status: { kind: "fenceConfirmed", target: required("node") } };
    case "create": {
      const names = { resource: required("resource"), agent: required("agent") };
      return withCreatedResource(document, { ...action, ...names, operations: [] }, config);
    }
    case "update":
      return withUpdatedResource(document, { ...action, resource: required("resource") }, config);
    case "revert":
      return planRevert(replica, cibVersionFromProto(required("version")), agentSecrets);
    default:
      throw new QuorateError("QUORATE_USAGE", `unknown action ${JSON.stringify(kind)}`);
  }
}
