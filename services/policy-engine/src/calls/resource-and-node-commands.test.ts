/** Tests the effect of OperateService calls on the CIB, and which roles may make them. */
import type { Caller } from "@quorate/access";
import { type Cib, applyOperation, movesInForce, parseCib, serializeXml } from "@quorate/cib";
import { LOWEST_LEVEL } from "@quorate/core";
import type { Engine, RequestCommand } from "@quorate/policy-engine";
import { type Replica, createReplica } from "@quorate/replica";
import { silentLogger } from "@quorate/runtime";
import { injectOperation } from "@quorate/scheduler";
import { beforeEach, expect, test } from "vitest";
import { JOBS } from "../analysis/analysis-jobs.ts";
import { createOperateService } from "./resource-and-node-commands.ts";

const NOW = Date.UTC(2026, 5, 1);
const HOUR = 3_600_000;
const ROLES = ["observer", "operator"].map(
  (role) => `<acl_target id="${role}1"><role id="${role}"/></acl_target>`,
);
const STATE = 'in_ccm="true" crmd="online" join="member" expected="member"';
const TEXT = `<cib admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"><configuration>
  <crm_config><cluster_property_set id="o"><nvpair id="a" name="enable-acl" value="true"/></cluster_property_set></crm_config>
  <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
  <resources><primitive id="web" class="ocf" provider="heartbeat" type="Dummy"/></resources>
  <constraints/><acls>${ROLES.join("")}</acls></configuration>
  <status><node_state id="1" uname="n1" ${STATE}/><node_state id="2" uname="n2" ${STATE}/></status></cib>`;

let replica: Replica;
let attributes: RequestCommand[];
let caller: Caller;

beforeEach(() => {
  const parsed = parseCib(TEXT);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error.issues));
  const runs = { resource: "web", task: "start", intervalMs: 0, node: "n1", rc: 0 };
  const injected = injectOperation(parsed.value.cib, runs, NOW);
  if (!injected.ok) throw new Error("not injected");
  replica = createReplica(["n1", "n2"], injected.value.cib);
  replica.featureLevel = LOWEST_LEVEL;
  attributes = [];
  caller = { kind: "local" };
});

function submit(make: (id: string) => RequestCommand): Promise<never> {
  const command = make("r");
  if (command.kind === "cib") {
    const changed = applyOperation(replica.cib, command.operation);
    if (!changed.ok) throw new Error(JSON.stringify(changed.error));
    replica.cib = changed.value;
  } else attributes.push(command);
  return Promise.resolve({ index: 1, error: null, events: [] } as never);
}

type Name = "clearMoves" | "enableResource" | "moveResource" | "standbyNode";

/** Returns the response, or the error text. */
function ask(name: Name, request: object): Promise<unknown> {
  const { implementation } = createOperateService({
    witnesses: () => [],
    engine: { replica } as object as Engine,
    requests: { submit, ask: () => Promise.resolve(null as never) },
    reviewer: { run: async (job: "outages", cib: Cib, input: never) => JOBS[job](cib, NOW, input) },
    disk: { demandRoom: () => undefined },
    callerOf: () => caller,
    clock: { nowMs: () => 0, wallMs: () => NOW },
    log: silentLogger,
  });
  const call = { request: { by: "test", ...request }, getPath: () => name } as never;
  return new Promise((resolve) => {
    const handler = implementation[name] as (
      call: never,
      done: (error: { details?: string } | null, answer: unknown) => void,
    ) => void;
    handler(call, (error, answer) => resolve(error === null ? answer : error.details));
  });
}

const moves = (): readonly string[] =>
  movesInForce(replica.cib.root).map(({ id, endMs }) => `${id} ${((endMs ?? 0) - NOW) / HOUR}`);

test("moves a resource to a node for an hour, and away from it again", async () => {
  expect(await ask("moveResource", { resource: "web", node: "n2" })).toMatchObject({
    endMs: NOW + HOUR,
  });
  expect(moves()).toStrictEqual(["cli-prefer-web 1"]);
  await ask("moveResource", { resource: "web", lifetimeMs: 2 * HOUR });
  expect(moves()).toContain("cli-ban-web-on-n1 2");
  await ask("clearMoves", { resource: "web" });
  expect(moves()).toStrictEqual([]);
});

test("disables a resource and puts a node in standby with the same CIB changes as the CLI", async () => {
  await ask("enableResource", { resource: "web", enabled: false });
  await ask("standbyNode", { node: "n2", standby: true });
  const text = serializeXml(replica.cib.root);
  expect(text).toContain('name="target-role" value="Stopped"');
  expect(text).toContain('name="standby" value="on"');
  expect(attributes).toStrictEqual([]);
});

test.each([
  { name: "moveResource", request: { resource: "x" }, says: "no resource x" },
  { name: "moveResource", request: { resource: "web", node: "n9" }, says: "no node n9" },
  { name: "clearMoves", request: { resource: "x" }, says: "no resource x" },
  { name: "enableResource", request: { resource: "x" }, says: "no resource x" },
  { name: "standbyNode", request: { node: "n9" }, says: "no node n9" },
] as const)("$name rejects an unknown name: $says", async ({ name, request, says }) => {
  expect(await ask(name, request)).toContain(says);
});

test("an operator may make these calls, but an observer may not", async () => {
  const before = replica.cib;
  caller = { kind: "user", user: { name: "observer1", groups: [] } };
  for (const name of ["moveResource", "enableResource"] as const) {
    expect(await ask(name, { resource: "web", node: "n2" })).toContain("observer1 may not change");
  }
  expect(await ask("standbyNode", { node: "n2", standby: true })).toContain("may not change");
  expect(replica.cib).toBe(before);
  caller = { kind: "user", user: { name: "operator1", groups: [] } };
  expect(await ask("moveResource", { resource: "web", node: "n2" })).toHaveProperty("version");
  expect(await ask("enableResource", { resource: "web" })).toHaveProperty("version");
  expect(await ask("standbyNode", { node: "n2", standby: true })).toHaveProperty("version");
});
