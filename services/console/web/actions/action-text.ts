/** The names of actions, on buttons and in dialogs. */
import type { Action } from "@quorate/client";
import { versionText } from "../format.ts";

export const LABELS: Readonly<Record<Action["kind"], string>> = {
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
  intents: "Change",
};

export function titleOf({ kind, node, resource, version }: Action): string {
  const subject = resource ?? node ?? "the cluster";
  if (version !== undefined) return `Revert to version ${versionText(version)}`;
  if (kind === "standby") return `Put ${subject} in standby`;
  if (kind === "confirm-fence") return `Confirm that ${subject} is off`;
  const needsOf = ["online", "maintenance-on", "maintenance-off", "clear"].includes(kind);
  return `${LABELS[kind]} ${needsOf ? "of " : ""}${subject}`;
}
