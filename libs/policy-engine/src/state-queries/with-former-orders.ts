import type { Cib } from "@quorate/cib";
import type { Replica } from "@quorate/replica";

export function withFormerOrders(cib: Cib, _replica: Pick<Replica, "ledger" | "notes">): Cib {
  return cib;
}
