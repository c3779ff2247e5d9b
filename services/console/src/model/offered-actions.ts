/** Decides which actions the console offers to a user. Pure. */
import type { Action, RollingRun, RunControl } from "@quorate/client";
import { type Abilities, isAble } from "@quorate/core";
import { type Edit, editOf } from "./edits.ts";
import type { SessionInfo } from "./responses.ts";

const CONTROL_RUN = "/quorate.policy.v1.RollingService/ControlRun";

export function isOffered(
  action: Action,
  { abilities, isAdministrator }: Pick<SessionInfo, "abilities" | "isAdministrator">,
): boolean {
  const { kind, node, resource } = action;
  switch (kind) {
    case "confirm-fence":
      return isAdministrator;
    case "standby":
    case "online":
      return isAble(abilities, "standby", node);
    case "maintenance-on":
    case "maintenance-off":
      if (node !== undefined) return isAble(abilities, "maintain-node", node);
      if (resource !== undefined) return isAble(abilities, "maintain-resource", resource);
      return isAble(abilities, "maintain-cluster");
    case "enable":
    case "disable":
      return isAble(abilities, kind, resource);
    case "clear":
      return isAble(abilities, "move", resource) || isAble(abilities, "ban", resource);
    case "update":
      return isAble(abilities, "edit", resource);
    case "move":
    case "ban":
    case "cleanup":
      return isAble(abilities, kind, resource);
    case "create":
    case "revert":
      return isAble(abilities, kind);
    case "intents":
      return isEditOffered(editOf(action), abilities, resource);
  }
}

/** Only administrators may resume a drill, which fences nodes, or control a database run. */
export function isControlOffered(
  control: RunControl,
  kind: RollingRun["kind"],
  { methods, isAdministrator }: Pick<SessionInfo, "methods" | "isAdministrator">,
): boolean {
  const isReserved = kind === "database" || (control === "resume" && kind === "drill");
  return isReserved ? isAdministrator : methods.includes(CONTROL_RUN);
}

function isEditOffered(edit: Edit, abilities: Abilities, resource: string | undefined): boolean {
  switch (edit.kind) {
    case "delete":
      return isAble(abilities, edit.only ? "edit-constraint" : "delete", edit.ids[0]);
    case "add-operation":
    case "update-operation":
    case "remove-operation":
      return isAble(abilities, "edit-operations", resource);
    case "add-constraint":
      return isAble(abilities, "constrain", resource);
    case "update-constraint":
      return isAble(abilities, "edit-constraint", edit.id);
  }
}
