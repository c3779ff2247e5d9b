/** Whose configuration it is: that of the cluster, or that of a file. */
import type { QuorateClient } from "@quorate/client";
import { type Cli, CommandFailure, EXIT } from "@quorate/cli";
import { cibFileClient, cibFileOf, refuseSources } from "@quorate/service-pacemaker-tools";

export interface Target {
  readonly client: QuorateClient;
  /** Null: the running cluster. */
  readonly file: string | null;
}

/** As for Pacemaker's tools, `CIB_file` names a file too: who set it does not mean the cluster. */
export async function targetOf(cli: Cli, given: string | undefined): Promise<Target> {
  const { environment } = cli;
  const file = given ?? cibFileOf(environment.env);
  if (file === "-") {
    throw new CommandFailure(
      EXIT.usage,
      "--file names the CIB file that is changed, so it cannot be -",
    );
  }
  if (file !== null) return { client: cibFileClient(file, environment), file };
  refuseSources(environment.env);
  return { client: await cli.client(), file };
}
