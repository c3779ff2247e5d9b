/** Splits the name of a resource agent: `[CLASS:[PROVIDER:]]TYPE`. */
import { refuse } from "./refusal.ts";

/**
 * Agent types that only the OCF provider `pacemaker` has. Any other type that is given without a
 * provider defaults to `heartbeat`.
 */
const PACEMAKER_AGENTS: ReadonlySet<string> = new Set([
  "attribute",
  "ClusterMon",
  "controld",
  "HealthCPU",
  "HealthIOWait",
  "HealthSMART",
  "ifspeed",
  "NodeUtilization",
  "ping",
  "pingd",
  "remote",
  "Stateful",
  "SysInfo",
  "SystemHealth",
]);

export function agentAttributes(name: string): Record<string, string> {
  if (!/^(?:(?:systemd|service):\S+|[\w./:@+-]+)$/.test(name))
    refuse("usage", `expected an agent such as ocf:heartbeat:IPaddr2, found "${name}"`);
  const [first = "", ...rest] = name.includes(":") ? name.split(":") : ["ocf", name];
  const [second = "", ...type] = rest;
  const standard = first.toLowerCase();
  if (standard !== "ocf") return { class: standard, type: rest.join(":") };
  if (type.length === 0) return { class: standard, provider: providerOf(second), type: second };
  return { class: standard, provider: second, type: type.join(":") };
}

export function providerOf(type: string): string {
  return PACEMAKER_AGENTS.has(type) ? "pacemaker" : "heartbeat";
}
