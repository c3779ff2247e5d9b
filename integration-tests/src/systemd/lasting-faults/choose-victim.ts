import type { Victim } from "@quorate/sim";
import { activeNode, dcNode, moveGroup } from "../disturbances/find-dc-and-active-node.ts";
import type { Target } from "./injector.ts";
import type { Lab } from "./lab.ts";

/** Moves the service if necessary, so that some node has the role. Returns that node. */
export async function chooseVictim(lab: Lab, role: Victim): Promise<Target> {
  const { cluster } = lab;
  const machines = [...cluster.machines.values()];
  const dc = await dcNode(cluster);
  const others = machines.map(({ name }) => name).filter((name) => name !== dc);
  const isOnDc = role === "active-dc" || (role === "standby" && others.length === 1);
  if (isOnDc) await moveGroup(cluster, dc);
  else if ((await activeNode(cluster)) === dc) await moveGroup(cluster, others[0]!);
  const active = await activeNode(cluster);
  const standby = others.find((name) => name !== active);
  const name = { active, "active-dc": active, dc, standby, witness: undefined }[role];
  if (name === undefined) throw new Error(`the lab has no ${role} node`);
  const victim = cluster.machine(name);
  return { victim, bmc: lab.bmc(name), peers: machines.filter((machine) => machine !== victim) };
}
