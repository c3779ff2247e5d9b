/** The pcs commands that change a resource's parameters, operations and other attributes. */
import {
  CLONES,
  type DraftElement,
  type Pairs,
  type SetKind,
  allResources,
  operationsOf,
  pairsIn,
  refuse,
  removingEmpty,
} from "@quorate/operations";
import {
  agentNameOf,
  checkCloneOptions,
  checkGuestOptions,
  checkParameters,
  metadataOf,
} from "../agents.ts";
import { type Call, type Commands, type Plan, print } from "../call.ts";
import {
  type Operation,
  specOf,
  checkLevelOf,
  readOperation,
  readOperations,
} from "../operations.ts";
import { subjectOf } from "../resources.ts";
import { ROLES, oneOf, readPairs, splitClauses } from "../words.ts";
import { pairLines, readUtilization } from "./nodes.ts";

export const UPDATE_COMMANDS: Commands = {
  "resource|stonith update": {
    usage:
      "ID [NAME=VALUE ...] [op ACTION NAME=VALUE ...] [meta NAME=VALUE ...] " +
      "[--agent-validation] [--wait[=N]] [--force]",
    count: [2],
    run: update,
  },
  "resource|stonith meta": {
    usage: "ID NAME=VALUE ... [--wait[=N]] [--force]",
    count: [2],
    run(call) {
      const [id = "", ...words] = call.words;
      setMeta(call, subjectOf(call, id), readPairs(words));
      return call.edit();
    },
  },
  "resource|stonith op add": {
    usage: "ID ACTION [NAME=VALUE ...] [--force]",
    count: [2],
    run: addOp,
  },
  "resource|stonith op delete|remove": {
    usage: "(OPERATION-ID | ID ACTION [NAME=VALUE ...])",
    count: [1],
    run: removeOp,
  },
  "resource utilization": { usage: "[ID [NAME=VALUE ...]]", run: utilization },
};

function update(call: Call): Plan {
  const [id = "", ...words] = call.words;
  const resource = subjectOf(call, id, ["primitive", ...CLONES]);
  const clauses = splitClauses(words, ["op", "meta"]);
  const operations = readOperations(clauses.each("op"));
  const meta = clauses.each("meta").flat();
  if (resource.name !== "primitive") {
    if (operations.length > 0) refuse("usage", "operations belong to the primitive, not the clone");
    setMeta(call, resource, readPairs([...clauses.head, ...meta]));
    return call.edit();
  }
  const given = readPairs(clauses.head);
  const agent = metadataOf(call, agentNameOf(call, resource));
  if (agent !== null) checkParameters(call, resource, { agent, given, isNew: false });
  setPairs(call, resource, { set: "instance_attributes", pairs: given });
  setMeta(call, resource, readPairs(meta));
  for (const operation of operations.map((one) => withRole(call, one))) {
    const replaced = operationsOf(resource).find((op) =>
      ["name", "role"].every((name) => op.get(name) === operation.get(name)),
    );
    addOperation(call, id, operation, replaced?.id);
  }
  return { ...call.edit(), validatesAgents: call.has("--agent-validation") };
}

function setMeta(call: Call, resource: DraftElement, meta: Pairs): void {
  checkGuestOptions(call, meta);
  if (CLONES.includes(resource.name)) checkCloneOptions(call, resource, meta);
  setPairs(call, resource, { set: "meta_attributes", pairs: meta });
}

function setPairs(
  call: Call,
  { id }: DraftElement,
  { set, pairs }: { readonly set: SetKind; readonly pairs: Pairs },
): void {
  call.apply({ kind: "set", resources: [id], set, settings: removingEmpty(pairs), reach: "own" });
}

/** Checks the operation's role, and replaces an older name. */
function withRole(call: Call, operation: Operation): Operation {
  const role = operation.get("role");
  if (role === undefined) return operation;
  const isOlder = role === "Master" || role === "Slave";
  return new Map([
    ...operation,
    ["role", isOlder ? call.role(role) : oneOf("a role", role, ROLES)],
  ]);
}

function addOperation(call: Call, resource: string, operation: Operation, replaces?: string): void {
  call.apply({ kind: "add-operation", resource, ...specOf(operation), replaces, style: "pcs" });
}

function addOp(call: Call): Plan {
  const [id = "", action = "", ...words] = call.words;
  const resource = subjectOf(call, id, ["primitive"]);
  const others = operationsOf(resource);
  const operation = withRole(call, readOperation(action, words));
  addOperation(call, id, operation);
  const added = operationsOf(resource).at(-1)!;
  const keyOf = (op: DraftElement): string =>
    op.get("name") === "monitor"
      ? `monitor ${op.get("role") ?? "Started"} ${checkLevelOf(op)}`
      : `${op.get("name")}`;
  const twin = others.find((op) => keyOf(op) === keyOf(added));
  if (twin !== undefined) call.unlessForced(`${id} already has the operation ${twin.id}`);
  return call.edit();
}

function removeOp(call: Call): Plan {
  const [id = "", action, ...words] = call.words;
  if (action === undefined) {
    call.apply({ kind: "remove-operation", id });
    return call.edit();
  }
  const given = readOperation(action, words);
  const matches = (op: DraftElement): boolean => {
    if (words.length === 0) return op.get("name") === action;
    const own = [...op.attributes].filter(([name]) => name !== "id");
    return own.length === given.size && own.every(([name, value]) => given.get(name) === value);
  };
  const found = operationsOf(subjectOf(call, id, ["primitive"])).filter(matches);
  if (found.length === 0)
    refuse("notFound", `${id} has no such ${action} operation; give all of its options, or none`);
  for (const op of found) call.apply({ kind: "remove-operation", id: op.id });
  return call.edit();
}

function utilization(call: Call): Plan {
  const [id, ...words] = call.words;
  const resource = id === undefined ? null : subjectOf(call, id, ["primitive"]);
  if (resource !== null && words.length > 0) {
    setPairs(call, resource, { set: "utilization", pairs: readUtilization(words) });
    return call.edit();
  }
  const shown = resource === null ? allResources(call.draft) : [resource];
  return print(...shown.flatMap((one) => pairLines(one.id, pairsIn(one.named("utilization")))));
}
