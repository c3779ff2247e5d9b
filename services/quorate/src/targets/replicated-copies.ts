/** Has a running cluster check its replication, before a command relies on it. */
import { type Cli, writeWarnings } from "@quorate/cli";
import type { QuorateClient } from "@quorate/client";
import { isQuorateError, reasonOf } from "@quorate/core";
import { copyFindings } from "@quorate/health";

/** Names the copies that a rolling run will wait for, and those that it cannot wait for. */
export async function warnBeforeRun(cli: Cli): Promise<void> {
  const copies = await (await cli.client()).replication();
  const warnings = copyFindings(copies).map(({ summary }) => summary);
  writeWarnings(cli, warnings);
}

/** Returns a warning for each doubtful copy that must serve once the node has stopped its own. */
export async function standbyWarnings(
  client: QuorateClient,
  node: string,
): Promise<readonly string[]> {
  try {
    const copies = await client.replication();
    const own = copies.flatMap((one) => (one.node === node ? one.primitive : []));
    const left = copies.filter((one) => one.node !== node && own.includes(one.primitive));
    return copyFindings(left).map(
      ({ summary }) => `${summary}. The standby stops the copy on ${node}`,
    );
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    // A user may have the right to set a standby, but not to read the status
    return error.code === "QUORATE_FORBIDDEN"
      ? []
      : [`replication is not checked: ${reasonOf(error)}`];
  }
}
