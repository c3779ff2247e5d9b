/** Tests the first and the last step of `join`. System tests cover the rest. */
import type { Cli } from "@quorate/cli";
import { FEATURE_LEVEL, DEFAULT_PORTS, networkText } from "@quorate/core";
import { expect, test } from "vitest";
import { type Joining, becomeMember, joinCluster } from "./join-cluster.ts";

const NOW_MS = Date.UTC(2027, 0, 1);
const NETWORK = networkText({
  nodes: [{ name: "node1", address: "10.0.0.1", witness: false }],
  links: [],
  ports: DEFAULT_PORTS,
});

function join(wallMs: number, network = NETWORK): Promise<unknown> {
  const described = { cluster: "web", network, wallMs, featureLevel: FEATURE_LEVEL, needs: "{}" };
  const calls = { describeCluster: () => Promise.resolve(described) };
  const environment = { wallMs: () => NOW_MS, writeError: () => undefined };
  const joining = { calls, host: "10.0.0.1", options: { token: "t" }, version: "" };
  return joinCluster({ environment } as unknown as Cli, joining as unknown as Joining);
}

test.each([
  {
    ms: 3_600_000,
    want: /is 3600 s behind the clock of 10\.0\.0\.1: synchronize the clocks first/,
  },
  { ms: -61_000, want: /is 61 s ahead of the clock of 10\.0\.0\.1/ },
])("refuses to join with a clock offset of $ms ms", async ({ ms, want }) => {
  await expect(join(NOW_MS + ms)).rejects.toThrow(want);
});

test("rejects a network document with unknown fields", async () => {
  await expect(join(NOW_MS, '{"nodes":[],"rings":[]}')).rejects.toThrow(
    /cannot parse the cluster's network configuration: rings/,
  );
});

test("reports success only once the new node has quorum", async () => {
  const answers = [false, true].map((haveQuorum) => ({
    node: "b",
    haveQuorum,
    nodes: [
      { name: "a", online: haveQuorum },
      { name: "b", online: true },
    ],
  }));
  const cli = { client: async () => ({ status: async () => answers.shift() }) };
  expect(await becomeMember(cli, async () => {})).toMatchObject({ online: ["a", "b"] });
});
