/** Validates resource parameters with the local agent's read-only `validate-all` action. */
import {
  type XmlElement,
  agentName,
  attribute,
  definitionsOf,
  isMasked,
  isSecretName,
  plainParameters,
} from "@quorate/cib";
import type { Issue } from "@quorate/core";
import { OCF_EXIT, agentErrorText, missingProgram } from "@quorate/ocf";
import type { RunResult } from "@quorate/runtime/agents";
import { askOcfAgents, runOcfAgent } from "./ocf-agents.ts";
import type { AgentEnvironment } from "./remote-agents.ts";

const TIMEOUT_MS = 5_000;
/** The maximum number of resources to validate. An interactive change rarely has more. */
const RESOURCES_MAX = 8;

export interface Validation {
  readonly agent: string;
  readonly run: RunResult;
  /** The parameters passed to the agent. Secrets are never passed for validation. */
  readonly parameters: Readonly<Record<string, string>>;
  readonly hasSecrets: boolean;
}

/** Result cache for the current command, keyed by agent and parameters. */
const cache = new WeakMap<AgentEnvironment, Map<string, Promise<RunResult | null>>>();

/**
 * Runs `validate-all`. Returns null if the agent is not installed or does not support that action.
 */
export async function validate(
  environment: AgentEnvironment,
  root: XmlElement,
  resource: XmlElement,
): Promise<Validation | null> {
  const [definition = resource] = definitionsOf(root, [resource]);
  const agent = agentName(definition);
  const { metaData = null } = (await askOcfAgents(environment, [definition])).get(agent) ?? {};
  // Run `validate-all` only if the agent's metadata lists it. A script could do anything when given
  // an action that it does not know.
  if (metaData?.actions.some(({ name }) => name === "validate-all") !== true) return null;
  const owners = definition === resource ? [resource] : [definition, resource];
  const all = Object.entries(plainParameters(root, owners));
  const open = all.filter(([name, value]) => !isSecretName(name) && !isMasked(value));
  const parameters = Object.fromEntries(open);
  const known = cache.get(environment) ?? new Map<string, Promise<RunResult | null>>();
  cache.set(environment, known);
  const key = JSON.stringify([agent, open]);
  const asked =
    known.get(key) ??
    runOcfAgent(environment, definition, {
      task: "validate-all",
      timeoutMs: TIMEOUT_MS,
      parameters,
    });
  known.set(key, asked);
  const run = await asked;
  return run === null ? null : { agent, run, parameters, hasSecrets: open.length < all.length };
}

export interface Refusals {
  /**
   * Validation errors that do not depend on the machine: the agent would reject the parameters on
   * every node.
   */
  readonly wrong: readonly Issue[];
  /**
   * Errors that may be specific to this machine or moment, such as a file on a disk that is not
   * mounted here.
   */
  readonly doubtful: readonly Issue[];
}

/**
 * Returns the agents' validation errors for `resources` of the CIB `root`. Missing programs are not
 * reported here.
 */
export async function refusals(
  environment: AgentEnvironment,
  root: XmlElement,
  resources: readonly XmlElement[],
): Promise<Refusals> {
  const primitives = resources.filter(({ name }) => name === "primitive").slice(0, RESOURCES_MAX);
  const found = await Promise.all(
    primitives.map(async (resource) => {
      const answer = await validate(environment, root, resource);
      const text = answer === null || answer.hasSecrets ? "" : complaint(answer);
      if (answer === null || text === "") return [];
      const { agent, run, parameters } = answer;
      const isOfPlace = Object.values(parameters).some(
        (value) => value.startsWith("/") && text.includes(value),
      );
      const isWrong = run.code === OCF_EXIT.notConfigured && !isOfPlace;
      const verb = isWrong ? "refuses these parameters" : "says on this machine";
      const message = `${attribute(resource, "id")}: ${agent} ${verb}: ${text}`;
      const issue: Issue = { severity: "warning", path: "", place: resource.place, message };
      return [{ isWrong, issue }];
    }),
  );
  const all = found.flat();
  const issuesOf = (isWrong: boolean): readonly Issue[] =>
    all.filter((one) => one.isWrong === isWrong).map(({ issue }) => issue);
  return { wrong: issuesOf(true), doubtful: issuesOf(false) };
}

const COMPLAINTS: ReadonlySet<number | null> = new Set([
  OCF_EXIT.error,
  OCF_EXIT.invalidParameter,
  OCF_EXIT.notInstalled,
  OCF_EXIT.notConfigured,
]);

/**
 * Returns the error message of an agent's `validate-all` run, or "" if there is none. Prefers the
 * last ERROR line that the agent logged, which is often more detailed than the exit reason.
 */
function complaint({ run }: Validation): string {
  if (!COMPLAINTS.has(run.code)) return "";
  const lines = run.stderr.split("\n").map((line) => agentErrorText(line));
  if (lines.some((line) => missingProgram(line) !== null)) return "";
  const logged = lines.findLast((line) => line.startsWith("ERROR: "));
  return logged?.slice("ERROR: ".length) ?? agentErrorText(run.stderr);
}
