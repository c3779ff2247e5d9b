/** The operations that are advised for systemd units and init scripts, which have no metadata. */
import { type AdvisedOperation, type XmlElement, agentName, attribute } from "@quorate/cib";
import {
  type AgentAction,
  type AgentMetaData,
  SERVICE_TIMEOUT_MS,
  STOP_TIMEOUT_MS_MAX,
  stopTimeoutMs,
} from "@quorate/ocf";
import { SERVICE_CLASSES } from "./init-scripts.ts";
import { type AgentEnvironment, remoteAgentsOf } from "./remote-agents.ts";
import { type ServiceUnit, askServiceUnits } from "./service-units.ts";

type ServiceAction = AgentAction & AdvisedOperation;

const MONITOR_INTERVAL_MS = 60_000;
/** Each unit costs a call to the node, so a larger configuration gets the plain defaults. */
const REMOTE_UNITS_MAX = 64;

/** Returns the operations by agent name. Skips the agents of other classes. */
export async function askServiceOperations(
  environment: AgentEnvironment,
  definitions: readonly XmlElement[],
): Promise<ReadonlyMap<string, readonly ServiceAction[]>> {
  const services = definitions.filter((one) =>
    SERVICE_CLASSES.includes(attribute(one, "class") ?? ""),
  );
  if (services.length === 0) return new Map();
  const units = await askServiceUnits(environment, services);
  const remote = await remoteAgentsOf(environment);
  const operations = new Map<string, readonly ServiceAction[]>();
  for (const name of new Set(services.map(agentName))) {
    const described = operations.size < REMOTE_UNITS_MAX ? await remote?.describe(name) : null;
    const ofNode = described?.actions.find((action) => action.name === "stop")?.timeoutMs;
    operations.set(name, operationsWith(ofNode ?? stopTimeOf(units.get(name))));
  }
  return operations;
}

/** Returns null for an agent of another class, and if the time of the stop is unknown. */
export async function serviceMetaData(
  environment: AgentEnvironment,
  definition: XmlElement,
): Promise<AgentMetaData | null> {
  const name = agentName(definition);
  const stopMs = stopTimeOf((await askServiceUnits(environment, [definition])).get(name));
  if (stopMs === null) return null;
  const texts = { version: "", ocfVersion: "", shortDescription: "", longDescription: "" };
  const actions = operationsWith(stopMs);
  return { name: attribute(definition, "type") ?? "", ...texts, parameters: [], actions };
}

/** Returns null if the unit cannot be read on this machine. */
function stopTimeOf(service: ServiceUnit | undefined): number | null {
  if (service === undefined || service.unit === null) return null;
  const { unit, related, script } = service;
  if (unit.loadState === "loaded") return stopTimeoutMs([unit, ...related]);
  // The unit that systemd will generate waits 5 minutes for the script, and 5 for its daemon
  return script !== null && unit.loadState === "not-found" ? STOP_TIMEOUT_MS_MAX : null;
}

function operationsWith(stopMs: number | null): readonly ServiceAction[] {
  const plain = {
    timeoutMs: SERVICE_TIMEOUT_MS,
    intervalMs: null,
    startDelayMs: null,
    role: null,
    depth: 0,
  };
  return [
    { name: "start", ...plain },
    { name: "stop", ...plain, timeoutMs: stopMs ?? SERVICE_TIMEOUT_MS, isMinimum: true },
    { name: "monitor", ...plain, intervalMs: MONITOR_INTERVAL_MS },
  ];
}
