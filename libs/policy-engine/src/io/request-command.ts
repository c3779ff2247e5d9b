/** The commands that a client may request. All other commands are proposed only by the DC. */
import type { Command } from "@quorate/replica";

export type RequestCommand = Extract<Command, { kind: (typeof KINDS)[number] }>;

const KINDS = [
  "cib",
  "fenceConfirmed",
  "drill",
  "cleanup",
  "attribute",
  "alarm",
  "members",
  "featureLevel",
  "document",
  "letters",
  "cursor",
] as const;

/** True if a client may request this command. */
export function isRequestCommand(command: Command): command is RequestCommand {
  return KINDS.some((kind) => kind === command.kind);
}
