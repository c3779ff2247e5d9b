/** Selects the CIB to configure: the running cluster's or a file. */
import type { QuorateClient } from "@quorate/client";
import { type Cli, CommandFailure, EXIT } from "@quorate/cli";
import { cibFileClient, cibFileOf, refuseSources } from "@quorate/service-pacemaker-tools";

export interface Target {
  readonly client: QuorateClient;
  /** Null for the running cluster. */
  readonly file: string | null;
}

/** As with Pacemaker's tools, setting `CIB_file` also selects a file instead of the cluster. */
export async function targetOf(cli: Cli, given: string | undefined): Promise<Target> {
  const { environment } = cli;
  const file = given ?? cibFileOf(environment.env);
  if (file === "-") {
    throw new CommandFailure(
      EXIT.usage,
      "--file names the CIB file to modify, so it cannot be - (standard input)",
    );
  }
  if (file !== null) return { client: cibFileClient(file, environment), file };
  refuseSources(environment.env);
  return { client: await cli.client(), file };
}
