/** The `crm_resource` flags that the subcommands in this directory read. */
import type { FlagValues } from "../tool.ts";

export type ResourceGiven = FlagValues<
  | "ban"
  | "expired"
  | "force"
  | "get"
  | "lifetime"
  | "meta"
  | "node"
  | "outputAs"
  | "outputTo"
  | "promoted"
  | "quiet"
  | "resource"
  | "set"
  | "deleteParameter"
  | "timeout"
  | "type"
  | "utilization"
  | "value"
>;
