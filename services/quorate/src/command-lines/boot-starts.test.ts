/** Tests the changes that give the cluster a resource which a node starts at boot. */
import { copyFileSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  NODES,
  type SimulatedCluster,
  startSimulatedCluster,
} from "@quorate/fixtures/simulated-cluster";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";

const FILESYSTEM = `#!/bin/sh
[ "$1" != meta-data ] || echo '<resource-agent name="Filesystem"><parameters>
<parameter name="device"/><parameter name="directory"/></parameters><actions/></resource-agent>'`;
const DISK = "ocf:test:Filesystem device=/dev/shared directory=/srv/data";
const WEB = "resource create web ocf:test:nginx ip=192.0.2.50";

let cluster: SimulatedCluster;
beforeAll(async () => {
  cluster = await startSimulatedCluster();
  const agents = join(cluster.agents, "test");
  copyFileSync(join(agents, "Service"), join(agents, "nginx"));
  writeFileSync(join(agents, "Filesystem"), FILESYSTEM, { mode: 0o755 });
});
afterAll(() => cluster.stop());

function write(node: string, file: string, text: string): string {
  const path = join(cluster.etcOf(node), file);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

beforeEach(() => {
  cluster.load("");
  cluster.devices = {};
  cluster.isBusy = false;
  for (const node of NODES) rmSync(cluster.etcOf(node), { recursive: true, force: true });
  write("elm", "systemd/system/multi-user.target.wants/nginx.service", "");
  write("oak", "fstab", "/dev/shared /mnt ext4 defaults 0 2\n");
});

describe.each(["node", "command"])("when the %s plans", (planner) => {
  beforeEach(() => void (cluster.isBusy = planner === "command"));

  test.each([
    [WEB, "on elm, nginx.service is enabled. On elm: systemctl disable --now nginx.service"],
    [
      `resource create data ${DISK}`,
      "on oak, /etc/fstab mounts /dev/shared on /mnt. On oak: remove",
    ],
  ])("`%s` needs --force", async (line, text) => {
    const said = expect.stringContaining(text);
    expect(await cluster.run(line)).toEqual({ code: 65, text: said });
    expect(await cluster.run(`${line} --force`)).toEqual({ code: 0, text: said });
  });

  test("a clone gets a warning", async () => {
    const text = expect.stringContaining("warning: web: a node that boots can start it");
    expect(await cluster.run(`${WEB} clone`)).toEqual({ code: 0, text });
  });

  test("an existing resource can be changed", async () => {
    cluster.load(`primitive data ${DISK}`);
    const text = expect.stringContaining("/etc/fstab mounts");
    expect(await cluster.run("resource update data directory=/srv/new")).toEqual({ code: 0, text });
  });

  test("a node that does not answer refuses nothing", async () => {
    cluster.devices = { elm: null };
    const text = expect.stringContaining("were not checked on elm");
    expect(await cluster.run(WEB)).toEqual({ code: 0, text });
  });
});

test("`apply` needs --force, and `configure` only warns", async () => {
  const { text: present } = await cluster.run("configure show");
  const file = write("ash", "all.crm", `${present}\nprimitive data ${DISK}\n`);
  const text = expect.stringContaining("on oak, /etc/fstab mounts");
  expect(await cluster.run(`apply ${file}`)).toEqual({ code: 107, text });
  expect(await cluster.run(`apply ${file} --force`)).toEqual({ code: 0, text });
  cluster.load("");
  expect(await cluster.run(`configure primitive data ${DISK}`)).toEqual({ code: 0, text });
});
