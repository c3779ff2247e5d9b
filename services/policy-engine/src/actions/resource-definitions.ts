/** Creates or updates a resource in a copy of the configuration, like `quorate configure`. */
import {
  type XmlElement,
  agentWarnings,
  changedResources,
  definitionsOf,
  findResource,
} from "@quorate/cib";
import { type Issue, QuorateError } from "@quorate/core";
import type { Statement } from "@quorate/crmsh";
import type { QuorateConfig } from "@quorate/runtime";
import type { CreateResourceRequestProto, UpdateResourceRequestProto } from "@quorate/wire";
import { agentEnvironment } from "../inspect/agent-calls.ts";

export interface Edited {
  readonly document: XmlElement;
  /** For example a parameter that the agent does not know. */
  readonly warnings: readonly string[];
}

type Config = Pick<QuorateConfig, "node" | "paths">;
type Creation = Omit<CreateResourceRequestProto, "by">;
type Update = Omit<UpdateResourceRequestProto, "by">;
type Crmsh = typeof import("@quorate/crmsh");
type Pairs = ReadonlyMap<string, string>;

/** Ids and names become words of a crmsh statement, in which other characters have a meaning. */
const NAME = /^[\p{L}\p{N}_][\p{L}\p{N}_.:@/+-]*$/u;

export function withCreatedResource(
  before: XmlElement,
  request: Creation,
  config: Config,
): Promise<Edited> {
  return edit(before, (crmsh) => creation(crmsh, before, request), config);
}

export function withUpdatedResource(
  before: XmlElement,
  request: Update,
  config: Config,
): Promise<Edited> {
  return edit(before, () => update(request), config);
}

async function edit(
  before: XmlElement,
  statementsOf: (crmsh: Crmsh) => readonly Statement[],
  config: Config,
): Promise<Edited> {
  // These packages are loaded only when needed, to save the memory of an idle node
  const [crmsh, { askAgents }] = await Promise.all([
    import("@quorate/crmsh"),
    import("@quorate/agent-discovery"),
  ]);
  const changed = crmsh.changeConfiguration(before, statementsOf(crmsh), "create");
  if (!changed.ok) throw new QuorateError(changed.error.code, messageOf(changed.error.issues));
  const definitions = definitionsOf(changed.value, changedResources(before, changed.value));
  const { advice, factsOf } = await askAgents(agentEnvironment(config), definitions);
  const document = crmsh.withAdvisedOperations(before, changed.value, advice);
  const warnings = agentWarnings(document, changedResources(before, document), factsOf);
  return { document, warnings: warnings.map(({ message }) => message) };
}

/** The values are set by `update`, so that no value is ever parsed as crmsh syntax. */
function creation(crmsh: Crmsh, root: XmlElement, request: Creation): readonly Statement[] {
  const { resource, agent, operations, group } = request;
  const words = operations.flatMap(({ name, options }) => [
    "op",
    checked(name, "operation"),
    ...[...options].map(
      ([option, value]) => `${checked(option, "option")}=${checked(value, `value of ${option}`)}`,
    ),
  ]);
  const lines = [
    ["primitive", checked(resource, "resource id"), checked(agent, "agent"), ...words],
  ];
  if (group) {
    const isNew = findResource(root, checked(group, "group id")) === null;
    lines.push(isNew ? ["group", group, resource] : ["modgroup", group, "add", resource]);
  }
  const { statements, issues } = crmsh.readWords(lines);
  const errors = issues.filter(({ severity }) => severity === "error");
  if (errors.length > 0) throw new QuorateError("QUORATE_USAGE", messageOf(errors));
  return [...statements, ...update(request)];
}

function update({ resource, parameters, meta }: Update): readonly Statement[] {
  const setting = (set: "instance_attributes" | "meta_attributes", pairs: Pairs): Statement[] =>
    pairs.size === 0 ? [] : [{ kind: "set", change: { resource, set, pairs: [...pairs] } }];
  return [...setting("instance_attributes", parameters), ...setting("meta_attributes", meta)];
}

function checked(text: string, what: string): string {
  if (NAME.test(text)) return text;
  const expected = "letters, digits and _ . : @ / + -";
  throw new QuorateError(
    "QUORATE_USAGE",
    `${JSON.stringify(text)} is not a valid ${what}: use ${expected}`,
  );
}

function messageOf(issues: readonly Issue[]): string {
  return issues.map(({ message }) => message).join("\n");
}
