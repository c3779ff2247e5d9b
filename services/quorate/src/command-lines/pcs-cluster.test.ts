/**
 * Tests the pcs commands that need a running cluster, which the differential test cannot record.
 * The cluster is the state machine and the scheduler, in memory.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findById, parseCib, serializeXml } from "@quorate/cib";
import { afterEach, beforeEach, expect, test } from "vitest";
import { inMemoryCluster } from "../targets/dry-run/in-memory-cluster.ts";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCli } from "../run-cli.ts";

const dummy = (id: string): string =>
  `<primitive id="${id}" class="ocf" provider="pacemaker" type="Dummy"/>`;
const online = (id: string): string =>
  `<node_state id="${id}" uname="${id}" in_ccm="true" crmd="online" join="member"/>`;
const CIB = `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"
have-quorum="1">
<configuration><crm_config/><nodes><node id="n1" uname="n1"/><node id="n2" uname="n2"/></nodes>
<resources>${dummy("disk")}${dummy("db")}</resources><constraints>
<rsc_order id="after" first="disk" then="db"/><rsc_location id="home" rsc="db" node="n1" score="5"/>
</constraints></configuration><status>${online("n1")}${online("n2")}</status></cib>`;

let directory: string;
let cluster: ReturnType<typeof inMemoryCluster>;
let calls: unknown[];
let [out, errors, seen] = ["", "", 0];

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), "quorate-pcs-"));
  const status = async () => ({ pendingFencing: [], resources: [], nodes: [], conditions: [] });
  cluster = inMemoryCluster({ status }, parseCib(CIB).value.cib, Date.now());
  [calls, seen] = [[], 0];
  await done("property set stonith-enabled=false");
  actions();
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

function pcs(line: string, before: readonly string[] = []): Promise<number> {
  [out, errors] = ["", ""];
  const record = (result: object) => async (request: unknown) => (calls.push(request), result);
  const environment = fakeCliEnvironment({
    cwd: directory,
    env: { QUORATE_SOCKET: `unix:${directory}/none.sock` },
    write: (text) => void (out += text),
    writeError: (text) => void (errors += text),
    connect: async () => ({
      ...cluster.client,
      async cibQuery(section) {
        const answer = await cluster.client.cibQuery();
        expect(section).toBe("all");
        return answer;
      },
      fenceNode: record({ outcome: "succeeded", detail: "", action: "off" }),
      confirmFence: record({}),
      cleanup: record({}),
    }),
  });
  return runCli([...before, "pcs", ...line.split(" ")], environment, "1");
}

async function done(...lines: readonly string[]): Promise<void> {
  for (const line of lines) expect(await pcs(line), `${line}: ${errors}`).toBe(0);
}

/** Returns what the cluster has done since the last call. */
function actions(): string[] {
  cluster.simulated.settle();
  const all = cluster.simulated.decisions.flatMap((decision) => decision.actions);
  const fresh = all.slice(seen);
  seen = all.length;
  return fresh.map(({ task, resource }) => `${task} ${resource}`);
}

function xmlOf(id: string): string | null {
  const found = findById(cluster.simulated.replica.cib.root.children[0], id);
  return found === null ? null : serializeXml(found);
}

test("delete stops a resource with the resource that depends on it", async () => {
  await done("resource delete disk");
  // The actions are in CIB order, with deleted resources last
  expect(actions().slice(0, 2)).toEqual(["Stop db", "Stop disk"]);
  await done("status query resource db is-state started");
  expect([xmlOf("disk"), xmlOf("after")]).toEqual([null, null]);
});

test("delete keeps a resource that does not stop, unless it is forced", async () => {
  await done("resource unmanage db");
  expect(await pcs("resource delete db")).toBe(1);
  expect(errors).toContain("db is disabled, but still running");
  expect(xmlOf("db")).not.toBeNull();
  await done("resource delete db --force");
  expect(xmlOf("db")).toBeNull();
});

test("restart restores the target role, and leaves a stopped resource alone", async () => {
  await done("resource restart db");
  expect(actions()).toEqual(["Stop db", "Start db"]);
  expect(xmlOf("db")).not.toContain("target-role");
  await done("resource disable db --wait");
  expect(await pcs("resource restart db")).toBe(1);
  expect(actions()).toEqual(["Stop db"]);
});

test("--simulate and a refused --safe change nothing", async () => {
  await done("resource disable disk --simulate");
  expect(out).toContain("would stop db (n1)");
  await done("resource disable disk --simulate --brief");
  expect(out).toBe("db\n");
  expect(await pcs("resource disable disk --safe")).toBe(1);
  expect(errors).toContain("it would affect db");
  expect(actions()).toEqual([]);
  await done("resource safe-disable db");
  expect(actions()).toEqual(["Stop db"]);
});

test("move leaves no constraint, and refuses if the resource would move back", async () => {
  expect(await pcs("resource move db n2")).toBe(1);
  expect(errors).toContain("db would not stay");
  expect(actions()).toEqual([]);
  await done("resource defaults update resource-stickiness=100", "resource move db n2");
  expect(actions()).toEqual(["Move db"]);
  expect(xmlOf("cli-prefer-db")).toBeNull();
});

test("--wait fails if the resource does not start", async () => {
  await done("resource disable disk db");
  expect(await pcs("resource enable db --wait=60")).toBe(1);
  expect(errors).toContain("db is not running");
});

test("-f keeps every command away from the cluster, wherever it stands", async () => {
  const connect = ["--connect", `unix:${directory}/none.sock`];
  await done("cluster cib draft.xml", "cluster cib other.xml", "resource disable db -f draft.xml");
  expect(await pcs("cluster cib-push draft.xml -f other.xml", connect), errors).toBe(0);
  expect(readFileSync(join(directory, "other.xml"), "utf8")).toContain("Stopped");
  expect(await pcs("stonith fence n1 -f draft.xml")).toBe(1);
  expect([actions(), calls]).toEqual([[], []]);
});

test("cib-push of a difference or a section keeps the other changes", async () => {
  await done(
    "cluster cib old.xml",
    "cluster cib new.xml",
    "-f new.xml resource meta db priority=7",
  );
  await done("node attribute n2 site=south", "cluster cib-push new.xml diff-against=old.xml");
  expect(xmlOf("db")).toContain('value="7"');
  expect(await pcs("cluster cib-push new.xml diff-against=old.xml"), "applied twice").toBe(1);
  await done("cluster cib-push old.xml scope=resources");
  expect(xmlOf("db")).not.toContain('value="7"');
  expect(xmlOf("n2")).toContain("south");
  writeFileSync(join(directory, "part.xml"), "<constraints/>");
  expect(await pcs("cluster cib-push part.xml scope=resources")).toBe(1);
  expect(xmlOf("db")).not.toBeNull();
});

test("a line with a word too many fences and cleans up nothing", async () => {
  await done("stonith confirm n1 --yes --help", "stonith fence n1 -h");
  for (const line of [
    "stonith confirm n1 n2 --yes",
    "stonith fence n1 --of",
    "resource cleanup db x",
  ])
    expect(await pcs(line), line).toBe(1);
  expect(calls).toEqual([]);
  await done("stonith --off fence n1", "resource cleanup node=n2 db");
  expect(calls).toMatchObject([
    { node: "n1", action: "off" },
    { resource: "db", node: "n2" },
  ]);
});
