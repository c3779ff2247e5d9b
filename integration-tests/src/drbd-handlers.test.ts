/**
 * Runs the handlers that DRBD's kernel module calls when a replication link is lost. DRBD blocks
 * all writes until a handler exits. The test uses Debian's unmodified handlers, with the
 * environment that the kernel would pass and a fake `drbdsetup` that reports the disk states. The
 * exit codes must be the same as with Pacemaker's tools.
 */
import { copyFileSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type RunResult, runProcess } from "@quorate/runtime";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { findDrbdFiles } from "./testbed/drbd-programs.ts";
import { installation } from "@quorate/fixtures/installation";
import {
  STEP_TIMEOUT_MS,
  type TestCluster,
  measured,
  startTestCluster,
  testAgents,
} from "./testbed/test-cluster.ts";

const AGENT = `#!/bin/sh
state=$HA_RSCTMP/$OCF_RESOURCE_INSTANCE
case $1 in
  start | demote) echo unpromoted > $state; crm_master -v 10;;
  promote) echo promoted > $state;;
  stop) rm -f $state; crm_master -D;;
  monitor) [ -e $state ] || exit 7; grep -q unpromoted $state && exit 0; exit 8;;
esac
exit 0
`;
const DISK = `<clone id="ms_r0">
  <meta_attributes id="ms_r0-m">
    <nvpair id="ms_r0-m1" name="promotable" value="true"/>
    <nvpair id="ms_r0-m2" name="notify" value="true"/>
  </meta_attributes>
  <primitive id="p_r0" class="ocf" provider="linbit" type="drbd">
    <instance_attributes id="p_r0-i">
      <nvpair id="p_r0-i1" name="drbd_resource" value="r0"/>
    </instance_attributes>
    <operations>
      <op id="p_r0-o1" name="monitor" interval="29s" role="Promoted"/>
      <op id="p_r0-o2" name="monitor" interval="31s" role="Unpromoted"/>
    </operations>
  </primitive>
</clone>`;
/**
 * A fake `drbdsetup`. It reports the local disk as up to date, and the peer's disk as up to date
 * once the file `synced` exists.
 */
const DRBDSETUP = `#!/bin/sh
peer=DUnknown
[ ! -e "\${0%/*}/synced" ] || peer=UpToDate
echo "exists resource name:r0 role:Primary suspended:user
exists connection name:r0 peer-node-id:1 conn-name:node2 connection:Connecting role:Unknown
exists device name:r0 volume:0 minor:1 disk:UpToDate client:no quorum:yes
exists peer-device name:r0 peer-node-id:1 conn-name:node2 volume:0 replication:Off \\
peer-disk:$peer peer-client:no resync-suspended:no
exists -"
`;
const UNAME = `#!/bin/sh\n[ "$*" = -n ] && exec echo node1\nexec /usr/bin/uname "$@"\n`;
const CAT = `#!/bin/sh\n[ "$*" = /proc/drbd ] && exec echo " 1: cs:Connecting ds:UpToDate/DUnknown"
exec /usr/bin/cat "$@"\n`;

const drbd = await findDrbdFiles();

describe.runIf(drbd !== null)("DRBD's handlers", { timeout: 3 * STEP_TIMEOUT_MS }, () => {
  let cluster: TestCluster;
  let programs: string;
  let tools: string;

  beforeAll(async () => {
    cluster = await startTestCluster({ nodes: 3, groups: 1 });
    const provider = join(testAgents(cluster.layout.dir), "linbit");
    [programs, tools] = [join(cluster.layout.dir, "drbd"), join(cluster.layout.dir, "sbin")];
    for (const folder of [provider, programs, tools]) mkdirSync(folder, { recursive: true });
    writeFileSync(join(provider, "drbd"), AGENT, { mode: 0o755 });
    const fakes = { drbdsetup: DRBDSETUP, uname: UNAME, cat: CAT };
    for (const [name, text] of Object.entries(fakes)) {
      writeFileSync(join(programs, name), text, { mode: 0o755 });
    }
    const { handlers, agent } = drbd!;
    copyFileSync(join(agent, "drbd.shellfuncs.sh"), join(programs, "drbd.shellfuncs.sh"));
    for (const name of ["crm-fence-peer.9.sh", "crm-unfence-peer.9.sh"]) {
      copyFileSync(join(handlers, "crm-fence-peer.9.sh"), join(programs, name));
    }
    copyFileSync(
      join(handlers, "stonith_admin-fence-peer.sh"),
      join(programs, "stonith_admin-fence-peer.sh"),
    );
    const install = join(installation.root, "deploy/crm-tools/install.sh");
    const args = { command: install, args: [tools], env: { PATH: "/usr/bin:/bin" } };
    expect((await runProcess({ ...args, timeoutMs: STEP_TIMEOUT_MS }).result).code).toBe(0);
    const create = ["cib", "create", "--section", "resources", "--xml-text", DISK];
    expect(await cluster.cli("node1", ...create)).toMatchObject({ code: 0 });
    await cluster.until("the disks to run", async () => {
      const { resources } = await cluster.status();
      const instances = resources.find(({ id }) => id === "ms_r0")?.children ?? [];
      return instances.some(({ role }) => role === "Promoted");
    });
  }, 5 * STEP_TIMEOUT_MS);
  afterAll(() => cluster?.close());

  /** Runs a handler and prints how long it took. */
  async function handle(name: string, upToDate = "0x1"): Promise<RunResult> {
    const env = {
      HOME: "/",
      TERM: "linux",
      PATH: `${programs}:${tools}:/sbin:/usr/sbin:/bin:/usr/bin`,
      DRBD_RESOURCE: "r0",
      DRBD_MINOR: "1",
      DRBD_PEERS: "node2",
      DRBD_MY_NODE_ID: "0",
      DRBD_NODE_ID_0: "node1",
      DRBD_NODE_ID_1: "node2",
      DRBD_PEER_NODE_ID: "1",
      UP_TO_DATE_NODES: upToDate,
      // DRBD does not set this variable, but the test must, because the test machines share one
      // file system.
      QUORATE_SOCKET: `unix:${join(cluster.machine("node1").place.dir, "run", "policy-engine.sock")}`,
    };
    const args = name.startsWith("crm-") ? ["--lock-file=NONE"] : [];
    const sinceMs = performance.now();
    const run = { command: join(programs, name), args, env, timeoutMs: 2 * STEP_TIMEOUT_MS };
    const result = await runProcess(run).result;
    measured(`${name}: exit ${result.code}`, performance.now() - sinceMs);
    return result;
  }

  const constraints = async (): Promise<string> =>
    (await cluster.client("node1").cibQuery("constraints")).xml;

  test("a live peer cannot be promoted until it is in sync again", async () => {
    const { code, stderr } = await handle("crm-fence-peer.9.sh");
    expect(code, stderr).toBe(4);
    expect(await constraints()).toContain('id="drbd-fence-by-handler-r0-ms_r0"');
    writeFileSync(join(programs, "synced"), "");
    expect((await handle("crm-unfence-peer.9.sh", "0x3")).code).toBe(0);
    expect(await constraints()).not.toContain("drbd-fence-by-handler");
    rmSync(join(programs, "synced"));
  });

  test("a peer that the cluster has just fenced is not fenced again", async () => {
    const mark = cluster.events.mark();
    await cluster.crash("node2");
    expect((await handle("stonith_admin-fence-peer.sh")).code).toBe(7);
    expect((await handle("stonith_admin-fence-peer.sh")).code).toBe(7);
    expect((await handle("crm-fence-peer.9.sh")).code).toBe(7);
    expect(cluster.events.find({ type: "fencing.started", after: mark })).toHaveLength(1);
  });
});
