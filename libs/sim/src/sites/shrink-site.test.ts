import { LOWEST_LEVEL } from "@quorate/core";
import { expect, test } from "vitest";
import { shrinkSite } from "./shrink-site.ts";
import type { Site } from "./site.ts";

const SITE: Site = {
  kind: "faults",
  nodes: 3,
  featureLevel: LOWEST_LEVEL,
  resources: [
    { id: "disk1", agent: "Disk" },
    { id: "app2", agent: "Service", workMs: 300, meta: { priority: "1" } },
  ],
  constraints: ["<rsc_order id='o' first='disk1' then='app2'/>"],
  script: ["0 standby n3", "10 disable app2", "20 cleanup disk1", "30 cleanup app2"],
};

test("a site shrinks to the parts that cause its violation, and not to another violation", () => {
  const violationOf = ({ script, nodes }: Site): string | null => {
    if (!script.includes("30 cleanup app2")) return null;
    return script.includes("10 disable app2") ? `two copies on n${nodes}` : "no monitor";
  };
  expect(shrinkSite(SITE, violationOf)).toEqual({
    kind: "scripted",
    nodes: 2,
    resources: [{ id: "app2", agent: "Service" }],
    constraints: [],
    script: ["10 disable app2", "30 cleanup app2"],
  });
});

test("a site that passes stays as it is", () => {
  expect(shrinkSite(SITE, () => null)).toBe(SITE);
});
