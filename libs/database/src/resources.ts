/** The changes of the CIB that the steps make, as intents: docs/reference/intents.md. */
import type { NodeName, ResourceId } from "@quorate/core";
import type { CreateJob } from "./job.ts";
import { DEFAULT_PORT, namesOf } from "./layout.ts";

/** An intent in the form that the API takes. */
export type Change = { readonly kind: string } & Readonly<Record<string, unknown>>;

const PRIMARY_SCORE = "1001";
const OPERATIONS = [
  { name: "start", options: { timeout: "300s" } },
  { name: "promote", options: { timeout: "60s" } },
  { name: "demote", options: { timeout: "120s" } },
  { name: "stop", options: { timeout: "60s" } },
  { name: "notify", options: { timeout: "60s" } },
  { name: "monitor", options: { interval: "15s", timeout: "30s", role: "Promoted" } },
  { name: "monitor", options: { interval: "16s", timeout: "30s", role: "Unpromoted" } },
];

export function addDatabase(job: CreateJob): readonly Change[] {
  const { name, clone, server, readAddress } = job;
  const { address, readable } = namesOf(name);
  const parameters = {
    bindir: server.bindir,
    pgdata: server.pgdata,
    start_opts: server.startOptions,
    ...(server.port !== DEFAULT_PORT && { pgport: String(server.port) }),
    ...(job.rewinds && { rewind: "true" }),
    ...(readAddress !== null && { readable_attribute: readable }),
  };
  return [
    {
      kind: "create",
      id: name,
      agent: "ocf:quorate:postgresql",
      parameters,
      meta: {},
      operations: OPERATIONS,
      clone: { id: clone, meta: { promotable: "true", notify: "true" } },
    },
    placeOn(job),
    addAddress(address, { ip: job.address, prefix: job.prefix, meta: {} }),
    constraint("colocation", {
      id: `${address}-at-primary`,
      rsc: address,
      "with-rsc": clone,
      "with-rsc-role": "Promoted",
      score: "INFINITY",
    }),
    order(`${name}-promoted-first`, [clone, "promote"], [address, "start"]),
    order(`${name}-demoted-first`, [clone, "demote"], [address, "stop"]),
    ...(readAddress === null ? [] : addReadAddress(name, readAddress, job.prefix)),
  ];
}

/**
 * The agent sets the attribute to 2 on a current standby, and to 1 on the primary. The stickiness
 * keeps the address on one standby, but not on the primary.
 */
function addReadAddress(name: ResourceId, ip: string, prefix: number): readonly Change[] {
  const { clone, readAddress, readable } = namesOf(name);
  const location = (id: string, score: string, test: string): Change => ({
    ...constraint("location", { id: `${readAddress}-${id}`, rsc: readAddress }),
    rules: [`<rule score="${score}"><expression attribute="${readable}" ${test}/></rule>`],
  });
  return [
    addAddress(readAddress, { ip, prefix, meta: { "resource-stickiness": "10" } }),
    location("at-a-server", "-INFINITY", 'operation="not_defined"'),
    location("at-a-standby", "100", 'operation="eq" value="2"'),
    // Health then knows that this address is meant to be down while the database is disabled
    order(`${name}-started-first`, [clone, "start"], [readAddress, "start"]),
  ];
}

type Action = readonly [resource: ResourceId, action: string];

function order(id: string, [first, firstAction]: Action, [next, nextAction]: Action): Change {
  return constraint("order", {
    id,
    first,
    "first-action": firstAction,
    // oxlint-disable-next-line unicorn/no-thenable -- the name of the CIB's attribute
    then: next,
    "then-action": nextAction,
    kind: "Mandatory",
    symmetrical: "false",
  });
}

function addAddress(
  id: ResourceId,
  { ip, prefix, meta }: { ip: string; prefix: number; meta: Readonly<Record<string, string>> },
): Change {
  return {
    kind: "create",
    id,
    agent: "ocf:quorate:IPaddr2",
    parameters: { ip, cidr_netmask: String(prefix) },
    meta,
    operations: [{ name: "monitor", options: { interval: "10s" } }],
  };
}

interface Placement {
  readonly name: ResourceId;
  readonly clone: ResourceId;
  readonly nodes: readonly NodeName[];
}

/** Another node is not even probed: it may have an unrelated server in the same directory. */
function placeOn({ name, clone, nodes }: Placement): Change {
  const tests = nodes.map(
    (node) => `<expression attribute="#uname" operation="ne" value="${node}"/>`,
  );
  const attributes = { id: namesOf(name).placement, rsc: clone, "resource-discovery": "never" };
  return {
    ...constraint("location", attributes),
    rules: [`<rule score="-INFINITY" boolean-op="and">${tests.join("")}</rule>`],
  };
}

export function replacePlacement(placement: Placement): readonly Change[] {
  return [removeConstraint(namesOf(placement.name).placement), placeOn(placement)];
}

/** Also replaces the promotion scores, which are permanent and describe the previous record. */
export function setRecord(
  { name, nodes }: Placement,
  { source, record }: { readonly source: NodeName; readonly record: string },
): readonly Change[] {
  const score = (node: NodeName): Change => ({
    kind: "node",
    nodes: [node],
    set: "instance_attributes",
    settings: { [`master-${name}`]: node === source ? PRIMARY_SCORE : null },
  });
  return [{ kind: "property", settings: { [`${name}_SYNC_STATE`]: record } }, ...nodes.map(score)];
}

/** Null removes a meta attribute. */
export function setMeta(
  clone: ResourceId,
  settings: Readonly<Record<string, string | null>>,
): Change {
  return { kind: "set", resources: [clone], set: "meta_attributes", settings };
}

export function ban(clone: ResourceId, node: NodeName): Change {
  return { kind: "ban", resource: clone, node, endMs: null, role: "Started" };
}

export function clearBan(clone: ResourceId, node: NodeName): Change {
  return { kind: "clear", resource: clone, node };
}

function removeConstraint(id: string): Change {
  return { kind: "delete", ids: [id], only: "constraints" };
}

function constraint(type: string, attributes: Readonly<Record<string, string>>): Change {
  return { kind: "add-constraint", type, attributes };
}
