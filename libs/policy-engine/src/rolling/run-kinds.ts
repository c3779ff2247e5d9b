/** The kinds of rolling run that take the nodes in turn. */
import type { RunKindName } from "@quorate/replica";
import { DRILL } from "./drill-kind.ts";
import { REBOOT } from "./reboot-kind.ts";
import type { RunKind } from "./run-kind.ts";

export const RUN_KIND_TABLE: Readonly<Partial<Record<RunKindName, RunKind>>> = {
  reboot: REBOOT,
  drill: DRILL,
};
