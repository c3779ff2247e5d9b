import type { Cib } from "@quorate/cib";
import type { Replica } from "@quorate/replica";

export function withStoppedNodes(
  cib: Cib,
  _replica: Pick<Replica, "cib" | "nodes" | "ledger">,
): Cib {
  return cib;
}
