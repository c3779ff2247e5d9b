/** Renders `crm_mon --brief`: the number of active primitives per agent and node. Pure. */
import { type ResourceOptions, type ResourceView, renderResources } from "@quorate/status-view";
import { bullet } from "@quorate/terminal";

/**
 * Renders the number of primitives per agent. Members of a group are counted separately, under the
 * group's title. Clones are rendered as without `--brief`.
 */
export function briefLines(resources: readonly ResourceView[], options: ResourceOptions): string[] {
  const alone = resources.filter(({ kind }) => kind === "primitive");
  return [
    ...countLines(alone, options, { totals: options.inactive }),
    ...resources.flatMap((one) => {
      if (one.kind === "primitive") return [];
      if (one.kind !== "group") return renderResources([one], options);
      // Reuse the normal group title, without the member lines.
      const [title] = renderResources([one], options);
      const inner = { ...options, depth: options.depth + 1 };
      return title === undefined
        ? []
        : [title, ...countLines(one.children, inner, { totals: true })];
    }),
  ];
}

export function countLines(
  primitives: readonly ResourceView[],
  { depth }: Pick<ResourceOptions, "depth">,
  { totals }: { readonly totals: boolean },
): string[] {
  const agents = [...new Set(primitives.map(agentOf))].sort();
  return agents.flatMap((agent) => {
    const own = primitives.filter((one) => agentOf(one) === agent);
    const total = totals ? `/${own.length}` : "";
    const nodes = [...new Set(own.flatMap((one) => one.nodes))].sort();
    if (nodes.length === 0) return totals ? bullet(depth, `0${total}\t(${agent}):\tActive`) : [];
    return nodes.flatMap((node) => {
      const active = own.filter((one) => one.nodes.includes(node)).length;
      return bullet(depth, `${active}${total}\t(${agent}):\tActive ${node}`);
    });
  });
}

export function agentOf({ agent }: Pick<ResourceView, "agent">): string {
  if (agent === null) return "";
  const { class: standard, provider, type } = agent;
  return [standard, provider, type].filter((part) => part !== null && part !== "").join(":");
}
