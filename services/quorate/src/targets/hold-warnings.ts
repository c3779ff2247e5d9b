/** Finds the stops that a running cluster holds, before its DC has recorded them as conditions. */
import { type Cli, fetchCib } from "@quorate/cli";
import type { QuorateClient } from "@quorate/client";
import type { Finding } from "@quorate/health";
import type { ClusterStatus, ResourceStatus } from "@quorate/wire";
import { hasNode } from "./planned-by-command.ts";
import { isRunByAgent } from "./run-by-agent.ts";

const SHOWN_MAX = 5;

/** Call after a change has been stored. Returns the holds that it has reported. */
export async function warnOfHolds(cli: Cli, client: QuorateClient): Promise<readonly Finding[]> {
  // An agent's operation must not wait for this
  if (!hasNode(client) || isRunByAgent(cli)) return [];
  try {
    const status = await client.status();
    const holds = await fetchHolds(client, status);
    const stranded = await fetchStranded(client, status);
    for (const text of [...holdTexts(holds), ...holdTexts(stranded, "resources on stopped nodes")])
      cli.environment.writeError(`warning: ${text}\n`);
    return holds;
  } catch {
    // The change is stored, so the command must not fail. The DC still reports any hold
    return [];
  }
}

/** With `leaving`, returns the holds that would keep that node from leaving. */
export async function fetchHolds(
  client: QuorateClient,
  { resources, atMs, conditions }: ClusterStatus,
  leaving?: string,
): Promise<readonly Finding[]> {
  // An unconfirmed copy is critical unless it is unmanaged, and then no action waits for it
  const unconfirmed = conditions.filter(
    ({ kind, severity, node }) =>
      kind === "resource-unconfirmed" && severity === "critical" && node === (leaving ?? node),
  );
  if (!resources.some(mayHold)) return unconfirmed;
  const { predictHolds } = await import("./predict-holds.ts");
  return [...unconfirmed, ...predictHolds(await fetchCib(client), atMs, leaving)];
}

async function fetchStranded(
  client: QuorateClient,
  { nodes, atMs }: ClusterStatus,
): Promise<readonly Finding[]> {
  if (!nodes.some(({ online, resourceCount }) => !online && resourceCount > 0)) return [];
  const { predictStranded } = await import("./predict-holds.ts");
  return predictStranded(await fetchCib(client), atMs);
}

export function holdTexts(
  holds: readonly Finding[],
  what: string = "held actions",
): readonly string[] {
  const shown = holds
    .slice(0, SHOWN_MAX)
    .map(({ summary, remedy }) => `${summary}.\n    ${remedy}`);
  const more = holds.length - shown.length;
  return more === 0 ? shown : [...shown, `Further ${what}: ${more}`];
}

/** Most clusters have no such resource, and so need no scheduler run. */
function mayHold({ unmanaged, blocked, nodes, children }: ResourceStatus): boolean {
  return ((unmanaged || blocked) && nodes.length > 0) || children.some(mayHold);
}
