/** Resources whose agent has a quicker counterpart among ours. An offer, no warning. Pure. */
import { type Cib, attribute, descendants } from "@quorate/cib";

const QUICKER: ReadonlySet<string> = new Set(["IPaddr2", "Filesystem"]);

/** One line; null when there is nothing to offer. */
export function agentHint({ root }: Cib): string | null {
  const types = [...descendants(root)]
    .filter(({ name }) => name === "primitive" || name === "template")
    .filter((element) => attribute(element, "provider") === "heartbeat")
    .flatMap((element) => attribute(element, "type") ?? [])
    .filter((type) => QUICKER.has(type));
  if (types.length === 0) return null;
  const names = [...new Set(types)].toSorted().join(" and ");
  const resources = types.length === 1 ? "1 resource uses" : `${types.length} resources use`;
  return (
    `${resources} ocf:heartbeat:${names.replace("and ", "and ocf:heartbeat:")}; ` +
    "the agents of that name in ocf:quorate take the same parameters and are many times " +
    "quicker in a failover (deploy/ocf/README.md)"
  );
}
