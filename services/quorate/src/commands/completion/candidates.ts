/** Fetches completion candidates from this machine and the cluster, with short timeouts. */
import { type Cli, withTimeout } from "@quorate/cli";
import { findAgent, installedAgents, metaDataOf } from "@quorate/agent-discovery";
import { managerParameters, builtInDeviceParameters } from "@quorate/fencing-gateway";
import type { AgentParameter } from "@quorate/ocf";
import type { ClusterStatus, ResourceStatus } from "@quorate/wire";
import { oneLine } from "../../output/render-agent.ts";
import { type Candidate, type Wanted, texts } from "./pcs-arguments.ts";

/**
 * The timeout for cluster queries. It is short, because the user is waiting for tab completion. A
 * healthy cluster answers in milliseconds.
 */
const CLUSTER_MS = 800;
/** Timeout for loading modules and running agents, which can be slow on a busy machine. */
const START_MS = 2_000;

export async function candidatesFor(cli: Cli, wanted: Wanted): Promise<readonly Candidate[]> {
  switch (wanted.kind) {
    case "texts":
      return wanted.texts;
    case "files":
      return [];
    case "nodes":
      return ((await statusOf(cli))?.nodes ?? []).map(({ name, state }) => ({
        value: name,
        about: state,
      }));
    case "recipients":
      return recipientsOf(cli);
    case "resources":
      return (await resourcesOf(cli))
        .filter(({ kind }) => wanted.only === null || kind === wanted.only)
        .map(({ id, kind, agent }) => ({
          value: id,
          about: agent === null ? kind : `${kind} ${agent.type}`,
        }));
    case "agents": {
      const lists = wanted.classes.map((one) => installedAgents(cli.environment, one));
      const names = (await Promise.all(lists)).flat();
      const types = names.map((name) => name.slice(name.lastIndexOf(":") + 1));
      return texts(...new Set(types), ...names);
    }
    case "parameters":
      return attempt(START_MS, parametersOf(cli, wanted), []);
  }
}

async function parametersOf(
  cli: Cli,
  { of, name }: Extract<Wanted, { readonly kind: "parameters" }>,
): Promise<readonly Candidate[]> {
  const agent = of === "agent" ? name : await agentOf(cli, name);
  const found = await findAgent(cli.environment, agent);
  if (found.kind !== "found") return [];
  const known = (await metaDataOf(cli.environment, found.name))?.parameters ?? [];
  const [standard = "", type = ""] = found.name.split(":");
  const isDevice = standard === "stonith";
  const ofManager = isDevice ? managerParameters() : [];
  const others = isDevice ? (builtInDeviceParameters(type) ?? []) : [];
  return [
    ...known.filter(({ deprecated }) => !deprecated).flatMap(pairsOf),
    ...texts(...[...others, ...ofManager].map((one) => `${one.name}=`)),
  ];
}

/**
 * Returns the completions for an agent parameter: `name=`, plus `name=value` for each value if the
 * possible values are known.
 */
function pairsOf(parameter: AgentParameter): readonly Candidate[] {
  const { name, type, options, required, shortDescription } = parameter;
  const about = `${required ? "(required) " : ""}${oneLine(shortDescription)}`;
  const values = type === "boolean" ? ["true", "false"] : options;
  return [{ value: `${name}=`, about }, ...texts(...values.map((value) => `${name}=${value}`))];
}

async function agentOf(cli: Cli, id: string): Promise<string> {
  const agent = (await resourcesOf(cli)).find((one) => one.id === id)?.agent;
  if (agent === undefined || agent === null) return "";
  return [agent.class, agent.provider ?? "", agent.type].filter((part) => part !== "").join(":");
}

/** Returns the configured resources. All instances of a clone appear under one name. */
async function resourcesOf(cli: Cli): Promise<readonly ResourceStatus[]> {
  const flat = (one: ResourceStatus): readonly ResourceStatus[] => [
    { ...one, id: one.id.replace(/:\d+$/, "") as ResourceStatus["id"] },
    ...one.children.flatMap(flat),
  ];
  const all = ((await statusOf(cli))?.resources ?? []).flatMap(flat);
  return [...new Map(all.map((one) => [one.id, one])).values()];
}

async function recipientsOf(cli: Cli): Promise<readonly Candidate[]> {
  const client = await attempt(START_MS, cli.client(), null);
  const all = client === null ? [] : await attempt(CLUSTER_MS, client.listRecipients(), []);
  return all.map(({ name, kind }) => ({ value: name, about: kind }));
}

/** Caches the cluster status for one invocation. */
const asked = new WeakMap<Cli, Promise<ClusterStatus | null>>();

function statusOf(cli: Cli): Promise<ClusterStatus | null> {
  const known = asked.get(cli) ?? queryStatus(cli);
  asked.set(cli, known);
  return known;
}

async function queryStatus(cli: Cli): Promise<ClusterStatus | null> {
  const client = await attempt(START_MS, cli.client(), null);
  return client === null ? null : attempt(CLUSTER_MS, client.status(), null);
}

/**
 * Returns the fallback value `otherwise` if the work times out or fails, because tab completion
 * cannot display errors.
 */
async function attempt<Value, Other>(
  limitMs: number,
  work: Promise<Value>,
  otherwise: Other,
): Promise<Other | Value> {
  return (await withTimeout(limitMs, work).catch(() => null)) ?? otherwise;
}
