import { join } from "node:path";
import type { ServiceName } from "../config/named-files.ts";

/** Where a service is called on its own node. `run`: `paths.run` of the configuration. */
export function serviceAddress(run: string, service: Exclude<ServiceName, "node">): string {
  return `unix:${join(run, `${service}.sock`)}`;
}
