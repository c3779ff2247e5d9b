/** Tests the conditions and exit codes of `quorate wait`. */
import { emptyCib, serializeCib } from "@quorate/cib";
import type { QuorateClient } from "@quorate/client";
import { QuorateError } from "@quorate/core";
import type { ClusterStatus } from "@quorate/wire";
import { beforeEach, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCli } from "../../run-cli.ts";

const node = (name: string, online = true): object => {
  return { name, online, unclean: false, state: online ? "online" : "OFFLINE" };
};
const leaf = (id: string, more: object = {}): object => {
  const calm = { failed: false, blocked: false, disabled: false, pendingTask: null };
  return { id, kind: "primitive", nodes: ["n1"], children: [], ...calm, ...more };
};
const status = (more: object = {}): ClusterStatus => {
  const whole = { dc: "n1", haveQuorum: true, votes: { present: 2, needed: 2 } };
  const web = leaf("web", { kind: "group", children: [leaf("ip"), leaf("daemon")] });
  const spare = leaf("spare", { disabled: true, nodes: [] });
  const rest = { nodes: [node("n1"), node("n2")], resources: [web, spare], pendingFencing: [] };
  return { ...whole, ...rest, conditions: [], ...more } as object as ClusterStatus;
};

/**
 * The responses to successive status calls. The last response is repeated for all further calls.
 */
let answers: (ClusterStatus | Error)[];
let errors: string;
let xml: string;

const client = {
  async status() {
    const [answer = status()] = answers.length > 1 ? answers.splice(0, 1) : answers;
    if (answer instanceof Error) throw answer;
    return answer;
  },
  cibQuery: async () => ({ xml }),
  close() {},
} as Partial<QuorateClient> as QuorateClient;

const environment = fakeCliEnvironment({
  cwd: "/",
  writeError: (text: string) => void (errors += text),
  connect: async () => client,
});

const run = (line: string): Promise<number> => runCli(line.split(" "), environment, "1.2.3");

beforeEach(() => {
  [answers, errors, xml] = [[], "", serializeCib(emptyCib())];
});

const GONE = new QuorateError("QUORATE_DISCONNECTED", "it has not started");

test.each([
  { line: "wait healthy", first: GONE },
  { line: "wait healthy", first: status({ nodes: [node("n1"), node("n2", false)] }) },
  { line: "wait healthy", first: status({ resources: [leaf("a", { nodes: [] })] }) },
  { line: "wait healthy", first: status({ isInTransition: true }) },
  { line: "wait node n2", first: status({ nodes: [node("n1"), node("n2", false)] }) },
  { line: "wait resource ip", first: status({ resources: [leaf("ip", { nodes: [] })] }) },
])("$line returns only once the condition holds", async ({ line, first }) => {
  answers = [first, status()];
  expect([
    await run(`${line} --timeout ${line === "wait healthy" ? "30s --stable 0" : "30s"}`),
    errors,
  ]).toStrictEqual([0, ""]);
  expect(answers).toHaveLength(1);
});

const TOO_MANY = leaf("all", {
  kind: "clone",
  children: [leaf("d:0"), leaf("d:1", { nodes: [] })],
});

test.each([
  { line: "healthy", now: status({ haveQuorum: false }), says: "there is no quorum" },
  { line: "healthy", now: status({ pendingFencing: [{ target: "n9" }] }), says: "n9 is being" },
  { line: "healthy", now: GONE, says: "it has not started" },
  { line: "resource spare", now: status(), says: "spare is disabled" },
  {
    line: "resource daemon",
    now: status({ resources: [leaf("daemon", { failed: true })] }),
    says: "daemon has failed",
  },
])("wait $line exits with 124 and the reason: $says", async ({ line, now, says }) => {
  answers = [now];
  expect(await run(`wait ${line} --timeout 10ms`)).toBe(124);
  expect(errors).toContain(says);
  expect(errors).toMatch(/\n\(QUORATE_TIMEOUT\)\n$/);
});

test("accepts a clone with some stopped instances", async () => {
  answers = [status({ resources: [TOO_MANY] })];
  expect(await run("wait healthy --timeout 1s")).toBe(0);
});

test.each(["resource nosuch", "node nosuch"])("%s exits with 105 without waiting", async (what) => {
  answers = [status()];
  expect(await run(`wait ${what}`)).toBe(105);
  expect(errors).toContain("nosuch");
});

const withN2 = (more: object): ClusterStatus =>
  status({ nodes: [node("n1"), { ...node("n2"), bootId: "old", ...more }] });

test("wait healthy notices a node that announces its leave a moment later", async () => {
  answers = [status(), status(), withN2({ shutdown: true })];
  expect(await run("wait healthy --timeout 2s")).toBe(124);
  expect(errors).toContain("n2 is leaving");
});

test("wait reboot returns only when the node is back with another boot", async () => {
  answers = [withN2({})];
  expect(await run("wait reboot n2 --timeout 10ms")).toBe(124);
  expect(errors).toContain("n2 has not rebooted yet");
  const busy = { ...withN2({ bootId: "new" }), isInTransition: true };
  answers = [withN2({}), withN2({ online: false }), busy, withN2({ bootId: "new" }), GONE];
  expect([await run("wait reboot n2"), answers]).toEqual([0, [GONE]]);
});

test.each([
  { name: "target-role", value: "Stopped", code: 0, says: "" },
  { name: "is-managed", value: "false", code: 124, says: "b should be running" },
])("wait healthy judges a group with $name=$value as the verdict does", async (given) => {
  const { name, value, code, says } = given;
  const agent = 'class="ocf" provider="t" type="T"';
  xml = `<cib admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"
    validate-with="pacemaker-3.9"><configuration><crm_config/>
    <nodes><node id="n1" uname="n1"/></nodes><resources><group id="g"><primitive id="a" ${agent}>
    <meta_attributes id="m"><nvpair id="p" name="${name}" value="${value}"/></meta_attributes>
    </primitive><primitive id="b" ${agent}/></group>
    <primitive id="pdu" class="stonith" type="t"/></resources><constraints/></configuration>
    <status><node_state id="n1" uname="n1" in_ccm="true" crmd="online" join="member"
    expected="member"/></status></cib>`;
  const children = [leaf("a", { nodes: [], disabled: code === 0 }), leaf("b", { nodes: [] })];
  answers = [
    status({
      conditions: [],
      atMs: 0,
      resources: [leaf("g", { kind: "group", nodes: [], children })],
    }),
  ];
  expect(await run("wait healthy --timeout 2s --stable 0")).toBe(code);
  expect(errors).toContain(says);
});

test("wait healthy waits for a resource that cannot start without a fence device", async () => {
  const conditions = [{ kind: "no-fencing", reason: "device", severity: "warning" }];
  answers = [status({ conditions, resources: [leaf("a", { nodes: [] })] })];
  expect(await run("wait healthy --timeout 10ms")).toBe(124);
  expect(errors).toContain("a is not running");
});
