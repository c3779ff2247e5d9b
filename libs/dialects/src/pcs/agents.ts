/** Resolves agent names, and checks parameters and clone options against an agent's metadata. */
import { guardParameters, isTrue } from "@quorate/cib";
import {
  type DraftElement,
  type Pairs,
  allResources,
  pairsIn,
  parseFullAgentName,
  providerOf,
  refuse,
  suggestion,
} from "@quorate/operations";
import type { Call } from "./call.ts";
import type { PcsAgent } from "./world.ts";

export type KnownAgent = Extract<PcsAgent, { kind: "known" }>;

/** The classes that today's pcs knows. */
const CLASSES = ["ocf", "stonith", "systemd", "service", "lsb"];
/** The OCF shell functions read these parameters for any agent. */
const TRACING = ["trace_ra", "trace_file"];

/** Returns the full name of the agent that a `create` command names. */
export function fullAgentName(call: Call, given: string): string {
  if (call.isStonith && given.includes(":"))
    refuse("usage", `expected a fence agent without a class, found "${given}"`);
  const name = call.isStonith ? `stonith:${given}` : given;
  if (!call.isStonith && name.startsWith("stonith:"))
    call.older("a fence agent in `pcs resource`", "`pcs stonith create`");
  if (CLASSES.includes(parseFullAgentName(name)?.class ?? "")) return name;
  if (name.includes(":"))
    refuse("usage", `expected ocf:PROVIDER:TYPE, systemd:UNIT or lsb:SCRIPT, found "${given}"`);
  const names = call.world.agentsOfType(name) ?? [`ocf:${providerOf(name)}:${name}`];
  if (names.length > 1) refuse("usage", `${name} is ambiguous: write ${names.join(" or ")}`);
  return names[0] ?? refuse("notFound", `there is no agent ${name}; see \`quorate agent list\``);
}

export function agentNameOf({ draft }: Call, primitive: DraftElement): string {
  const template = primitive.get("template");
  const definition = (template === undefined ? undefined : draft.find(template)) ?? primitive;
  return ["class", "provider", "type"].flatMap((name) => definition.get(name) ?? []).join(":");
}

/** Returns the agent's metadata, or null if the command may go on without it. */
export function metadataOf(call: Call, name: string): KnownAgent | null {
  const agent = call.world.agent(name);
  if (agent.kind === "known") return agent;
  if (agent.kind === "unchecked") {
    call.warnings.push(
      `cannot read the metadata of ${name} on this machine, so its parameters are not checked ` +
        "and its advised timeouts are not used",
    );
    return null;
  }
  const guess = agent.similar === null ? "" : `; did you mean ${agent.similar}?`;
  call.unlessForced(`${name} is not installed on this machine${guess}`);
  return null;
}

export interface ParameterChange {
  readonly agent: KnownAgent;
  /** The parameters to set. An empty value removes one. */
  readonly given: Pairs;
  readonly isNew: boolean;
}

/** Checks a change of parameters before it is made. Existing mistakes are tolerated. */
export function checkParameters(
  call: Call,
  primitive: DraftElement,
  { agent, given, isNew }: ParameterChange,
): void {
  const name = agentNameOf(call, primitive);
  const old = pairsIn(primitive.named("instance_attributes"));
  const names = [...agent.parameters.map((one) => one.name), ...guardParameters(name)];
  const allowed = [...names, ...(name.startsWith("ocf:") ? TRACING : []), ...old.keys()];
  for (const key of [...given.keys()].filter((one) => !allowed.includes(one)))
    call.unlessForced(`${name} has no parameter ${key}${suggestion(key, names)}`);
  if (name.startsWith("stonith:") && (given.get("action") ?? "") !== "")
    call.unlessForced("set pcmk_off_action or pcmk_reboot_action instead of action");
  const now = new Map([...old, ...given]);
  for (const { name: key, obsoletes, required, deprecated } of agent.parameters) {
    const isIn = (pairs: Pairs): boolean =>
      [key, obsoletes ?? key].some((one) => (pairs.get(one) ?? "") !== "");
    if (required && !deprecated && !isIn(now) && (isNew || isIn(old)))
      call.unlessForced(`${name} needs the parameter ${key}`);
  }
  if (isNew) checkUnique(call, primitive, { agent, given, isNew });
}

function checkUnique(call: Call, primitive: DraftElement, { agent, given }: ParameterChange): void {
  const name = agentNameOf(call, primitive);
  const others = allResources(call.draft).filter(
    (one) => one !== primitive && agentNameOf(call, one) === name,
  );
  for (const group of new Set(agent.parameters.flatMap((one) => one.uniqueGroup ?? []))) {
    const keys = agent.parameters.filter((one) => one.uniqueGroup === group).map((one) => one.name);
    if (!keys.some((key) => given.has(key))) continue;
    const twin = others.find((one) => {
      const pairs = pairsIn(one.named("instance_attributes"));
      return keys.every((key) => pairs.get(key) === given.get(key));
    });
    if (twin !== undefined)
      call.unlessForced(`${keys.join(" and ")} must be unique, but ${twin.id} has the same value`);
  }
}

/** Checks that the agents within a resource support the meta attributes of its clone. */
export function checkCloneOptions(call: Call, resource: DraftElement, meta: Pairs): void {
  const isSet = (option: string): boolean => isTrue(meta.get(option) ?? null);
  for (const name of resource.all("primitive").map((one) => agentNameOf(call, one))) {
    const needsOcf = ["promotable", "globally-unique"].find(isSet);
    if (needsOcf !== undefined && !name.startsWith("ocf:"))
      refuse("invalid", `${needsOcf} needs an OCF agent, which ${name} is not`);
    const agent = isSet("promotable") ? call.world.agent(name) : null;
    if (agent?.kind === "known" && !agent.actions.some((one) => one.name === "promote"))
      call.unlessForced(`${name} has no promote action, so it cannot be promotable`);
  }
}

export function checkGuestOptions(call: Call, meta: Pairs): void {
  const names = ["remote-node", "remote-addr", "remote-port", "remote-connect-timeout"];
  const given = names.find((name) => meta.has(name));
  if (given !== undefined) call.unlessForced(`${given} is not enough to set up a guest node`);
}
