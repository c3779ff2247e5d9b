import { join } from "node:path";
import type { ServiceName } from "../config/referenced-files.ts";

/** Returns a service's local gRPC address. `run` is `paths.run` from the configuration. */
export function serviceAddress(run: string, service: Exclude<ServiceName, "node">): string {
  return `unix:${join(run, `${service}.sock`)}`;
}
