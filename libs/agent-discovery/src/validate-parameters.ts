/** Validates resource parameters with the local agent's `validate-all` action. */
import {
  type XmlElement,
  agentName,
  attribute,
  children,
  configurationOf,
  definitionsOf,
  isMasked,
  isSecretName,
  makeCib,
  pathTo,
  plainParameters,
} from "@quorate/cib";
import { type Issue, referredSecret } from "@quorate/core";
import type { SandboxedValidation } from "@quorate/machine/validation";
import { OCF_EXIT, agentErrorText, missingProgram } from "@quorate/ocf";
import type { RunResult } from "@quorate/runtime/agents";
import { askOcfAgents, runOcfValidation } from "./ocf-agents.ts";
import type { AgentEnvironment } from "./remote-agents.ts";
import { cloneMetaFor } from "./clone-meta.ts";

const TIMEOUT_MS = 5_000;
const PARALLEL_MAX = 8;
/** The maximum number of resources to validate for one change. */
const RESOURCES_MAX = 32;

export interface ValidationOptions {
  /** True if the agent may run without a sandbox, because the cluster is about to run it anyway. */
  readonly mayWrite?: boolean | undefined;
}

export type Validation = SandboxedValidation & {
  readonly agent: string;
  /** The parameters passed to the agent. Secrets are never passed for validation. */
  readonly parameters: Readonly<Record<string, string>>;
  readonly hasSecrets: boolean;
};

/** Result cache for the current command, keyed by agent and parameters. */
const cache = new WeakMap<AgentEnvironment, Map<string, Promise<SandboxedValidation | null>>>();

/**
 * Runs `validate-all`. Returns null if the agent is not installed or does not support that action.
 */
export async function validate(
  environment: AgentEnvironment,
  root: XmlElement,
  resource: XmlElement,
  { mayWrite = false }: ValidationOptions,
): Promise<Validation | null> {
  const [definition = resource] = definitionsOf(root, [resource]);
  const agent = agentName(definition);
  const { metaData = null } = (await askOcfAgents(environment, [definition])).get(agent) ?? {};
  // Run `validate-all` only if the agent's metadata lists it. A script could do anything when given
  // an action that it does not know.
  if (metaData?.actions.some(({ name }) => name === "validate-all") !== true) return null;
  const owners = definition === resource ? [resource] : [definition, resource];
  const all = Object.entries(plainParameters(root, owners));
  const open = all.filter(
    ([name, value]) => !isSecretName(name) && !isMasked(value) && referredSecret(value) === null,
  );
  const parameters = Object.fromEntries(open);
  const known = cache.get(environment) ?? new Map<string, Promise<SandboxedValidation | null>>();
  cache.set(environment, known);
  const input = { timeoutMs: TIMEOUT_MS, parameters, meta: cloneMetaFor(root, resource), mayWrite };
  const key = JSON.stringify([agent, input]);
  if (!known.has(key)) known.set(key, runOcfValidation(environment, definition, input));
  const answer = await known.get(key)!;
  return answer && { ...answer, agent, parameters, hasSecrets: open.length < all.length };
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
  /** The resources whose agents could not give an answer. */
  readonly unchecked: readonly Issue[];
}

/**
 * Returns the agents' validation errors for `resources` of the CIB `root`. Missing programs are not
 * reported here.
 */
export async function refusals(
  environment: AgentEnvironment,
  root: XmlElement,
  resources: readonly XmlElement[],
  options: ValidationOptions = {},
): Promise<Refusals> {
  const primitives = resources.filter(({ name }) => name === "primitive");
  const found: { readonly kind: keyof Refusals; readonly issue: Issue }[] = [];
  const add = (kind: keyof Refusals, message: string, place: Issue["place"]): void =>
    void found.push({ kind, issue: { severity: "warning", path: "", place, message } });
  const deadlineMs = performance.now() + TIMEOUT_MS;
  let done = 0;
  while (done < Math.min(primitives.length, RESOURCES_MAX) && performance.now() < deadlineMs) {
    const batch = primitives.slice(done, done + PARALLEL_MAX);
    const answers = await Promise.all(
      batch.map((one) => validate(environment, root, one, options)),
    );
    for (const [at, resource] of batch.entries()) {
      const [id, answer] = [attribute(resource, "id") ?? "", answers[at]!];
      const verdict = answer === null ? null : await judge(root, id, answer);
      if (verdict !== null) add(verdict.kind, `${id}: ${verdict.text}`, resource.place);
    }
    done += batch.length;
  }
  if (done < primitives.length) {
    const count = primitives.length - done;
    add("unchecked", `the parameters of ${count} more resources were not checked`, null);
  }
  const issuesOf = (kind: keyof Refusals): readonly Issue[] =>
    found.flatMap((one) => (one.kind === kind ? one.issue : []));
  return {
    wrong: issuesOf("wrong"),
    doubtful: issuesOf("doubtful"),
    unchecked: issuesOf("unchecked"),
  };
}

interface Verdict {
  readonly kind: keyof Refusals;
  readonly text: string;
}

async function judge(
  root: XmlElement,
  resource: string,
  answer: Validation,
): Promise<Verdict | null> {
  const { agent, run, obstacle, parameters, hasSecrets } = answer;
  if (run === null || obstacle !== null)
    return { kind: "unchecked", text: `parameters not checked: ${obstacle}` };
  const text = complaint(run);
  if (text === "") return null;
  if (hasSecrets)
    return {
      kind: "unchecked",
      text: "parameters not checked: the agent may need its secret for that",
    };
  if (inheritsParameters(root, resource))
    return { kind: "unchecked", text: "parameters not checked: some are inherited" };
  const { awaitsInterface } = await import("@quorate/machine/validation");
  const awaited = await awaitsInterface(makeCib(root), { resource, complaint: run.stderr });
  if (awaited !== null) {
    const reason = `the interface ${awaited.name} does not exist, but ${awaited.creator} may create it`;
    return { kind: "unchecked", text: `parameters not checked: ${reason}` };
  }
  const isOfPlace = Object.values(parameters).some(
    (value) => value.startsWith("/") && text.includes(value),
  );
  return run.code === OCF_EXIT.notConfigured && !isOfPlace && !hasExclusiveNodes(root, resource)
    ? { kind: "wrong", text: `${agent} refuses these parameters: ${text}` }
    : { kind: "doubtful", text: `${agent} says on this machine: ${text}` };
}

function inheritsParameters(root: XmlElement, resource: string): boolean {
  const configuration = configurationOf(root);
  const around = children(configuration, "resources")
    .flatMap((section) => pathTo(section, resource) ?? [])
    .filter((one) => attribute(one, "id") !== resource);
  return [...around, ...children(configuration, "rsc_defaults")].some(
    (one) => children(one, "instance_attributes").length > 0,
  );
}

/** True if only some nodes may probe the resource. The others usually cannot see its storage. */
export function hasExclusiveNodes(root: XmlElement, resource: string): boolean {
  const configuration = configurationOf(root);
  const ids = children(configuration, "resources")
    .flatMap((section) => pathTo(section, resource) ?? [])
    .map((one) => attribute(one, "id"));
  return children(configuration, "constraints")
    .flatMap((section) => children(section, "rsc_location"))
    .some(
      (one) =>
        attribute(one, "resource-discovery") === "exclusive" && ids.includes(attribute(one, "rsc")),
    );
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
function complaint(run: RunResult): string {
  if (!COMPLAINTS.has(run.code)) return "";
  const lines = run.stderr.split("\n").map((line) => agentErrorText(line));
  if (lines.some((line) => missingProgram(line) !== null)) return "";
  const logged = lines.findLast((line) => line.startsWith("ERROR: "));
  return logged?.slice("ERROR: ".length) ?? agentErrorText(run.stderr);
}
