/** Turns the only fence device of a simulated CIB into one that isolates. */
import { withUnfencing } from "./cluster-cib.ts";
import { type Isolation, isUnlisted } from "./isolation-kinds.ts";

const STATED_TRAITS = /<nvpair id="[^"]*" name="quorate_(?:effect|confirmation)" value="[^"]*"\/>/g;

export function withIsolation(cib: string, isolation: Isolation): string {
  const agent = isUnlisted(isolation) ? "fence_simulated_san" : "fence_mpath";
  return (isolation === "provides" ? withUnfencing(cib) : cib)
    .replaceAll(STATED_TRAITS, "")
    .replace('type="fence_simulated"', `type="${agent}"`);
}
