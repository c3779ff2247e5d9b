/**
 * Tests that `quorate check` always prints one line and exits with a code from 0 to 3, as Nagios
 * requires.
 */
import type { QuorateClient } from "@quorate/client";
import { QuorateError } from "@quorate/core";
import type { ClusterStatus, NodeStatus, ResourceStatus } from "@quorate/wire";
import { expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { withConditions } from "@quorate/fixtures/cluster-status";
import { fromOlderProblem } from "@quorate/health";
import { runCli } from "../../run-cli.ts";

const node = (name: string, online = true): NodeStatus => ({ name, online }) as NodeStatus;
const primitive = (id: string, nodes: readonly string[]): ResourceStatus =>
  ({ id, kind: "primitive", nodes, children: [] }) as unknown as ResourceStatus;

const WELL = {
  node: "n1",
  atMs: 5,
  dc: "n1",
  haveQuorum: true,
  votes: { present: 2, expected: 2, needed: 2 },
  nodes: [node("n1"), node("n2")],
  resources: [{ id: "web", kind: "group", children: [primitive("a", ["n1"]), primitive("b", [])] }],
  failedOperations: [],
  failCounts: [],
  pendingFencing: [],
  problems: [],
  conditions: [],
} as unknown as ClusterStatus;

interface Given {
  readonly args?: readonly string[];
  readonly status?: () => Promise<ClusterStatus>;
}

async function check({ args = [], status = async () => WELL }: Given) {
  let out = "";
  const environment = fakeCliEnvironment({
    env: { QUORATE_SOCKET: "unix:/nowhere" },
    cwd: "/",
    user: "nagios",
    write: (text: string) => void (out += text),
    wallMs: () => 0,
    connect: async () => ({ status, close: () => {} }) as unknown as QuorateClient,
  });
  const code = await runCli(["check", ...args], environment, "0");
  return { code, out };
}

const VALUES =
  "nodes_online=2;;;0;2 votes=2;;;0;2 resources_running=1;;;0;2 problems=0;;;0 " +
  "failed_operations=0;;;0 fencing_pending=0;;;0";

test("reports OK for a healthy cluster", async () => {
  const line = `CLUSTER OK: 2 nodes online, 2 resource instances configured | ${VALUES}\n`;
  expect(await check({})).toEqual({ code: 0, out: line });
});

const problem = { kind: "disk", node: null, resource: null, sinceMs: 0 };

test.each<{ name: string; change: Partial<ClusterStatus>; code: number; out: RegExp }>([
  {
    name: "reports WARN for an offline node",
    change: { nodes: [node("n1"), node("n2", false)] },
    code: 1,
    out: /^CLUSTER WARN: offline node: n2 \| nodes_online=1;;;0;2 [^|\n]*\n$/,
  },
  {
    name: "escapes line breaks and | in problem text",
    change: { problems: [{ ...problem, severity: "critical", text: "disk|a=1\nfull\u001B[2J" }] },
    code: 2,
    out: /^CLUSTER CRIT: disk\/a=1 full\\u001b\[2J \| [^|\n]*problems=1[^|\n]*\n$/,
  },
  {
    name: "stays OK for a resource that is pinned to one node",
    change: { problems: [{ ...problem, kind: "no-failover", severity: "warning", text: "db" }] },
    code: 0,
    out: /^CLUSTER OK.* problems=0/,
  },
  {
    name: "reports CRIT without quorum",
    change: { haveQuorum: false, dc: null },
    code: 2,
    out: /^CLUSTER CRIT: n1 has no quorum: it starts nothing, No DC \| /,
  },
])("$name", async ({ change, code, out }) => {
  const status = async () => {
    const conditions = (change.problems ?? []).map(fromOlderProblem);
    return withConditions({ ...WELL, ...change, conditions });
  };
  expect(await check({ status })).toEqual({ code, out: expect.stringMatching(out) });
});

test.each<Given & { name: string; code: number; out: string }>([
  {
    name: "reports CRIT if the connection fails",
    status: () => Promise.reject(new QuorateError("QUORATE_DISCONNECTED", "nobody\nlistens")),
    code: 2,
    out: "CLUSTER CRIT: Connection to cluster failed: nobody listens\n",
  },
  {
    name: "reports CRIT on a timeout",
    args: ["-t", "0.05"],
    status: () => new Promise(() => {}),
    code: 2,
    out: "CLUSTER CRIT: Connection to cluster failed: no answer within 0.05 s\n",
  },
  {
    name: "reports UNKNOWN without permission",
    status: () => Promise.reject(new QuorateError("QUORATE_FORBIDDEN", "nagios has no role")),
    code: 3,
    out: "CLUSTER UNKNOWN: nagios has no role. See quorate check --help\n",
  },
  {
    name: "reports UNKNOWN for an unknown option",
    args: ["--warning", "3"],
    code: 3,
    out: "CLUSTER UNKNOWN: unknown arguments: --warning 3. See quorate check --help\n",
  },
  {
    name: "reports UNKNOWN for an invalid timeout",
    args: ["-t", "soon"],
    code: 3,
    out: "CLUSTER UNKNOWN: --timeout: expected seconds up to 3600. See quorate check --help\n",
  },
])("$name", async ({ code, out, ...given }) => {
  expect(await check(given)).toEqual({ code, out });
});

test("--help", async () => {
  const { code, out } = await check({ args: ["--help"] });
  expect([code, out]).toEqual([0, expect.stringContaining("Exit codes: 0 OK, 1 WARN, 2 CRIT")]);
});
