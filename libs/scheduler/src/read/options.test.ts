import { makeElement } from "@quorate/cib";
import { expect, test } from "vitest";
import { IdIndex } from "./attribute-sets.ts";
import { readOptionValues, typedOptions } from "./options.ts";
import type { Options } from "./options.ts";

function read(options: Readonly<Record<string, string>>): Options {
  const pairs = Object.entries(options).map(([name, value]) =>
    makeElement("nvpair", { id: name, name, value }),
  );
  const config = makeElement("crm_config", {}, [
    makeElement("cluster_property_set", { id: "o" }, pairs),
  ]);
  const context = {
    nowMs: 0,
    recheckAt: () => {},
    attribute: null,
    resource: null,
    operation: null,
    parameter: null,
    meta: null,
    submatches: [],
  };
  return typedOptions(readOptionValues(config, new IdIndex(config), context), true);
}

// The health scores come from crm_simulate 2.1.5. The other values are Pacemaker's defaults.
test.each([
  { value: "abc", want: -1_000_000 },
  { value: "red", want: -1_000_000 },
  { value: "-5", want: -5 },
  { value: "INFINITY", want: 1_000_000 },
])("node-health-red=$value counts as $want", ({ value, want }) => {
  expect(read({ "node-health-strategy": "custom", "node-health-red": value }).health.red).toBe(
    want,
  );
});

test.each([
  { value: "soon", want: 60_000 },
  { value: "", want: 60_000 },
  { value: "2min", want: 120_000 },
])("stonith-timeout=$value is $want ms", ({ value, want }) => {
  expect(read({ "stonith-timeout": value }).fencingTimeoutMs).toBe(want);
});

test.each([
  { options: { "no-quorum-policy": "Freeze" }, want: { noQuorumPolicy: "freeze" } },
  { options: { "no-quorum-policy": "STOP" }, want: { noQuorumPolicy: "stop" } },
  { options: { "no-quorum-policy": "frozen" }, want: { noQuorumPolicy: "stop" } },
  { options: { "maintenance-mode": "True" }, want: { maintenanceMode: true } },
  { options: { "symmetric-cluster": "perhaps" }, want: { symmetricCluster: true } },
  { options: { "stonith-timeout": " 10 s" }, want: { fencingTimeoutMs: 10_000 } },
])("$options: $want", ({ options, want }) => expect(read(options)).toMatchObject(want));

test("accepts Pacemaker 3 option names, which override the older names", () => {
  const options = read({
    "stop-removed-resources": "no",
    "stop-orphan-resources": "yes",
    "stop-removed-actions": "off",
    "fencing-action": "off",
  });
  expect([options.stopOrphanResources, options.stopOrphanActions, options.fencingAction]).toEqual([
    false,
    false,
    "off",
  ]);
});

test("cancel-removed-actions overrides stop-orphan-actions", () => {
  const options = read({ "cancel-removed-actions": "false", "stop-orphan-actions": "true" });
  expect(options.stopOrphanActions).toBe(false);
});
