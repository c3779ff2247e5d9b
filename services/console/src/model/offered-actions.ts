/** Decides which actions the console offers to a user. Pure. */
import type { Action } from "@quorate/client";
import { isAble } from "@quorate/core";
import type { SessionInfo } from "./responses.ts";

export function isOffered(
  { kind, node, resource }: Action,
  { abilities, isAdministrator }: Pick<SessionInfo, "abilities" | "isAdministrator">,
): boolean {
  switch (kind) {
    case "confirm-fence":
    case "intents":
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
      return isAble(abilities, "enable", resource);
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
  }
}
