import type { PreflightFinding } from "@quorate/client";
import { expect, test } from "vitest";
import { renderPreflight } from "./render-preflight.ts";

const lacks = (node: string): PreflightFinding => ({
  check: "programs",
  node,
  level: "error",
  text: "ocf:heartbeat:Filesystem needs the program fuser, which is not there",
  remedy: "apt install psmisc",
});
const taken: PreflightFinding = {
  check: "addresses",
  node: null,
  level: "warning",
  text: "10.0.0.50 (web_ip) is used by a machine that is not known here with the hardware address 52:54",
  remedy: "take the address from that machine",
};
const names: PreflightFinding = {
  check: "names",
  node: null,
  level: "ok",
  text: "host names are those of the cluster, and lead to the right machines",
  remedy: null,
};

test("lists problems first, merges identical ones and fits the terminal width", () => {
  const rows = [lacks("node1"), lacks("node3"), taken, names];
  const text = renderPreflight({ cluster: "web", nodes: ["node1", "node2", "node3"], rows }, 80);
  expect(text).toBe(`Cluster web, 3 nodes: 2 problems

ERROR    programs   node1, node3
         ocf:heartbeat:Filesystem needs the program fuser, which is not there
         -> apt install psmisc

WARNING  addresses  10.0.0.50 (web_ip) is used by a machine that is not known
                    here with the hardware address 52:54
         -> take the address from that machine

ok       names      host names are those of the cluster, and lead to the right
                    machines`);
});

test("escapes control characters in findings", () => {
  const rows = [
    { ...names, level: "warning" as const, node: "node1", text: "it is \u001B[2Jx\ny" },
  ];
  const text = renderPreflight({ cluster: "web", nodes: ["node1"], rows }, 80);
  expect(text).toContain(String.raw`it is \u001b[2Jx\ny`);
});

test("colors only the label at the start of a row", () => {
  const failed = { ...names, level: "error", node: "node1", text: "ERROR and ok" } as const;
  const rows = [failed, { ...names, check: "links", text: "ok" }];
  expect(renderPreflight({ cluster: "web", nodes: ["node1"], rows }, 80, true)).toContain(
    "\u001B[1;31mERROR\u001B[0m    names      node1\n         ERROR and ok\n\n" +
      "\u001B[32mok\u001B[0m       links      ok",
  );
});
