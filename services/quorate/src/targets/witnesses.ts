/** Asks a running cluster for its witnesses, which need no fence device. No CIB identifies them. */
import type { Checked } from "@quorate/agent-discovery";
import { type XmlElement, attribute, child, configuredNodes } from "@quorate/cib";
import { type Cli, CommandFailure } from "@quorate/cli";
import { type NodeName, isQuorateError } from "@quorate/core";
import { fencingWarnings } from "@quorate/fencing-gateway";
import { isWitness } from "@quorate/wire";

/** Runs a check, and repeats it for the cluster's witnesses if they may have caused a warning. */
export async function checkWithWitnesses(
  cli: Cli,
  check: (witnesses: readonly NodeName[]) => Checked | Promise<Checked>,
): Promise<Checked> {
  const checked = await check([]);
  if (checked.cib === null || fencingWarnings(checked.cib.root).length === 0) return checked;
  const witnesses = await fetchWitnesses(cli);
  return witnesses.length === 0 ? checked : check(witnesses);
}

/** The agents' answers are cached by environment, so a copy is made only if it is needed. */
export function environmentWith(
  { environment }: Cli,
  witnesses: readonly NodeName[],
): Cli["environment"] & { readonly witnesses?: readonly NodeName[] } {
  return witnesses.length === 0 ? environment : { ...environment, witnesses };
}

/** A witness never joins, so a live CIB whose nodes have all joined needs no request. */
export async function witnessesAmong(cli: Cli, root: XmlElement): Promise<readonly NodeName[]> {
  const states = child(root, "status")?.children ?? [];
  const joined = states.filter((state) => attribute(state, "join") === "member");
  return joined.length < configuredNodes(root).length ? fetchWitnesses(cli) : [];
}

/** If no cluster answers, the warnings stay. */
async function fetchWitnesses(cli: Cli): Promise<readonly NodeName[]> {
  try {
    const { nodes } = await (await cli.client()).status();
    return nodes.filter(isWitness).map(({ name }) => name);
  } catch (error) {
    if (isQuorateError(error) || error instanceof CommandFailure) return [];
    throw error;
  }
}
