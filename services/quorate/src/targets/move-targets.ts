/** Consults the node checks of the nodes to which a move sends resources. */
import { findById } from "@quorate/cib";
import { type Cli, CommandFailure, EXIT, fetchCib, writeWarnings } from "@quorate/cli";
import type { QuorateClient } from "@quorate/client";
import { isQuorateError } from "@quorate/core";
import { visibleLine } from "@quorate/terminal";
import type { Readiness } from "@quorate/wire";
import { hasNode } from "./planned-by-command.ts";
import { isRunByAgent } from "./run-by-agent.ts";

/** A primitive, and the node to which it would move. */
export interface Arrival {
  readonly resource: string;
  readonly node: string;
}

type NodeChecks = NonNullable<Readiness["nodeChecks"]>;

const NEW_CHECK = { quick: false, timeoutMs: 30_000 };
/** A mere warning must not delay a move for long. */
const LAST_CHECK = { quick: true, timeoutMs: 3_000 };

/** Only a new check may refuse, because the fault may have been repaired since the last one. */
export async function checkTargets(
  cli: Cli,
  arrivals: readonly Arrival[],
  { refuses }: { readonly refuses: boolean },
): Promise<void> {
  const nodes = [...new Set(arrivals.map(({ node }) => node))];
  if (nodes.length === 0) return;
  const checks = await fetchChecks(await cli.client(), nodes, refuses ? NEW_CHECK : LAST_CHECK);
  const faults = checks.faults
    .filter((one) =>
      arrivals.some((to) => to.node === one.node && one.resources.includes(to.resource)),
    )
    .map(faultText);
  if (!refuses) return writeWarnings(cli, faults);
  if (faults.length > 0) {
    const advice = "Nothing was changed. To try the move anyway, add --force";
    throw new CommandFailure(
      EXIT.unsafe,
      [...faults.map((text) => visibleLine(text)), advice].join("\n"),
    );
  }
  const unchecked = nodes.filter((node) => checks.unchecked.includes(node));
  writeWarnings(
    cli,
    unchecked.map((node) => `${node} could not be checked before the move`),
  );
}

/** For a command that does not predict the outcome of its move. Call before storing the move. */
export async function warnOfUnfitTarget(
  cli: Cli,
  client: QuorateClient,
  { resource, node }: { readonly resource: string; readonly node?: string | null },
): Promise<void> {
  if (!node || !hasNode(client) || isRunByAgent(cli)) return;
  const { faults } = await fetchChecks(client, [node], LAST_CHECK);
  const local = faults.filter((one) => one.node === node);
  const cib = local.length === 0 ? null : await fetchCib(client);
  const moved = cib && findById(cib.root, resource);
  if (moved === null) return;
  const own = local.filter(({ resources }) => resources.some((id) => findById(moved, id) !== null));
  writeWarnings(cli, own.map(faultText));
}

async function fetchChecks(
  client: QuorateClient,
  nodes: readonly string[],
  check: typeof NEW_CHECK,
): Promise<NodeChecks> {
  // A question about one loss saves the simulation of all others
  const answer = await client.readiness({ ...check, lose: nodes }).catch((error: unknown) => {
    if (isQuorateError(error) || error instanceof CommandFailure) return null;
    throw error;
  });
  return answer?.nodeChecks ?? { faults: [], unchecked: nodes };
}

function faultText({ node, cause, remedy }: NodeChecks["faults"][number]): string {
  return `${node} fails its node check: ${cause}. On ${node}: ${remedy}`;
}
