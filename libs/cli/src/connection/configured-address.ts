/** Reads the policy-engine's address from a node's configuration. Slow to load. */
import { DEFAULT_CONFIG_FILE, loadConfig, serviceAddress, verifyConfig } from "@quorate/runtime";
import type { EnvironmentVariables } from "../environment/variables.ts";

export function configuredAddress(
  file: string,
  env: EnvironmentVariables,
  defaultAddress: string,
): string {
  const { reading } = verifyConfig({ file, env, service: "node" });
  const written = reading?.holds(["paths", "run"]) === true ? reading.config?.paths.run : undefined;
  const address = written === undefined ? defaultAddress : serviceAddress(written, "policy-engine");
  if (address !== defaultAddress || file === DEFAULT_CONFIG_FILE) return address;
  return serviceAddress(loadConfig({ file, env }).paths.run, "policy-engine");
}
