import type { Cli } from "@quorate/cli";

/** True if a resource agent has called this command. */
export function isRunByAgent({ environment }: Pick<Cli, "environment">): boolean {
  return environment.env["OCF_RESOURCE_INSTANCE"] !== undefined;
}
