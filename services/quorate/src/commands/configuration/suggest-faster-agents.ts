/** Suggests Quorate's faster replacements for some ocf:heartbeat agents. Pure. */
import { type Cib, attribute, descendants } from "@quorate/cib";

const QUICKER: ReadonlySet<string> = new Set(["IPaddr2", "Filesystem"]);

/** Returns a one-line hint, or null if no resource uses such an agent. */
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
    "the ocf:quorate agents of the same name take the same parameters and fail over " +
    "much faster (deploy/ocf/README.md)"
  );
}
