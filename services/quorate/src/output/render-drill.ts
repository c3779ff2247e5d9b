/** The plan and the results of `quorate drill` as text. */
import type { NodeDrills, RunPlan } from "@quorate/client";
import { namesText } from "@quorate/policy-engine";
import { localMomentText, plural, spanText } from "@quorate/terminal";

const NAMES_MAX = 6;

/** Says what the drill interrupts, and what it would cost if a cable were swapped. */
export function renderDrillPlan(plan: RunPlan, nodes: readonly NodeDrills[]): readonly string[] {
  const steps = plan.turns.flatMap(({ node, stopped }, at) => {
    const levels = nodes.find((one) => one.node === node)?.levels ?? [];
    const how = levels.map(({ plugs }) => plugs).join(", then with ");
    return [
      levels.length === 0
        ? `  ${at + 1}. ${node} is drained, but NOT fenced: no device can switch it off and on`
        : `  ${at + 1}. ${node} is drained, then switched off and on with ${how}`,
      ...stopped.map((id) => `     ${id} is stopped meanwhile (expect-failover=false)`),
    ];
  });
  return [
    "The drill takes one node at a time:",
    ...steps,
    ...movesOf(plan, nodes),
    ...risksOf(nodes),
  ];
}

function movesOf({ restarts = null }: RunPlan, nodes: readonly NodeDrills[]): readonly string[] {
  const moved = nodes.flatMap(({ movable }) => movable);
  const others = new Set(nodes.flatMap(({ services }) => services));
  for (const id of moved) others.delete(id);
  const lines = [
    ...(moved.length === 0
      ? []
      : [`  ${names(moved)}: stopped and started on every node that may run it, and moved back`]),
    ...(others.size === 0 ? [] : [`  ${names([...others])}: stopped on each drained node`]),
  ];
  // A service goes to each node and back, and any other instance restarts with its node
  const fixed = nodes.flatMap(({ services }) => services).length - moved.length;
  const total =
    restarts === null
      ? `roughly ${plural(2 * nodes.length * moved.length + fixed, "restart")} in all (not simulated)`
      : `${plural(restarts, "restart")} in all, according to a simulation`;
  return lines.length === 0 ? [] : ["It interrupts:", ...lines, `  ${total}`];
}

function risksOf(nodes: readonly NodeDrills[]): readonly string[] {
  const holdMs = Math.max(0, ...nodes.flatMap(({ levels }) => levels.map((one) => one.holdMs)));
  if (holdMs === 0) return [];
  const all = [...new Set(nodes.flatMap(({ services }) => services))];
  const down = all.length === 0 ? "" : ` Its share of ${names(all)} is down until it has booted.`;
  return [
    "If a cable or an address is swapped:",
    `  The machine on that plug loses power without warning, even one outside the cluster.${down}`,
    "  The plug is switched on again, and the drill halts.",
    `While a plug is being switched, no other node is fenced: seconds, and at most ${spanText(holdMs)}.`,
    "A session on a node ends when that node is switched off. The drill continues without it.",
  ];
}

export function renderDrillResults(nodes: readonly NodeDrills[], nowMs: number): readonly string[] {
  return nodes.flatMap(({ node, levels, starts, quarantine }) => {
    const when = (atMs: number): string => localMomentText(atMs, nowMs);
    const passed = starts.filter(({ failure }) => failure === "");
    const oldestMs = Math.min(...passed.map(({ atMs }) => atMs));
    const lines = [
      ...(quarantine === "" ? [] : [`MISWIRED: ${quarantine}`]),
      ...levels.map(({ plugs, atMs, failure }) => {
        if (atMs === 0) return `${plugs}: not drilled`;
        return failure === ""
          ? `${plugs}: proven ${when(atMs)}`
          : `FAILED ${when(atMs)}: ${failure}`;
      }),
      ...(passed.length === 0
        ? []
        : [`${names(passed.map(({ resource }) => resource))}: started ${when(oldestMs)}`]),
      ...starts.flatMap(({ resource, atMs, failure }) =>
        failure === ""
          ? []
          : `FAILED ${when(atMs)}: ${failure}. See \`quorate resource log ${resource}\`. ` +
            `After fixing it: \`quorate resource cleanup ${resource}\``,
      ),
    ];
    return [node, ...(lines.length === 0 ? ["not drilled"] : lines).map((line) => `  ${line}`)];
  });
}

function names(ids: readonly string[]): string {
  return namesText(ids, NAMES_MAX);
}
