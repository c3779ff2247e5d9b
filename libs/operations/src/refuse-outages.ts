/** Refuses a standby or a ban that would leave a running service without a node. */
import {
  type XmlElement,
  attribute,
  children,
  configuredNodes,
  isTrue,
  movesInForce,
  readNvpairs,
} from "@quorate/cib";
import type { ChangeHost, ChangeRequest, Prepared } from "./change.ts";
import { refuse } from "./refusal.ts";

/** Returns the nodes that the change puts into standby, or from which it bans a resource. */
export function withdrawnNodes(
  before: XmlElement,
  { root: after, transient }: Pick<Prepared, "root" | "transient">,
): readonly string[] {
  const known = new Set(withdrawalsIn(before).keys());
  // A transient attribute may have overridden the configured standby
  for (const { node, name } of transient) if (name === "standby") known.delete(node);
  const added = [...withdrawalsIn(after)].filter(([key]) => !known.has(key));
  return [...new Set(added.map(([, node]) => node))];
}

/** @throws Refusal */
export async function refuseOutages(
  prepared: Prepared,
  { refuses, refusesOutages = false }: ChangeRequest,
  host: Pick<ChangeHost, "outages">,
): Promise<void> {
  if (!refusesOutages && refuses !== "mistakes") return;
  const nodes = withdrawnNodes(prepared.before.root, prepared);
  if (nodes.length > 0) requireNoOutages((await host.outages?.(prepared, nodes)) ?? []);
}

/** @throws Refusal */
export function requireNoOutages(outages: readonly string[]): void {
  if (outages.length === 0) return;
  const advice = "Nothing was changed. To accept the outage, use --force";
  refuse("unsafe", [...outages, advice].join("\n"));
}

/** Maps a key for each standby and ban to its node. A ban may replace one that has expired. */
function withdrawalsIn(root: XmlElement): ReadonlyMap<string, string> {
  const inStandby = configuredNodes(root)
    .filter((node) =>
      children(node, "instance_attributes").some((set) =>
        isTrue(readNvpairs(set).get("standby") ?? null),
      ),
    )
    .flatMap((node) => attribute(node, "uname") ?? []);
  const bans = movesInForce(root).filter(({ kind }) => kind === "ban");
  return new Map([
    ...inStandby.map((node) => [node, node] as const),
    ...bans.map((ban) => [JSON.stringify(ban), ban.node] as const),
  ]);
}
