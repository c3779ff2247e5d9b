import { FEATURE_LEVEL } from "@quorate/core";
import { expect, test } from "vitest";
import { evaluatePreflight } from "./evaluate-preflight.ts";
import { type Fact, readFacts } from "./node-facts.ts";

const PLAIN = { firewall: null, selinux: "disabled", isFips: false, hasPerl: true };
const CLOSED = { zone: "public", ports: ["4222/tcp"], isOpenNow: false, command: "open it" };

/** Returns the rows for a node whose facts arrive as JSON. With null, `system` is absent. */
function rowsOf(change: Partial<Fact<"system">> | null, more: object = {}): readonly string[] {
  const system = change === null ? {} : { family: "rhel", system: { ...PLAIN, ...change } };
  const identity = { node: "a", hostname: "a", version: "", featureLevel: FEATURE_LEVEL, upMs: 1 };
  const facts = readFacts(
    JSON.stringify({ ...identity, space: { path: "/" }, ...system, ...more }),
  );
  const resources = { agents: [], devices: [], volumeGroups: [], drbd: [], addresses: [] };
  const needs = { nodes: [], fenceAgents: [], fenceDevices: [], alertAgents: [], ...resources };
  expect(facts).not.toBeNull();
  return evaluatePreflight({ needs, nodes: [{ node: "a", facts, silence: "", clock: null }] })
    .filter(({ check }) => ["firewall", "security", "programs"].includes(check))
    .map(({ level, text, remedy }) => `${level}: ${text} -> ${remedy}`);
}

test("says nothing about a plain system, or about one that was not inspected", () => {
  expect([...rowsOf({}), ...rowsOf(null)]).toEqual([]);
});

test.each([
  [{ firewall: [] }, /^ok: firewalld admits the cluster's ports on a /],
  [{ firewall: [CLOSED] }, /^error: firewalld blocks 4222\/tcp in the zone public.* -> open it$/],
  [{ firewall: [{ ...CLOSED, isOpenNow: true }] }, /^warning: firewalld will block/],
  [
    { selinux: "enforcing", executorDomain: "cluster_t" },
    /^ok: SELinux is enforcing on a\..*ausearch/,
  ],
  [{ selinux: "permissive" }, /^ok: SELinux is permissive on a /],
  [{ isFips: true }, /^ok: FIPS mode is on for a\..*not FIPS-validated/],
  [{ hasPerl: false }, /^warning: \/usr\/bin\/perl .* -> dnf install perl$/],
])("reports %j", (change, row) => expect(rowsOf(change)).toEqual([expect.stringMatching(row)]));

test("a remedy uses the package manager of the node that it is for", () => {
  const more = { fenceAgents: [{ agent: "fence_x", isThere: false }] };
  expect(rowsOf({}, { ...more, family: "suse" })[0]).toMatch(/-> zypper install fence-agents$/);
  expect(rowsOf(null, more)[0]).toMatch(/-> apt install fence-agents$/);
});

test("warns about a nats-server that does not reload safely", () => {
  expect(rowsOf({}, { natsVersion: "2.10.27" })).toEqual([]);
  expect(rowsOf({}, { natsVersion: "2.9.10" })).toEqual([
    expect.stringMatching(/^warning: nats-server 2\.9\.10 can lose .* -> .*2\.10\.12 or later/),
  ]);
});

test("reports that the daemons of an unconfined executor are unconfined too", () => {
  const rows = rowsOf({ selinux: "enforcing", executorDomain: "unconfined_service_t" });
  expect(rows[0]).toMatch(/does not confine the daemons .* on a, .* -> use systemd: resources/);
});
