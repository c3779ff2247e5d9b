/** Selects the CIB to configure: either the CIB of the running cluster or a CIB file. */
import type { QuorateClient } from "@quorate/client";
import { type Cli, CommandFailure, EXIT } from "@quorate/cli";
import { cibFileClient } from "./cib-file/cib-file-client.ts";
import { cibFileOf, refuseSources } from "./cib-file/shadow-file.ts";

export interface Target {
  readonly client: QuorateClient;
  /** The path of the CIB file, or null if the target is the running cluster. */
  readonly file: string | null;
}

/**
 * Returns the CIB to configure: the file `given` with `--file`, or else the file that `CIB_shadow`
 * or `CIB_file` selects (as in Pacemaker's tools), or else the running cluster.
 */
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
