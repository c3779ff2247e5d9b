import { QuorateError } from "@quorate/core";
import type { Cluster } from "./cluster.ts";

/** The SNMP commands of an APC PDU. */
const OUTLET = { on: 1, off: 2 };

/** Switches at the PDU, which then reports the node as off, so the DC need not wait for it. */
export async function switchPower(cluster: Cluster, node: string, isOn: boolean): Promise<void> {
  const outlet = cluster.layout.nodes.findIndex(({ name }) => name === node) + 1;
  if (outlet === 0) throw new QuorateError("QUORATE_NOT_FOUND", `there is no node ${node}`);
  await cluster.pdu.command(outlet, isOn ? OUTLET.on : OUTLET.off);
  if (cluster.pdu.state()[outlet] !== isOn) throw new Error(`the PDU did not switch ${node}`);
}
