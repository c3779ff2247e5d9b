/** The commands that a client may request. All other commands are proposed only by the DC. */
import type { Command } from "@quorate/replica";

export type RequestCommand = Extract<Command, { kind: (typeof KINDS)[number] }>;

type WithoutId<C> = C extends { readonly requestId: string } ? Omit<C, "requestId"> : never;
/** A request before it gets its id. */
export type CommandDraft = WithoutId<RequestCommand>;

const KINDS = [
  "cib",
  "cibPatch",
  "fenceConfirmed",
  "drill",
  "plugs",
  "cleanup",
  "attribute",
  "alarm",
  "members",
  "featureLevel",
  "document",
  "rolling",
  "letters",
  "cursor",
] as const;

/** True if a client may request this command. */
export function isRequestCommand(command: Command): command is RequestCommand {
  return KINDS.some((kind) => kind === command.kind);
}
