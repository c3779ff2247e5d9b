/** Asks this machine's systemd about the units behind agents of class systemd, lsb and service. */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { type XmlElement, agentName } from "@quorate/cib";
import { showUnits } from "@quorate/machine/agents";
import { type UnitStatus, isTemplate, unitOf, unitOfScript } from "@quorate/ocf";
import { parseAgentName } from "@quorate/operations";
import { runProcess } from "@quorate/runtime/agents";
import { SERVICE_CLASSES } from "./init-scripts.ts";
import { type AgentEnvironment, remoteAgentsOf } from "./remote-agents.ts";

export interface ServiceUnit {
  /** Null if systemd did not answer. */
  readonly unit: UnitStatus | null;
  /** The other units that a stop waits for. */
  readonly related: readonly UnitStatus[];
  /** The path of the init script that the cluster runs instead of the unit, or null. */
  readonly script: string | null;
}

export type ServiceUnits = ReadonlyMap<string, ServiceUnit>;

/** The answers for the current command, by agent name. */
const cache = new WeakMap<AgentEnvironment, Map<string, ServiceUnit>>();

/** Returns the units by agent name. It is empty if the agents are not under a local systemd. */
export async function askServiceUnits(
  environment: AgentEnvironment,
  definitions: readonly XmlElement[],
): Promise<ServiceUnits> {
  const { agentDirectories, etcDirectory = "/etc" } = environment;
  const known = cache.getOrInsert(environment, new Map());
  const asked = [...new Set(definitions.map(agentName))]
    .filter((name) => !known.has(name))
    .flatMap((name) => serviceOf(name, etcDirectory) ?? []);
  if (asked.length === 0 || agentDirectories?.length === 0) return known;
  if (!existsSync(join(dirname(etcDirectory), "run/systemd/system"))) return known;
  if ((await remoteAgentsOf(environment)) !== null) return known;
  const units = await showUnits(
    asked.map(({ id }) => id),
    runProcess,
  );
  const others = await showUnits([...(units?.values() ?? [])].flatMap(stoppedWith), runProcess);
  for (const { name, id, script } of asked) {
    const unit = others === null ? null : (units?.get(id) ?? null);
    const related = unit === null ? [] : stoppedWith(unit).flatMap((one) => others?.get(one) ?? []);
    known.set(name, { unit, related, script });
  }
  return known;
}

function stoppedWith({ members, triggers }: UnitStatus): readonly string[] {
  return [...members, ...triggers].filter((id) => !isTemplate(id));
}

/** Returns null for another class, and for a name that the executor would not run. */
function serviceOf(
  name: string,
  etcDirectory: string,
): { name: string; id: string; script: string | null } | null {
  const parsed = parseAgentName(name);
  if (!parsed.ok || !SERVICE_CLASSES.includes(parsed.value.class)) return null;
  const { class: standard, type } = parsed.value;
  const path = join(etcDirectory, "init.d", type);
  const isScript = standard === "lsb" || (standard === "service" && existsSync(path));
  const id = isScript ? unitOfScript(type) : unitOf(type);
  return isTemplate(id) || id.includes("/") ? null : { name, id, script: isScript ? path : null };
}
