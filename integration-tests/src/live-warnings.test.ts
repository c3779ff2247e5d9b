/** Checks each warning of `cib verify --live` against the real behaviour of a running cluster. */
import { execFile } from "node:child_process";
import { chmodSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  STEP_TIMEOUT_MS,
  type TestCluster,
  startTestCluster,
  testAgents,
} from "./testbed/test-cluster.ts";

/** An agent that sets a promotion score, as database agents do. */
const AGENT = `#!/bin/sh
state=/run/$OCF_RESOURCE_INSTANCE
case $1 in
  start) echo unpromoted > $state; $HA_SBIN_DIR/crm_master -l reboot -v 5;;
  promote) echo promoted > $state;;
  demote) echo unpromoted > $state;;
  stop) rm -f $state;;
  monitor) [ -e $state ] || exit 7; grep -q unpromoted $state || exit 8;;
esac
`;
/** How long to wait before concluding that the cluster will take no action. */
const SILENCE_MS = 3_000;

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startTestCluster({ nodes: 3, groups: 1 });
  const provider = join(testAgents(cluster.layout.dir), "test");
  mkdirSync(provider, { recursive: true });
  writeFileSync(join(provider, "Database"), AGENT, { mode: 0o755 });
});
afterAll(() => cluster?.close());

async function create(section: string, xml: string): Promise<void> {
  const done = await cluster.cli("node1", "cib", "create", "--section", section, "--xml-text", xml);
  expect(done, done.stderr).toMatchObject({ code: 0 });
}

async function remove(section: string, xml: string): Promise<void> {
  const done = await cluster.cli("node1", "cib", "delete", "--section", section, "--xml-text", xml);
  expect(done, done.stderr).toMatchObject({ code: 0 });
}

async function warnings(): Promise<string> {
  const { code, stderr } = await cluster.cli("node1", "cib", "verify", "--live");
  expect(code, stderr).toBe(0);
  return stderr;
}

const option = (name: string, value: string): string =>
  `<cluster_property_set id="tried"><nvpair id="tried-${name}" name="${name}" value="${value}"/></cluster_property_set>`;

async function roleOf(id: string): Promise<readonly string[]> {
  const { resources } = await cluster.status();
  const one = resources.find((resource) => resource.id === id);
  return one === undefined ? [] : [one, ...one.children].map(({ role }) => role);
}

async function stopsWith(id: string, why: RegExp): Promise<void> {
  await cluster.until(
    `${id} to be told as stopped`,
    async () =>
      (await cluster.status()).warnings.some((text) => text.includes(id) && why.test(text)),
    STEP_TIMEOUT_MS,
  );
  expect(await roleOf(id)).toEqual(["Stopped"]);
}

test("a promotable clone is promoted by its agent's score, and there is no warning", async () => {
  const meta = `<meta_attributes id="db-m"><nvpair id="db-p" name="promotable" value="true"/></meta_attributes>`;
  const database = `<primitive id="db" class="ocf" provider="test" type="Database"/>`;
  await create("resources", `<clone id="db-clone">${meta}${database}</clone>`);
  const isPromoted = async (): Promise<boolean> => (await roleOf("db-clone")).includes("Promoted");
  await cluster.until("an instance to be promoted", isPromoted, STEP_TIMEOUT_MS);
  expect(await warnings()).toBe("");
  await remove("resources", `<clone id="db-clone"/>`);
});

test("a program missing on one node is reported until it is installed and the resource is cleaned up", async () => {
  const installed = join(cluster.layout.dir, "installed");
  const agent = `#!/bin/sh
state=/run/$OCF_RESOURCE_INSTANCE
if [ "$OCF_RESKEY_CRM_meta_on_node" = node2 ] && [ ! -e ${installed} ]; then
  echo "ocf-exit-reason:Setup problem: couldn't find command: fuser" >&2; exit 5
fi
case $1 in start) touch $state;; stop) rm -f $state;; monitor) [ -e $state ] || exit 7;; esac
`;
  writeFileSync(join(testAgents(cluster.layout.dir), "test/Mount"), agent, { mode: 0o755 });
  await create("resources", `<primitive id="cellar" class="ocf" provider="test" type="Mount"/>`);
  const reported = "cellar: node2 lacks the program fuser; on Debian: apt install psmisc";
  const isReported = async (): Promise<boolean> => (await warnings()).includes(reported);
  await cluster.until("the warning", isReported, STEP_TIMEOUT_MS);
  writeFileSync(installed, "");
  expect(await isReported()).toBe(true);
  expect(await cluster.cli("node1", "resource", "cleanup", "cellar")).toMatchObject({ code: 0 });
  await cluster.until("no warning", async () => !(await isReported()), STEP_TIMEOUT_MS);
  await remove("resources", `<primitive id="cellar"/>`);
});

test("resources of an unsupported class, and Heartbeat 2 fencing libraries, stay stopped", async () => {
  await create("resources", `<primitive id="job" class="upstart" type="cron"/>`);
  await create("resources", `<primitive id="library" class="stonith" type="apcmastersnmp"/>`);
  const reported = await warnings();
  expect(reported).toContain("resources of class upstart cannot be run");
  expect(reported).toContain("apcmastersnmp is a Heartbeat 2 library, which Quorate cannot load");
  await stopsWith("job", /./);
  await stopsWith("library", /./);
  await remove("resources", `<primitive id="job"/>`);
  await remove("resources", `<primitive id="library"/>`);
});

/**
 * A script that connects to the policy-engine as the Unix user `nobody`, who has no permission to
 * open the main socket.
 */
const AS_NOBODY = `
  import { connectAsOwnUser } from "@quorate/client";
  process.chdir(process.argv[1]);
  process.setgroups([]);
  process.setgid(65534);
  process.setuid(65534);
  const client = await connectAsOwnUser("unix:policy-engine.sock");
  const { xml } = await client.cibQuery("acls");
  const change = { kind: "delete", section: "acls", xml: '<acl_target id="nobody"/>' };
  const refusal = await client.cibApply(change, "root").catch((error) => error.code);
  process.stdout.write(xml + refusal);
  process.exit(0);
`;

// Skipped without root
test.runIf(process.getuid?.() === 0)("access control lists are enforced", async () => {
  await create("acls", `<acl_target id="nobody"><role id="observer"/></acl_target>`);
  await create("crm_config", option("enable-acl", "true"));
  const run = join(cluster.machine("node1").place.dir, "run");
  chmodSync(run, 0o755);
  const args = ["--conditions=@quorate/source", "--input-type=module", "-e", AS_NOBODY, run];
  const { stdout } = await promisify(execFile)(process.execPath, args, {
    cwd: import.meta.dirname,
  });
  expect(stdout).toContain(`<acl_target id="nobody">`);
  expect(stdout).toMatch(/QUORATE_FORBIDDEN$/);
  expect((await cluster.client("node1").cibQuery("acls")).xml).toContain("acl_target");
  await remove("crm_config", option("enable-acl", "true"));
});

/**
 * Cluster options that Quorate ignores. In Pacemaker, these values would delay, limit or abort some
 * step.
 */
const WITHOUT_EFFECT = {
  "cluster-delay": "1ms",
  "cluster-ipc-limit": "1",
  "cluster-recheck-interval": "1s",
  "dc-deadtime": "1h",
  "election-timeout": "1ms",
  "fence-reaction": "panic",
  "join-finalization-timeout": "1ms",
  "join-integration-timeout": "1ms",
  "load-threshold": "1%",
  "node-pending-timeout": "1s",
  "pe-error-series-max": "0",
  "pe-input-series-max": "0",
  "pe-warn-series-max": "0",
  "shutdown-escalation": "1ms",
  "stonith-max-attempts": "1",
  "transition-delay": "1h",
};

test("options of Pacemaker's daemons have no effect: a lost node is fenced and replaced as usual", async () => {
  const pairs = Object.entries(WITHOUT_EFFECT).map(
    ([name, value]) => `<nvpair id="tried-${name}" name="${name}" value="${value}"/>`,
  );
  const set = `<cluster_property_set id="tried-all">${pairs.join("")}</cluster_property_set>`;
  await create("crm_config", set);
  const warned = await warnings();
  for (const name of Object.keys(WITHOUT_EFFECT)) expect(warned).toContain(`${name} has no effect`);
  const node = (await cluster.nodeOf(0))!;
  // Make the first fencing attempt fail. With stonith-max-attempts=1, Pacemaker would not try
  // again.
  cluster.pdu.setFault(cluster.outletOf(node), "refuse");
  const mark = cluster.events.mark();
  const reported = (type: string): boolean =>
    cluster.events.find({ type, node, after: mark }).length > 0;
  await cluster.crash(node);
  await cluster.until("a failed fencing", async () => reported("fencing.failed"), STEP_TIMEOUT_MS);
  cluster.pdu.setFault(cluster.outletOf(node), "none");
  await cluster.until("the fencing", async () => reported("fencing.succeeded"), STEP_TIMEOUT_MS);
  await cluster.settled();
  await cluster.powerOn(node);
  await cluster.settled();
  await remove("crm_config", `<cluster_property_set id="tried-all"/>`);
});

test("have-watchdog fences nobody: without a device a lost node's group starts nowhere", async () => {
  await create("crm_config", option("have-watchdog", "true"));
  expect(await warnings()).toContain("have-watchdog is not needed");
  const { xml } = await cluster.client("node1").cibQuery("resources");
  const devices = [...xml.matchAll(/<clone id="([^"]+)"/g)].map(([, id]) => id!);
  expect(devices).not.toEqual([]);
  for (const id of devices) await remove("resources", `<clone id="${id}"/>`);
  const node = (await cluster.nodeOf(0))!;
  const mark = cluster.events.mark();
  await cluster.crash(node);
  const lost = { type: "node.lost", node, after: mark };
  await cluster.until(
    "its loss",
    async () => cluster.events.find(lost).length > 0,
    STEP_TIMEOUT_MS,
  );
  await sleep(SILENCE_MS);
  expect(cluster.events.find({ type: "fencing.succeeded", after: mark })).toEqual([]);
  expect(cluster.events.find({ type: "resource.started", after: mark })).toEqual([]);
});
