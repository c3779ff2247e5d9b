/** The names of actions, on buttons and in dialogs. */
import type { Action } from "@quorate/client";
import { type Edit, editOf } from "../../src/model/edits.ts";
import { versionText } from "../format.ts";

const LABELS: Readonly<Record<Exclude<Action["kind"], "intents"> | Edit["kind"], string>> = {
  standby: "Standby",
  online: "End standby",
  "confirm-fence": "Confirm power off",
  "maintenance-on": "Start maintenance",
  "maintenance-off": "End maintenance",
  enable: "Enable",
  disable: "Disable",
  clear: "Clear moves and bans",
  cleanup: "Clean up",
  move: "Move",
  ban: "Ban",
  create: "Create",
  update: "Change",
  revert: "Revert",
  delete: "Delete",
  "add-operation": "Add",
  "update-operation": "Change",
  "remove-operation": "Delete",
  "add-constraint": "Add",
  "update-constraint": "Change",
};

export function labelOf(action: Action): string {
  return LABELS[action.kind === "intents" ? editOf(action).kind : action.kind];
}

export function titleOf(action: Action): string {
  const { kind, node, resource, version } = action;
  const subject = resource ?? node ?? "the cluster";
  if (kind === "intents") return `${labelOf(action)} ${objectOf(editOf(action), subject)}`;
  if (version !== undefined) return `Revert to version ${versionText(version)}`;
  if (kind === "standby") return `Put ${subject} in standby`;
  if (kind === "confirm-fence") return `Confirm that ${subject} is off`;
  const needsOf = ["online", "maintenance-on", "maintenance-off", "clear"].includes(kind);
  return `${LABELS[kind]} ${needsOf ? "of " : ""}${subject}`;
}

function objectOf(edit: Edit, resource: string): string {
  switch (edit.kind) {
    case "delete":
      return edit.only ? `the constraint ${edit.ids[0]}` : edit.ids[0];
    case "add-operation":
      return `the operation ${edit.name} to ${resource}`;
    case "update-operation":
    case "remove-operation":
      return `the operation ${edit.id}`;
    case "add-constraint":
      return `a constraint to ${resource}`;
    case "update-constraint":
      return `the constraint ${edit.id}`;
  }
}
