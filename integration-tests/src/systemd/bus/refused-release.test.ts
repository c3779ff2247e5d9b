/**
 * This version must not be installed on a running node whose cluster is below the lowest feature
 * level. The cluster begins with the release before the last one.
 */
import { LOWEST_LEVEL } from "@quorate/core";
import { programVersion } from "@quorate/runtime";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type ObservedCluster, observe } from "../machines/observed-cluster.ts";
import { makeSystemdMachines } from "../machines/systemd-machines.ts";
import {
  INSTALL,
  LIMIT_MS,
  NODES,
  POLL,
  canInstall,
  installRelease,
  startRelease,
} from "./old-cluster.ts";
import { LAST_RELEASE, REFUSED_RELEASE } from "./old-package.ts";

const APT = `${INSTALL} ./quorate_*.deb`;
/** The package's payload is the npm package with its dependencies. */
const UNPACK = "dpkg-deb --extract quorate_*.deb /root/new";
const QUORATE_INSTALL = "/root/new/usr/lib/quorate-package/bin/quorate install";
const OVERRIDE = "touch /run/quorate-force-install";
const OLD_SERVICE = "quorate-executor.service runs a release before 0.8.0";
const OLD_LEVEL = `The cluster has feature level ${LOWEST_LEVEL - 1}, and this release needs`;
const PLACES = "/usr/lib/quorate* /usr/share/quorate /usr/lib/systemd/system /etc/systemd/system";
/** An aborted upgrade makes the old package replace its symlink with an equal one. */
const FILES = `find ${PLACES} /etc/quorate -type l -printf '%p %l\\n' \\
  -o -type f -printf '%p %i %C@\\n' | sort | sha256sum
dpkg-query --show --showformat '\${Status} \${Version}\\n' quorate`;
const PROCESSES = "systemctl show --property=Id,MainPID,InvocationID 'quorate*.service' | sort";

let cluster: ObservedCluster;

// Skipped without root or the releases' commits
const canRun = canInstall(REFUSED_RELEASE) && canInstall(LAST_RELEASE);
describe.runIf(canRun)("a running cluster below the lowest level", { timeout: LIMIT_MS }, () => {
  beforeAll(async () => {
    cluster = observe(await makeSystemdMachines({ machines: 3, quorate: "Debian package" }));
    await startRelease(cluster, REFUSED_RELEASE);
    await must("node1", UNPACK);
  }, LIMIT_MS);
  afterAll(() => cluster?.close());

  test.each([APT, QUORATE_INSTALL])("with older services refuses %s", async (command) => {
    await expectRefusal(command, OLD_SERVICE);
  });

  test("halts a rolling reboot at the first node", async () => {
    const hook = "/etc/quorate/hooks/upgrade";
    const script = `printf '#!/bin/sh\\ncd /root && ${APT}\\n' | install -D /dev/stdin ${hook}`;
    for (const node of NODES) await must(node, script);
    const reboot = "quorate rolling reboot --settle 1s --hook upgrade";
    const { code, stdout } = await cluster.machine("node1").run(reboot, LIMIT_MS);
    const [, node = ""] = /the hook upgrade on (\S+) exited with 100/.exec(stdout) ?? [];
    expect([code, node], stdout).toEqual([1, expect.toBeOneOf([...NODES])]);
    expect(await must(node, "cat /var/lib/quorate/hook.log")).toContain(OLD_SERVICE);
    expect(NODES.map((name) => cluster.machine(name).boots())).toEqual([1, 1, 1]);
    await must("node1", "quorate rolling abort");
    await cluster.settled();
  });

  test("refuses while the last release is installed, but its services do not run yet", async () => {
    for (const node of NODES) await installRelease(cluster.machine(node), LAST_RELEASE);
    await expectRefusal(APT, OLD_SERVICE);
    for (const node of NODES) await must(node, "quorate upgrade restart");
    await cluster.settled();
  });

  test.each([APT, QUORATE_INSTALL])("with an unfinished upgrade refuses %s", async (command) => {
    await expectRefusal(command, OLD_LEVEL);
  });

  test("accepts one installation after the override", async () => {
    const before = await must("node1", PROCESSES);
    expect(await must("node1", `${OVERRIDE} && ${APT} 2>&1`)).toContain(OLD_LEVEL);
    expect(await versionOn("node1")).toBe(programVersion());
    await expectRefusal(`${APT} --reinstall`, OLD_LEVEL);
    await must("node1", `${INSTALL} ./old.deb`);
    expect(await must("node1", PROCESSES)).toBe(before);
  });

  test("accepts the installation on a stopped node", async () => {
    await must("node3", `systemctl stop quorate.target && ${APT}`);
    expect(await versionOn("node3")).toBe(programVersion());
  });

  test("accepts it on a running node once the level is raised, and fences none", async () => {
    await must("node3", "systemctl start quorate.target");
    await expect
      .poll(async () => (await cluster.status("node1")).featureLevel, POLL)
      .toBe(LOWEST_LEVEL);
    await cluster.settled();
    await must("node1", QUORATE_INSTALL);
    expect(await versionOn("node1")).toBe(programVersion());
    expect(cluster.fencings()).toEqual([]);
  });
});

/** The command must fail on node1, change no file, and disturb no service or resource. */
async function expectRefusal(command: string, reason: string): Promise<void> {
  const state = `${FILES}; ${PROCESSES}; quorate --version`;
  const [before, after] = [await must("node1", state), cluster.events.mark()];
  const { code, stdout, stderr } = await cluster.machine("node1").run(command, LIMIT_MS);
  for (const text of [reason, "Upgrade to 0.8.0 first", OVERRIDE])
    expect(`${stdout}${stderr}`).toContain(text);
  expect(code).not.toBe(0);
  expect(await must("node1", state)).toBe(before);
  await cluster.settled();
  const types = cluster.events.find({ after }).map(({ type }) => type);
  expect(types.filter((type) => /^(resource|node)\./.test(type))).toEqual([]);
}

async function versionOn(node: string): Promise<string> {
  return (await must(node, "quorate --version")).trim();
}

function must(node: string, command: string): Promise<string> {
  return cluster.machine(node).must(command, LIMIT_MS);
}
