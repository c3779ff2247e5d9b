/** Looks up the agents and files that a pcs command asks for. */
import { askAgents, definitionOf, installedAgents, metaDataOf } from "@quorate/agent-discovery";
import { similarName } from "@quorate/cib";
import { type CliEnvironment, readInputFile } from "@quorate/cli";
import type { PcsAgent, PcsWorld } from "@quorate/dialects";

export type MachineFacts = Pick<PcsWorld, "agent" | "agentsOfType" | "fileText">;

/** Interrupts a step that needs a fact. The caller awaits `load`, and runs the step again. */
export class MissingFact extends Error {
  readonly load: () => Promise<void>;

  constructor(load: () => Promise<void>) {
    super("a fact is not loaded yet");
    this.load = load;
  }
}

export function machineFacts(environment: CliEnvironment): MachineFacts {
  return {
    agent: onDemand((name) => agentOf(environment, name)),
    agentsOfType: onDemand((type) => agentsOfType(environment, type)),
    fileText: onDemand((name) => readInputFile(name, environment)),
  };
}

function onDemand<T>(load: (key: string) => Promise<T>): (key: string) => T {
  const loaded = new Map<string, T>();
  return (key) => {
    if (loaded.has(key)) return loaded.get(key) as T;
    throw new MissingFact(async () => void loaded.set(key, await load(key)));
  };
}

/** Every machine with pcs has these providers, but one that only runs Quorate's command may not. */
const USUAL_PROVIDER = /^ocf:(?:heartbeat|pacemaker):/;
/** The cluster handles these actions itself for a fence device or a service. */
const IMPLIED_ACTIONS = ["start", "stop", "monitor"];

async function agentOf(environment: CliEnvironment, name: string): Promise<PcsAgent> {
  const metaData = await metaDataOf(environment, name);
  if (name.startsWith("ocf:")) {
    if (metaData !== null) return { kind: "known", ...metaData };
    const installed = await installedAgents(environment, "ocf");
    const prefix = USUAL_PROVIDER.exec(name)?.[0] ?? "";
    if (!installed.some((one) => one.startsWith(prefix))) return { kind: "unchecked" };
    const others = installed.filter((one) => one !== name);
    return { kind: "absent", similar: similarName(name, others) };
  }
  const definition = definitionOf(name);
  const asked = await askAgents(environment, [definition]);
  const facts = asked.factsOf(definition);
  if (facts?.kind === "absent") return facts;
  if (facts === null) {
    const installed = await installedAgents(environment, "ocf");
    return installed.length === 0 ? { kind: "unchecked" } : { kind: "absent", similar: null };
  }
  const advised = metaData?.actions ?? asked.advice(definition) ?? [];
  const implied = IMPLIED_ACTIONS.filter((one) => !advised.some((it) => it.name === one)).map(
    (one) => ({ name: one, timeoutMs: null, intervalMs: null, role: null, depth: 0 }),
  );
  return { kind: "known", parameters: facts.parameters, actions: [...advised, ...implied] };
}

async function agentsOfType(
  environment: CliEnvironment,
  type: string,
): Promise<readonly string[] | null> {
  const agents = await installedAgents(environment, "ocf");
  if (agents.length === 0) return null;
  const isOfType = (name: string): boolean => name.toLowerCase().endsWith(`:${type.toLowerCase()}`);
  // Quorate's own agents have the names of standard ones, which is what a pcs line means
  const standard = agents.filter((name) => isOfType(name) && !name.startsWith("ocf:quorate:"));
  const found = standard.length > 0 ? standard : agents.filter(isOfType);
  if (found.length === 0) return [];
  const services = await Promise.all(
    (["systemd", "lsb"] as const).map((one) => installedAgents(environment, one)),
  );
  return [...found, ...services.flat().filter(isOfType)];
}
