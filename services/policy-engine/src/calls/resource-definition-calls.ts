/**
 * The OperateService calls that edit the configuration like `quorate configure`: CreateResource and
 * UpdateResource.
 */
import { type Caller, isRestricted, readableCib } from "@quorate/access";
import {
  type XmlElement,
  agentWarnings,
  changedResources,
  definitionsOf,
  findResource,
  replaceOperation,
  withoutChild,
} from "@quorate/cib";
import { type Issue, QuorateError, retryStale } from "@quorate/core";
import type { Statement } from "@quorate/crmsh";
import { type QuorateConfig, rpcHandler } from "@quorate/runtime";
import {
  type CreateResourceRequestProto,
  type CreateResourceResponseProto,
  type OperateServiceServer,
  type UpdateResourceRequestProto,
  cibVersionToProto,
} from "@quorate/wire";
import { agentEnvironment } from "../inspect/agent-calls.ts";
import type { CallerOf } from "../listeners/access-guard.ts";
import { UNKNOWN_AGENTS } from "../node/agent-secrets.ts";
import { type CibChangerParts, createCibChanger } from "./cib-changer.ts";

export interface DefinitionParts extends CibChangerParts {
  readonly config: Pick<QuorateConfig, "node" | "paths">;
  /** Identifies the caller. If absent, every caller may change everything. */
  readonly callerOf?: CallerOf;
}

type Crmsh = typeof import("@quorate/crmsh");
type Pairs = ReadonlyMap<string, string>;

const LOCAL: Caller = { kind: "local" };
/** Ids and names become words of a crmsh statement, in which other characters have a meaning. */
const NAME = /^[\p{L}\p{N}_][\p{L}\p{N}_.:@/+-]*$/u;

export function definitionCalls(
  parts: DefinitionParts,
): Pick<OperateServiceServer, "createResource" | "updateResource"> {
  const {
    config,
    engine,
    requests,
    callerOf = () => LOCAL,
    agentSecrets = UNKNOWN_AGENTS,
    log,
  } = parts;
  const changeCib = createCibChanger(parts);

  async function readLatest(caller: Caller): Promise<XmlElement> {
    await requests.ask((requestId) => ({ kind: "read", requestId }));
    const { cib } = engine.replica;
    const root = isRestricted(cib, caller)
      ? readableCib(cib, caller, await agentSecrets(cib.root)).root!
      : cib.root;
    return withoutChild(root, "status", null);
  }

  async function edit(
    statementsOf: (crmsh: Crmsh, root: XmlElement) => readonly Statement[],
    who: { readonly by: string; readonly caller: Caller },
  ): Promise<CreateResourceResponseProto> {
    // These packages are loaded only when needed, to save the memory of an idle node
    const [crmsh, { askAgents }] = await Promise.all([
      import("@quorate/crmsh"),
      import("@quorate/agent-discovery"),
    ]);
    return retryStale(async () => {
      const before = await readLatest(who.caller);
      const changed = crmsh.changeConfiguration(before, statementsOf(crmsh, before), "create");
      if (!changed.ok) throw new QuorateError(changed.error.code, messageOf(changed.error.issues));
      const definitions = definitionsOf(changed.value, changedResources(before, changed.value));
      const { advice, factsOf } = await askAgents(agentEnvironment(config), definitions);
      const after = crmsh.withAdvisedOperations(before, changed.value, advice);
      await changeCib(replaceOperation(after), who);
      const warnings = agentWarnings(after, changedResources(before, after), factsOf);
      return {
        version: cibVersionToProto(engine.replica.cib.version),
        warnings: warnings.map(({ message }) => message),
      };
    });
  }

  return {
    createResource: rpcHandler(
      (request: CreateResourceRequestProto, call: object) =>
        edit((crmsh, root) => creation(crmsh, root, request), {
          by: request.by,
          caller: callerOf(call),
        }),
      log,
    ),
    updateResource: rpcHandler(
      (request: UpdateResourceRequestProto, call: object) =>
        edit(() => update(request), { by: request.by, caller: callerOf(call) }),
      log,
    ),
  };
}

/** The values are set by `update`, so that no value is ever parsed as crmsh syntax. */
function creation(
  crmsh: Crmsh,
  root: XmlElement,
  request: CreateResourceRequestProto,
): readonly Statement[] {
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

function update({ resource, parameters, meta }: UpdateResourceRequestProto): readonly Statement[] {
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
