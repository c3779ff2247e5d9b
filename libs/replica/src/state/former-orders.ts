import type { Cib } from "@quorate/cib";
import type { Command } from "./command.ts";
import type { Replica } from "./replica.ts";

export type FormerOrder = never;

export function formerOrdersAfter(
  replica: Replica,
  _command: Command,
  _before: Cib,
): readonly FormerOrder[] {
  return replica.notes.formerOrders;
}
