/** Those flags of `crm_resource` that its commands look at. */
import type { FlagValues } from "../tool.ts";

export type ResourceGiven = FlagValues<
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
