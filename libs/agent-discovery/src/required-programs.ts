/**
 * Finds programs that resource agents need but that are not installed. This machine is checked by
 * running each agent's `validate-all` action. Other nodes are checked by reading their
 * operation history in the CIB.
 */
import {
  type XmlElement,
  agentName,
  attribute,
  child,
  children,
  definitionsOf,
  descendants,
  resourcesOf,
} from "@quorate/cib";
import { type Issue, installHint } from "@quorate/core";
import { localFamily } from "@quorate/machine/agents";
import { type MissingProgram, OCF_EXIT, agentErrorText, missingProgram } from "@quorate/ocf";
import { agentDirectoriesOf } from "./agent-directories.ts";
import { type ValidationOptions, validate } from "./validate-parameters.ts";
import type { AgentEnvironment } from "./remote-agents.ts";

/** The maximum number of distinct agents to query. Normal configurations use far fewer. */
const AGENTS_MAX = 32;

/**
 * Returns warnings about missing programs for `resources`, the primitives and templates of the CIB
 * `root`.
 */
export async function programWarnings(
  environment: AgentEnvironment,
  root: XmlElement,
  resources: readonly XmlElement[],
  options: ValidationOptions = {},
): Promise<readonly Issue[]> {
  const primitives = resources.filter(({ name }) => name === "primitive");
  const here = await missingHere(environment, root, primitives, options);
  const { host } = await agentDirectoriesOf(environment);
  const reported = new Set(
    here.map(({ resource, program }) => keyOf(resource, program, host.node)),
  );
  const elsewhere = foundByCluster(root, primitives).filter(
    ({ resource, program, node }) => !reported.has(keyOf(resource, program, node)),
  );
  return [
    ...here.map(({ resource, agent, program }) => {
      const where = "is not on this machine (other nodes were not checked)";
      return warning(
        resource,
        `${agent} needs the program ${program.name}, which ${where}`,
        program,
      );
    }),
    ...elsewhere.map(({ resource, program, node }) => {
      const id = attribute(resource, "id");
      const then = `afterwards: quorate resource cleanup ${id}`;
      const issue = warning(resource, `${node} lacks the program ${program.name}`, program);
      return { ...issue, message: `${issue.message}; ${then}` };
    }),
  ];
}

/**
 * Lists the programs that the CIB's agents need and this machine lacks, for the node's self-check.
 */
export async function programsMissingHere(
  environment: AgentEnvironment,
  root: XmlElement,
): Promise<readonly string[]> {
  const primitives = resourcesOf(root).filter(({ name }) => name === "primitive");
  const found = await missingHere(environment, root, primitives);
  return found.map(({ agent, program }) => {
    return `${agent} needs the program ${program.name}, which is not here${remedyFor(program)}`;
  });
}

function keyOf(resource: XmlElement, { name }: MissingProgram, node: string): string {
  return [attribute(resource, "id"), name, node].join(" ");
}

function warning(resource: XmlElement, text: string, program: MissingProgram): Issue {
  const message = `${attribute(resource, "id")}: ${text}${remedyFor(program)}`;
  return { severity: "warning", path: "", place: resource.place, message };
}

function remedyFor({ package: name }: MissingProgram): string {
  return name === null ? "" : `; ${installHint(localFamily(), name)}`;
}

interface Missing {
  readonly resource: XmlElement;
  readonly agent: string;
  readonly program: MissingProgram;
}

/**
 * Finds the programs that are missing on this machine. Runs `validate-all` once per agent, with the
 * parameters of the first resource that uses the agent.
 */
async function missingHere(
  environment: AgentEnvironment,
  root: XmlElement,
  primitives: readonly XmlElement[],
  options: ValidationOptions = {},
): Promise<readonly Missing[]> {
  const byAgent = new Map<string, XmlElement>();
  for (const resource of primitives) {
    const [definition = resource] = definitionsOf(root, [resource]);
    const agent = agentName(definition);
    if (!byAgent.has(agent)) byAgent.set(agent, resource);
  }
  const found = await Promise.all(
    [...byAgent].slice(0, AGENTS_MAX).map(async ([agent, resource]) => {
      const answer = await validate(environment, root, resource, options);
      const run = answer?.obstacle === null ? answer.run : null;
      const lines = run?.code === OCF_EXIT.notInstalled ? run.stderr.split("\n") : [];
      const programs = lines.flatMap((line) => missingProgram(agentErrorText(line)) ?? []);
      return programs.slice(0, 1).map((program) => ({ resource, agent, program }));
    }),
  );
  return found.flat();
}

interface Found {
  readonly resource: XmlElement;
  readonly program: MissingProgram;
  readonly node: string;
}

/**
 * Finds missing programs in the operation history. Every node probes a new resource and records the
 * agent's exit reason.
 */
function foundByCluster(root: XmlElement, primitives: readonly XmlElement[]): readonly Found[] {
  const byId = new Map(primitives.map((one) => [attribute(one, "id") ?? "", one]));
  const status = child(root, "status");
  const found = new Map<string, Found>();
  for (const state of status === null ? [] : children(status, "node_state")) {
    const node = attribute(state, "uname") ?? "";
    const histories = [...descendants(state)].filter(({ name }) => name === "lrm_resource");
    for (const history of histories) {
      // Strip the instance suffix of a clone, as in `web:0`.
      const resource = byId.get((attribute(history, "id") ?? "").replace(/:\d+$/, ""));
      const reasons = children(history, "lrm_rsc_op")
        .filter((entry) => attribute(entry, "rc-code") === String(OCF_EXIT.notInstalled))
        .map((entry) => attribute(entry, "exit-reason") ?? "");
      for (const program of reasons.flatMap((reason) => missingProgram(reason) ?? [])) {
        if (resource === undefined) continue;
        found.set(keyOf(resource, program, node), { resource, program, node });
      }
    }
  }
  return [...found.values()];
}
