/** Tests which requests `quorate recover` sends to the policy-engine. */
import type { QuorateClient, RecoveryPlan } from "@quorate/client";
import type { ClusterStatus } from "@quorate/wire";
import { beforeEach, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCli } from "../../run-cli.ts";

const PLAN: RecoveryPlan = {
  cluster: "pvfs",
  node: "node3",
  refused: null,
  cutOff: ["node1", "node2"],
  newestMs: 1_000,
};

let plan: RecoveryPlan;
let typed: string | null;
let asked: string[];
let isFencing: boolean;
let out: string;
let errors: string;
beforeEach(() => {
  [plan, typed, asked, isFencing, out, errors] = [PLAN, null, [], true, "", ""];
});

const client: Partial<QuorateClient> = {
  planRecovery: async () => plan,
  recover: async ({ cluster, by }) => void asked.push(`${cluster} by ${by}`),
  status: async () => {
    const dc = asked.length > 0 ? "node3" : null;
    return { dc, options: { stonithEnabled: isFencing } } as unknown as ClusterStatus;
  },
  close: () => {},
};

async function run(...args: string[]): Promise<number> {
  const environment = fakeCliEnvironment({
    user: "root@node3",
    write: (text: string) => void (out += text),
    writeError: (text: string) => void (errors += text),
    askLine: async () => typed,
    connect: async () => client as QuorateClient,
  });
  return runCli(args, environment, "1.2.3");
}

test("only prints the plan without --force-new-cluster", async () => {
  expect(await run("recover")).toBe(0);
  expect(out).toContain("Excluded nodes: node1, node2.");
  expect(out).toMatch(/Stored on node3: changes up to \w+ \w+ {1,2}\d+ [\d:]+ (1970|1969)/);
  expect(out).toContain("Nothing was changed.");
  expect(out).not.toContain("FENCING IS DISABLED");
  isFencing = false;
  await run("recover");
  expect([out.includes("FENCING IS DISABLED"), asked]).toEqual([true, []]);
});

test("passes the cluster name from the prompt or --cluster to the node", async () => {
  typed = " pvfs ";
  expect(await run("recover", "--force-new-cluster")).toBe(0);
  expect(out).toContain("node3 leads the new cluster pvfs. For each of node1, node2:");
  expect(await run("recover", "--force-new-cluster", "--cluster", "other")).toBe(0);
  expect(asked).toEqual(["pvfs by root@node3", "other by root@node3"]);
});

test("does not recover if no cluster name is given", async () => {
  expect(await run("recover", "--force-new-cluster")).toBe(64);
  expect(errors).toContain("confirm with --cluster NAME");
  expect(asked).toEqual([]);
});

test("prints the plan, then the reason why recovery is refused", async () => {
  plan = { ...PLAN, refused: "node2 is reachable" };
  expect(await run("recover", "--force-new-cluster", "--cluster", "pvfs")).toBe(107);
  expect([out.includes("Stored on node3"), errors.includes("node2 is reachable")]).toEqual([
    true,
    true,
  ]);
  expect(await run("recover")).toBe(0);
  expect(out).toContain("Recovery is not possible now: node2 is reachable");
  expect(asked).toEqual([]);
});

test("refuses to run over the network", async () => {
  expect(await run("--connect", "10.0.0.3:4160", "recover", "--force-new-cluster")).toBe(64);
  expect(errors).toContain("run this on the node itself");
});
