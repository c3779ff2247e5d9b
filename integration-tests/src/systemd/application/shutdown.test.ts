/** A node leaves before the daemons that its agents need stop: see quorate-shutdown.service. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeAll, describe, expect, test } from "vitest";
import { STEP_MS, WAIT_MS } from "../docs-page-runner.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { service, writeFiles } from "../unit-resources/unit-cluster.ts";
import { nodeOf, useEngineCluster } from "./engine-cluster.ts";

const WAIT = { timeout: WAIT_MS, interval: 250 };
const STOP = "op stop timeout=30s";
const IDLE = "ExecStart=/bin/sleep infinity";
const PORTS = { docker: 8081, podman: 8082 };
const ASK_BOTH = `curl -fsS localhost:${PORTS.docker} localhost:${PORTS.podman}`;
const HANG = "/etc/systemd/system/docker.service.d/hang.conf";
const FILES = {
  "/srv/page/index.html": "up\n",
  "/etc/containers/storage.conf": `[storage]
driver = "vfs"
runroot = "/run/containers/storage"
graphroot = "/var/lib/containers/storage"
`,
  "/usr/lib/ocf/resource.d/test/units": readFileSync(
    join(import.meta.dirname, "unit-agent.sh"),
    "utf8",
  ),
  "client.service": service(IDLE, `ExecStop=/bin/sh -c 'sleep 3; ${ASK_BOTH} >/root/answers'`),
  "volumes.service": `[Unit]\nBefore=docker.service\n${service(IDLE)}`,
  "libvirtd.service": service(IDLE),
};

function container(engine: keyof typeof PORTS): string {
  // The machines cannot grant Podman's default limits
  const limits = "--pids-limit=-1 --ulimit nofile=1024 --ulimit nproc=1024";
  const options = `--init --network host ${engine === "podman" ? limits : ""}`;
  return `ocf:heartbeat:${engine} params image=localhost/page:1 run_opts="${options}" \\
    run_cmd="/bin/busybox httpd -f -p ${PORTS[engine]} -h /srv/page"`;
}

// Skipped without root
describe.runIf(HAS_MACHINES)("a node that shuts down", { timeout: STEP_MS }, () => {
  const cluster = useEngineCluster("node");
  const node1 = () => cluster().machine("node1");
  const everywhere = (command: string) =>
    Promise.all([...cluster().machines.values()].map((machine) => machine.must(command)));
  let members: readonly string[] = [];

  /** Runs the resources as a group on node1, and expects `leave` to move them without harm. */
  async function expectMove(
    resources: Readonly<Record<string, string>>,
    leave: () => Promise<unknown>,
  ): Promise<void> {
    members = Object.keys(resources);
    const lines = members.map((id) => `primitive ${id} ${resources[id]} ${STOP}`);
    const text = [...lines, `group site ${members.join(" ")}`, "location home site 50: node1", ""];
    const after = cluster().events.mark();
    writeFiles(node1(), { "/root/site.crm": text.join("\n") });
    await node1().must("quorate configure load update /root/site.crm");
    await cluster().settled();
    expect(await nodeOf(cluster(), "site")).toBe("node1");
    await node1().must("quorate constraint delete home");
    await leave();
    expect(cluster().events.find({ type: "resource.failed", after })).toEqual([]);
    await cluster().settled();
    expect(cluster().fencings()).toEqual([]);
    expect(await nodeOf(cluster(), "site")).not.toBe("node1");
    expect(await node1().must("journalctl --quiet")).not.toMatch(/ordering cycle/i);
  }

  beforeAll(async () => {
    for (const machine of cluster().machines.values()) writeFiles(machine, FILES);
    // Podman's agent runs /bin/true in the container
    await everywhere(`set -e; systemctl daemon-reload
      install -D /bin/busybox /srv/image/bin/busybox; ln -s busybox /srv/image/bin/true
      for engine in docker podman; do
        tar -c -C /srv/image bin -C / srv/page | $engine import - localhost/page:1
      done`);
  }, STEP_MS);

  afterEach(async () => {
    const commands = members.toReversed().map((id) => `quorate resource delete ${id}`);
    members = [];
    if (commands.length > 0) await cluster().machine("node3").must(commands.join(" && "));
  }, STEP_MS);

  test("keeps the containers of Docker and Podman until their clients have stopped", async () => {
    const site = { box: container("docker"), pod: container("podman"), client: "systemd:client" };
    await expectMove(site, () => node1().reboot());
    expect(await node1().must("cat /root/answers")).toBe("up\nup\n");
  });

  test("stops a unit that is ordered before the engine", () =>
    expectMove({ volumes: "systemd:volumes" }, () => node1().reboot()));

  test("lets an agent stop the units of the NFS client", () =>
    expectMove({ nfs: "ocf:test:units" }, () => node1().reboot()));

  test("stops libvirt as a resource, also if only Quorate is stopped", () =>
    expectMove({ libvirt: "systemd:libvirtd" }, async () => {
      await node1().must("systemctl stop quorate.target");
      const state = () => node1().must("systemctl show -P ActiveState quorate-shutdown docker");
      await expect.poll(state, WAIT).toMatch(/^inactive\s+active\s+$/);
      await node1().must("systemctl start quorate.target");
    }));

  test("is protected again by a restart of its services, as after an upgrade", async () => {
    const after = cluster().events.mark();
    await node1().must("systemctl stop quorate-shutdown && systemctl restart quorate-node");
    const state = () => node1().must("systemctl show -P ActiveState quorate-shutdown");
    await expect.poll(state, WAIT).toBe("active\n");
    await cluster().settled();
    expect(cluster().events.find({ type: "node.left", after })).toEqual([]);
  });

  test("joins, and is protected, although Docker hangs at boot", async () => {
    writeFiles(node1(), { [HANG]: service("ExecStartPre=/bin/sleep infinity") });
    await node1().reboot();
    await cluster().settled();
    const show = "systemctl show -P SubState docker quorate-leave quorate-shutdown";
    await expect.poll(() => node1().must(show), WAIT).toMatch(/^start-pre\s+exited\s+exited\s+$/);
    await node1().must(`rm ${HANG} && systemctl daemon-reload && systemctl stop docker`);
    // No ordering cycle can include a unit that has only this successor
    expect(await node1().must("systemctl show -P Before quorate-shutdown")).toBe(
      "shutdown.target\n",
    );
  });

  test("stops an engine that is a resource itself", async () => {
    await everywhere("systemctl disable --now docker.socket docker containerd");
    const site = {
      runtime: "systemd:containerd",
      engine: "systemd:docker",
      box: container("docker"),
    };
    await expectMove(site, () => node1().reboot());
  });
});
