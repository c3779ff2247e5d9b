/** The commands that a client may request. All others are proposed only by the DC. */
import type { Command } from "@quorate/replica";

/** Commands a client may ask for. */
export type RequestCommand = Extract<Command, { kind: (typeof KINDS)[number] }>;

const KINDS = [
  "cib",
  "fenceConfirmed",
  "cleanup",
  "attribute",
  "alarm",
  "members",
  "featureLevel",
  "document",
  "letters",
  "cursor",
] as const;

/** Whether another node may hand this over: everything else is the DC's own to say. */
export function isRequestCommand(command: Command): command is RequestCommand {
  return KINDS.some((kind) => kind === command.kind);
}
