/**
 * Runs real OrangeFS in the cluster of docs/recipes/pvfs2.md. Three clients write during each
 * fault, and a new client then reads every acknowledged file. All cases share one cluster, which is
 * repaired before each. PVFS2_PREFIX names an installation for Berkeley DB, with pvfs2fuse.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { loadavg } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { ip } from "../../testbed/bridge.ts";
import { type Cleanups, runCleanups } from "../../testbed/cleanups.ts";
import { mustRun } from "../../testbed/run-setup-command.ts";
import { plugIntoSecond } from "../machines/network.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { effectsSince, untilRun } from "../rolling/observe-run.ts";
import { type ClientOptions, acknowledged, readBack, startWriter } from "./clients.ts";
import { type GuideSite, startGuideSite } from "./guide-site.ts";
import { LABEL, fillUp } from "./luns.ts";

const PREFIX = process.env["PVFS2_PREFIX"] ?? "";
const NODES = ["node1", "node2", "node3", "node4", "node5"];
const HOMES = NODES.slice(0, 4);
const CONF = "/etc/pvfs2/pvfs2-fs.conf";
const APPLY = "pvfs2 apply cluster.yaml";
const CASE_MS = 25 * 60_000;
const SLOWLY = { timeout: 180_000, interval: 1_000 };

const cleanups: Cleanups = [];
/** The files that were intact after their own case. */
const intact: string[] = [];
const intactOfScratch: string[] = [];
let site: GuideSite;
let clients: ClientOptions;
let scratch: ClientOptions;
let trials = 0;
let offMark = 0;

// Skipped without root, or unless PVFS2_PREFIX names an installation of OrangeFS
describe.runIf(HAS_MACHINES && PREFIX !== "")("real OrangeFS", { timeout: CASE_MS }, () => {
  beforeAll(setUp, CASE_MS);
  afterAll(() => runCleanups(cleanups));
  beforeEach(async ({ onTestFailed }) => {
    onTestFailed(({ task }) => console.log(task.result?.errors?.[0]?.stack));
    await repair();
    offMark = site.switchedOff.length;
  }, CASE_MS);

  test("a new storage space survives a power cut", async () => {
    await cutPower(1);
    await site.follow("A failover");
    await whileWriting("no fault", () => healthy());
    expect(await holder(1), "no server fails back").toBe("node5");
  });

  test.each([0, 2, 3])("the node of server%i loses its power", async (server) => {
    await whileWriting("power cut", () => cutPower(server));
    expect(new Set(switchedOff()).size).toBe(1);
  });

  test.each([0, 1, 2])("server%i is killed", async (server) => {
    const pid = `$(cat /run/quorate/agents/pvfs2-server${server}_daemon.pid)`;
    const node = await holder(server);
    await whileWriting("kill", () => untilRestart(server, () => on(node, `kill -KILL ${pid}`)));
    expect(switchedOff()).toEqual([]);
  });

  test("servers that share a node are reported, and go home", async () => {
    const constraints = await quorate("constraint list");
    await whileWriting("standby and rebalance", async () => {
      for (const verb of ["standby", "online"]) {
        for (const node of ["node4", "node5"]) await quorate(`node ${verb} ${node}`);
        await idle();
      }
      await expect.poll(conditions, SLOWLY).toContain("shared-node");
      await quorate("resource rebalance");
    });
    expect(await holders()).toEqual(HOMES);
    expect(await quorate("constraint list")).toBe(constraints);
    await expect.poll(conditions, SLOWLY).not.toContain("shared-node");
  });

  test("low space raises a condition, and moves nothing", async () => {
    const [node, mark] = [await holder(2), site.cluster.events.mark()];
    await whileWriting("low space", async () => {
      await on(node, "fallocate -l $(($(stat -f -c '%a * %S' /san/3))) /san/3/ballast");
      try {
        await expect.poll(conditions, SLOWLY).toContain("storage");
      } finally {
        await on(node, "rm /san/3/ballast");
      }
      await expect.poll(conditions, SLOWLY).not.toContain("storage");
    });
    expect(effectsSince(site.cluster, mark).starts).toEqual({});
  });

  test("a LUN that fills up at 20 MB/s stops its server, which stays on its node", async () => {
    const [node, mark] = [await holder(2), site.cluster.events.mark()];
    await whileWriting("full LUN", async () => {
      try {
        await on(node, fillUp("/san/3"));
        await expect.poll(() => quorate("status -1"), SLOWLY).toContain("hardly any space");
        await idle();
        await quorate("resource cleanup server2").catch(() => undefined);
        await expect.poll(() => failedStarts("server2_daemon"), SLOWLY).not.toEqual([]);
        await idle();
        expect(await failedStarts("server2_daemon")).toHaveLength(1);
        expect(effectsSince(site.cluster, mark).starts).toEqual({});
      } finally {
        await on(node, "rm /san/3/ballast");
      }
      await untilRestart(2, () => quorate("resource cleanup server2"));
      await cutPower(2);
      await untilBooted();
      expect(await quorate("health || true")).toContain("its disk was nearly full");
      expect(await quorate("check || true")).toContain("CRIT");
      await quorate("pvfs2 acknowledge server2_daemon");
    });
    expect(new Set(switchedOff())).toEqual(new Set([node]));
  });

  test("an empty LUN with the right label is refused, and stays empty", async () => {
    const link = (lun: number) =>
      onAll(`ln -sf /dev/mapper/lun${lun} /dev/disk/by-label/${LABEL}2`);
    await on("node1", `mkfs.ext4 -qF -L ${LABEL}2 /dev/mapper/lun5`);
    await whileWriting("empty LUN", async () => {
      try {
        await whileStopped(1, () => link(5));
        await untilFailedEverywhere("server1_fs");
        expect(await quorate("status -1")).toContain("resource accept-disk server1_fs");
      } finally {
        await whileStopped(1, () => link(2));
      }
      await repair();
    });
    expect(await on("node1", "mount /dev/mapper/lun5 /mnt; ls -A /mnt; umount /mnt")).toBe(
      "lost+found\n",
    );
    expect(switchedOff()).toEqual([]);
  });

  describe("slips", () => {
    afterEach(() => expect(switchedOff()).toEqual([]));

    test("a mistyped mount point creates no storage, even after replace-storage", async () => {
      await whileWriting("mistyped mount point", async () => {
        try {
          const said = await change("resource update server1_fs directory=/san/22");
          expect(said).toContain("holds /san/2/data");
          await untilFailedEverywhere("server1_daemon");
          expect(await quorate("status -1")).not.toContain("accept-disk");
          await quorate("pvfs2 replace-storage server1_daemon");
          await quorate("resource cleanup server1_daemon");
          await untilFailedEverywhere("server1_daemon");
          expect(await quorate("status -1")).toContain("no storage space is created");
          expect((await onAll("ls -A /san/2 2>/dev/null || true")).join("")).toBe("");
        } finally {
          await change("resource update server1_fs directory=/san/2");
        }
        await repair();
      });
    });

    test("a server that was started by hand is stopped when it moves", async () => {
      const node = await holder(2);
      await whileWriting("started by hand", async () => {
        await quorate("resource set-meta server2 maintenance true");
        try {
          await idle();
          await on(node, `kill ${await pidOf(2, node)}`);
          await expect.poll(() => pidOf(2, node), SLOWLY).toBe("");
          await on(node, `cd /etc/pvfs2 && pvfs2-server pvfs2-fs.conf --alias ${aliasOf(2)}`);
          await expect
            .poll(() => on(node, `${checkOf(2)} && echo up || true`), SLOWLY)
            .toBe("up\n");
        } finally {
          await quorate("resource set-meta server2 maintenance false");
        }
        const pid = await pidOf(2, node);
        await idle();
        expect(await pidOf(2, node), "the probe adopts it").toBe(pid);
        await moveAway(2);
        expect(await pidOf(2, node)).toBe("");
      });
    });

    test("a server behind a wrapper is stopped when it moves", async () => {
      const wrapper = "/usr/local/bin/start-store";
      await onAll(
        `printf '#!/bin/sh\\nexec pvfs2-server "$@"\\n' >${wrapper}; chmod +x ${wrapper}`,
      );
      await whileChanged(
        "wrapper",
        [`server2_daemon daemon=${wrapper}`],
        ["server2_daemon daemon="],
        async () => {
          await healthy();
          const node = await holder(2);
          await moveAway(2);
          expect(await pidOf(2, node)).toBe("");
        },
      );
    });

    test.each([
      ["/run/pvfs2.pid", "/run/pvfs2.pid"],
      ["/run/fs-10", "/run/fs-1"],
    ])("a server with the pid file %s outlasts a visitor with %s", async (first, second) => {
      const pidFiles = (...paths: string[]) =>
        paths.map((path, at) => `server${at + 1}_daemon pidfile=${path}`);
      await whileChanged("pid files", pidFiles(first, second), pidFiles("", ""), async (said) => {
        expect(said.includes("both use the pid file")).toBe(first === second);
        await healthy();
        const node = await holder(1);
        const pid = await pidOf(1, node);
        await quorate(`resource move server2 ${node}`);
        await idle();
        expect([await holder(1), await holder(2)]).toEqual([node, node]);
        await moveAway(2);
        expect(await pidOf(1, node)).toBe(pid);
      });
    });

    test("a hung server fails although its ip names the neighbour", async () => {
      const [node, neighbour] = [await holder(1), await holder(2)];
      const [hung, pid] = [await pidOf(1, node), await pidOf(2, neighbour)];
      await whileWriting("ip of the neighbour", async () => {
        try {
          await on(node, `kill -STOP ${hung}`);
          const agent = `OCF_RESOURCE_INSTANCE=server1_daemon HA_RSCTMP=/run/quorate/agents \
            OCF_RESKEY_fsconfig=${CONF} OCF_RESKEY_alias=${aliasOf(1)} OCF_RESKEY_ip=10.77.0.103 \
            /usr/lib/quorate/deploy/ocf/quorate/PVFS2`;
          expect(await on(node, `${agent} monitor 2>&1; echo $?`)).toMatch(
            /does not listen.*\n1\n/,
          );
          const said = await change("resource update server1_daemon ip=10.77.0.103");
          expect(said).toContain("both have the address 10.77.0.103:3334");
          await untilFailedEverywhere("server1_daemon");
        } finally {
          await change("resource update server1_daemon ip=10.77.0.102");
        }
        await repair();
      });
      expect(await pidOf(2, neighbour)).toBe(pid);
    });

    test("a daemon before its disk does not start, and creates nothing", async () => {
      await on(
        "node1",
        String.raw`quorate cib query >good.xml; perl -0pe \
        's|(<primitive[^>]* id="server1_fs".*?</primitive>)(\s*)(<primitive.*?</primitive>)|$3$2$1|s' good.xml >bad.xml`,
      );
      await whileWriting("daemon before its disk", async () => {
        try {
          const warning = "server1_daemon needs server1_fs, but may start before it";
          expect(await change("cib replace bad.xml")).toContain(warning);
          expect(await readiness()).toContain(warning);
          await whileStopped(1, async () => undefined);
          await untilFailedEverywhere("server1_daemon");
          expect(await quorate("status -1")).not.toContain("accept-disk");
          expect((await onAll("ls -A /san/2 2>/dev/null || true")).join("")).toBe("");
        } finally {
          await change("cib replace good.xml");
        }
        await repair();
      });
    });

    test("a group without order is reported", async () => {
      await whileWriting("ordered=false", async () => {
        try {
          const warning = "server1_daemon needs server1_fs, but may start before it";
          expect(await change("resource update server1 meta ordered=false")).toContain(warning);
          expect(await readiness()).toContain(warning);
          await quorate(`resource ban server1 ${await holder(1)}`).catch(() => undefined);
          await idle();
        } finally {
          await quorate("resource set-meta server1 ordered true");
          await quorate("resource clear server1");
        }
        await repair();
      });
    });

    test("a spare with an outdated fs.conf is not counted on", async () => {
      const taken = await holders();
      const spare = NODES.find((node) => !taken.includes(node))!;
      await whileWriting("outdated fs.conf", async () => {
        await on(spare, `cp ${CONF} current.conf; sed -i '/Alias ${aliasOf(3)}/d' ${CONF}`);
        try {
          const said = await readiness();
          expect(said).toContain(`has no Alias ${aliasOf(3)}`);
          expect(said).toContain("has other servers, paths or handles");
          await moveAway(3);
          expect(await holder(3)).not.toBe(spare);
        } finally {
          await on(spare, `cp current.conf ${CONF}`);
        }
        await repair();
      });
    });
  });

  describe("wrong devices", () => {
    afterEach(() => expect(switchedOff()).toEqual([]));
    const device = (server: number, lun: number) =>
      `server${server}_fs device=LABEL=${LABEL}${lun}`;

    test("the neighbour's LUN is not mounted a second time", async () => {
      const node = await holder(2);
      const [pid, mark] = [await pidOf(2, node), site.cluster.events.mark()];
      await whileWriting("neighbour's LUN", async () => {
        try {
          // The cluster does not become idle while a start is held
          await change(`resource update ${device(1, 3)}`);
          await expect.poll(conditions, SLOWLY).toContain("action-held");
          expect(await mountsOf(3)).toEqual([`${node}:/san/3`]);
          expect(effectsSince(site.cluster, mark).starts).not.toHaveProperty("server1_fs");
        } finally {
          await change(`resource update ${device(1, 2)}`);
        }
        await idle();
        await repair();
      });
      expect(await pidOf(2, node)).toBe(pid);
    });

    test("two swapped LUNs are each mounted once, and start no server", async () => {
      await on(
        "node1",
        String.raw`quorate cib query >good.xml
        perl -pe 's/(LABEL=${LABEL})([23])/$1 . (5 - $2)/ge' good.xml >bad.xml`,
      );
      await whileWriting("swapped LUNs", async () => {
        const mark = site.cluster.events.mark();
        let isSwapped = true;
        const watch = async (): Promise<readonly string[][]> => {
          const twice = [];
          // oxlint-disable-next-line no-unmodified-loop-condition -- the case ends it
          while (isSwapped) {
            for (const lun of [2, 3]) {
              // The nodes are not read at one moment, so only a second reading proves it
              const [first, second] = [await mountsOf(lun), await mountsOf(lun)];
              const lasting = first.filter((one) => second.includes(one));
              if (lasting.length > 1) twice.push(lasting);
            }
          }
          return twice;
        };
        const watched = watch();
        try {
          await change("cib replace bad.xml");
          await expect.poll(() => quorate("status -1"), SLOWLY).toContain("the storage belongs to");
          await idle();
          const { starts } = effectsSince(site.cluster, mark);
          expect(Object.keys(starts).filter((id) => id.endsWith("_daemon"))).toEqual([]);
        } finally {
          await change("cib replace good.xml");
          await idle();
          isSwapped = false;
        }
        expect(await watched).toEqual([]);
        await repair();
      });
    });
  });

  test("an address leaves a pulled cable, and returns after a restart of the switch", async () => {
    for (const [at, node] of NODES.entries())
      await plugIntoSecond(node, site.cluster.machine(node).root, `192.0.2.${at + 1}`);
    const setPorts = (nodes: readonly string[], state: string) =>
      Promise.all(nodes.map((node) => ip("link", "set", `san-${node}`, state)));
    const owners = async (): Promise<string[]> => {
      const shown = await onAll("ip addr show to 192.0.2.9");
      return NODES.filter((_, at) => shown[at] !== "");
    };
    await quorate(`resource create front ocf:quorate:IPaddr2 ip=192.0.2.9 cidr_netmask=24 \
      check_link_status=true meta failure-timeout=30s`);
    try {
      await expect.poll(owners, SLOWLY).toHaveLength(1);
      const first = await owners();
      await setPorts(first, "down");
      await expect.poll(owners, SLOWLY).toEqual([expect.not.stringMatching(first[0]!)]);
      await setPorts(NODES, "down");
      await expect.poll(owners, SLOWLY).toEqual([]);
      expect(await failedStarts("front")).toEqual([]);
      await setPorts(NODES, "up");
      await expect.poll(owners, SLOWLY).toHaveLength(1);
    } finally {
      await quorate("resource delete front");
    }
    expect(switchedOff()).toEqual([]);
  });

  test("a rolling reboot", async () => {
    await site.follow("Check that it would fail over", "Patch and reboot");
    await whileWriting("rolling reboot", async () => {
      await quorate("rolling reboot --settle 1s --detach");
      expect(await untilRun(site.cluster)).toMatchObject({ state: "completed", reason: "" });
      await quorate("resource rebalance");
    });
    expect([await holders(), switchedOff()]).toEqual([HOMES, []]);
  });

  test("a drill", async () => {
    await whileWriting("drill", async () => {
      console.log(await quorate("drill --yes --settle 1s --detach"));
      expect(await untilRun(site.cluster)).toMatchObject({ state: "completed", reason: "" });
    });
    expect(switchedOff().toSorted()).toEqual(NODES);
  });

  test("the cluster stops and starts", async () => {
    await whileWriting("cluster stop", async () => {
      await quorate("cluster stop");
      await quorate("cluster start");
    });
    expect(switchedOff()).toEqual([]);
  });

  test("all nodes lose their power", async () => {
    await whileWriting("power cut of all", async () => {
      for (const isOn of [false, true])
        await Promise.all(NODES.map((node) => site.setOutlet(node, isOn)));
    });
  });

  describe("growth", () => {
    const daemonStarts = (mark: number): string[] =>
      Object.keys(effectsSince(site.cluster, mark).starts).filter((id) => id.endsWith("_daemon"));

    const applyOnSecond = async (options = ""): Promise<string> => {
      const description = await on("node1", "cat cluster.yaml");
      return on("node2", `echo '${description}' | quorate pvfs2 apply - ${options} 2>&1 || true`);
    };

    test("a cluster from generate is adopted without a restart, from the right file", async () => {
      await quorate(`file forget ${CONF}`);
      await quorate("pvfs2 generate cluster.yaml --output-dir generated");
      await quorate("cib replace --force generated/cib.xml");
      await idle();
      const mark = site.cluster.events.mark();
      await whileWriting("adoption", async () => {
        await on("node2", `mv ${CONF} right.conf`);
        expect(await applyOnSecond()).toContain("would get a new id");
        await on("node2", `sed 's/ID .*/ID 7/' right.conf >${CONF}`);
        expect(await applyOnSecond()).toContain("has other servers, paths or handles");
        await on("node2", `(cat right.conf; echo '# mine') >${CONF}`);
        expect(await applyOnSecond()).toContain("restart them all");
      });
      expect(await on("node1", `tail -n 1 ${CONF}`)).toBe("# mine\n");
      expect(effectsSince(site.cluster, mark).starts).toEqual({});
      for (const server of HOMES.keys()) await quorate(`resource restart server${server}_daemon`);
    });

    test("a spare and a second file system are added under writers", async () => {
      await quorate("resource update server2_daemon check_timeout=7");
      await idle();
      const mark = site.cluster.events.mark();
      const pids = () => Promise.all(HOMES.map(async (_, at) => pidOf(at, await holder(at))));
      const before = await pids();
      await whileWriting("spare and second file system", async () => {
        await site.addMachine("node6");
        await on(
          "node6",
          `echo '${await on("node1", "grep virtualnode /etc/hosts")}' >>/etc/hosts`,
        );
        await on("node6", /quorate join .*/.exec(await quorate("token create"))![0]);
        NODES.push("node6");
        await on("node1", "sed -i 's/node5]/node5, node6]/; s/node5: 5/&, node6: 6/' cluster.yaml");
        console.log(await quorate(`${APPLY} 2>&1`));
        await site.follow("Adding a file system");
      });
      expect(await pids()).toEqual(before);
      expect(daemonStarts(mark)).toEqual(["scratch_server0_daemon"]);
      expect(await quorate("configure show server2_daemon")).toContain("check_timeout=7");
      expect(await quorate(`${APPLY} 2>&1`)).toMatch(/^No changes needed\n/);
      for (const conf of [CONF, "/etc/pvfs2/pvfs2-fs-scratch.conf"])
        await on("node6", `quorate cib query | quorate pvfs2 check --strict ${conf} --cib -`);
      console.log(await quorate("readiness"));
    });

    test("servers of both file systems fail over, and the new spare can be fenced", async () => {
      const id = "scratch_server0";
      await quorate(`resource move ${id} node6`);
      await idle();
      await quorate(`resource clear ${id}`);
      const cut = async (): Promise<void> => {
        await site.setOutlet("node6", false);
        await expect
          .poll(() => quorate("status -1"), SLOWLY)
          .toMatch(/scratch_server0_daemon.*Started node[1-5]/);
      };
      await whileWriting("power cut of the second file system", cut, { of: scratch });
      const [node] = (await site.cluster.status()).resources.find((one) => one.id === id)!.nodes;
      expect(await on(node!, "ls -d /san/7/* /san/8/* | grep -v lost")).toBe(
        "/san/7/data\n/san/8/meta\n",
      );
      expect(new Set(switchedOff())).toEqual(new Set(["node6"]));
    });

    test("a fifth server needs a formatted disk and one outage, and takes new data", async () => {
      const fifth = `{ node: node5, name: virtualnode5, address: 10.77.0.105/24, device: LABEL=${LABEL}5, mount: /san/5 }`;
      await onAll("echo 10.77.0.105 virtualnode5 >>/etc/hosts");
      await on("node1", `sed -i 's|^spares:.*|  - ${fifth}\\nspares: [node6]|' cluster.yaml`);
      await on("node1", `wipefs -aq /dev/mapper/lun5; cp ${CONF} old.conf`);
      const mark = site.cluster.events.mark();
      expect(await quorate(`${APPLY} 2>&1 || true`)).toMatch(/UNMOUNT[^]*nothing was changed/);
      const failed = await quorate(`${APPLY} --yes 2>&1 || true`);
      console.log(failed);
      expect(failed).toContain("server4_fs did not start");
      await on("node1", `cmp old.conf ${CONF}; mkfs.ext4 -qF -L ${LABEL}5 /dev/mapper/lun5`);
      expect(daemonStarts(mark)).toEqual([]);

      await quorate("resource disable server3");
      await site.setOutlet("node6", false);
      await idle();
      // The command dies somewhere in the outage, and another node finishes it
      await on(
        "node1",
        `quorate ${APPLY} --yes >said 2>&1 &
        timeout 300 sh -c 'until grep -q "Stopping all" said; do sleep 0.1; done'
        sleep 0.7; kill -KILL $!`,
      );
      const finished = await applyOnSecond("--yes");
      console.log(finished);
      expect(finished).toContain("Clients mount");
      await idle();
      expect(
        daemonStarts(mark)
          .filter((id) => id.startsWith("server"))
          .toSorted(),
      ).toEqual([0, 1, 2, 4].map((at) => `server${at}_daemon`));
      await quorate("resource enable server3");
      await repair();
      expect(await on("node6", `cat ${CONF}`)).toContain(`Alias ${aliasOf(4)}`);
      await whileWriting("power cut of a fifth server", () => cutPower(4));
      expect(await on(await holder(4), "find /san/5/data -name '*.bstream' -size +1")).not.toBe("");
    });

    test("a node with the file of before starts no server", async () => {
      const taken = await holder(0);
      const node = NODES.find((one) => one !== taken)!;
      await on(node, `echo '${await on("node1", "cat old.conf")}' >${CONF}`);
      try {
        await quorate(`resource move server0 ${node}`).catch(() => undefined);
        await idle();
        expect(await holder(0)).not.toBe(node);
        expect(await quorate("status -1")).toContain("it has 4 of 5 servers");
        expect(await readiness()).toContain("it has 4 of 5 servers");
        expect(await quorate(`${APPLY} 2>&1`)).toContain(`${node} keeps its local change`);
      } finally {
        await quorate("resource clear server0");
        await quorate(`file restore ${CONF}`);
      }
    });
  });

  test("a server that has moved to a larger LUN never returns to the old one", async () => {
    const [old, larger] = ["/dev/mapper/lun2", "/dev/mapper/lun6"];
    const link = `ln -sf ${larger} /dev/disk/by-label/${LABEL}2
      sed -i '/by-label.${LABEL}2 /s|[^ ]*$|${larger}|' /etc/tmpfiles.d/luns.conf`;
    const first = await holder(1);
    const [second, ...outdated] = NODES.filter((node) => node !== first);
    const moveTo = async (node: string): Promise<void> => {
      await quorate(`resource move server1 ${node}`).catch(() => undefined);
      await idle();
      await quorate("resource clear server1");
    };
    await whileWriting("larger LUN", async () => {
      // Until its first start, the copy is no newer than the original
      for (const node of [second!, ...outdated]) await quorate(`resource ban server1 ${node}`);
      await whileStopped(1, async () => {
        await on(
          first,
          `set -e; dd if=${old} of=${larger} bs=4M conv=sparse,fsync
          e2fsck -fp ${larger}; resize2fs ${larger}`,
        );
        for (const node of [first, second!]) await on(node, link);
      });
      await healthy();
      expect(await mountsOf(6)).toEqual([`${first}:/san/2`]);
      await quorate("resource clear server1");
      for (const node of [second!, ...outdated]) {
        await moveTo(node);
        expect([first, second]).toContain(await holder(1));
        expect([await mountsOf(2), (await mountsOf(6)).length]).toEqual([[], 1]);
      }
      expect(await failedStarts("server1_fs")).toHaveLength(outdated.length);
      await cutPower(1);
      await untilBooted();
      expect([await mountsOf(2), (await mountsOf(6)).length]).toEqual([[], 1]);
      await onAll(link);
      await repair();
      for (const node of outdated) {
        await moveTo(node);
        expect(await mountsOf(6)).toEqual([`${node}:/san/2`]);
      }
    });
    expect(new Set(switchedOff()).size).toBe(1);
  });

  // The last case with writers: OrangeFS can block or damage any file that is written later
  test("a LUN that is dead for all nodes gets at most its holder fenced", async () => {
    const node = await holder(3);
    await whileWriting("dead LUN", async (excuseLaterWrites) => {
      const [mark, beganMs] = [site.cluster.events.mark(), Date.now()];
      // OrangeFS logs a failed sync, and acknowledges the write all the same
      excuseLaterWrites();
      site.luns[3]!.setDead(true);
      await expect.poll(() => failedStarts("server3_fs"), SLOWLY).toHaveLength(NODES.length);
      const [noticed] = site.cluster.events.find({ after: mark, type: "resource.failed" });
      console.log(`after ${noticed!.atMs - beganMs} ms: ${noticed!.message}`);
      expect(await conditions()).toContain("pvfs2-disk");
      await repair();
    });
    console.log(await on(node, "grep -c 'SYNC failed' /var/log/pvfs2-server-* || true"));
    expect([[], [node]]).toContainEqual(switchedOff());
  });

  test("the files of all cases are still intact", async () => {
    console.log(`reading ${intact.length} and ${intactOfScratch.length} files`);
    expect(await readBack(clients, intact)).toEqual([]);
    if (intactOfScratch.length > 0) expect(await readBack(scratch, intactOfScratch)).toEqual([]);
  });

  test("accept-disk lets a server start on a formatted disk", async () => {
    await whileStopped(3, () => on("node1", `mkfs.ext4 -qF -L ${LABEL}4 /dev/mapper/lun4`));
    await untilFailedEverywhere("server3_daemon");
    await untilRestart(3, () => quorate("resource accept-disk server3"));
  });
});

async function setUp(): Promise<void> {
  const programs = {
    "pvfs2-server": join(PREFIX, "sbin/pvfs2-server"),
    "pvfs2-check-server": join(PREFIX, "bin/pvfs2-check-server"),
  };
  site = await startGuideSite(programs, cleanups, { later: 1 });
  clients = { program: join(PREFIX, "bin/pvfs2fuse"), dir: site.cluster.dir };
  scratch = { ...clients, source: "tcp://scratch1:3334/scratch" };
  const hosts = join(site.cluster.dir, "hosts");
  const lines = NODES.map((node, at) => `10.77.0.${101 + at} virtual${node}\n`);
  writeFileSync(
    hosts,
    [readFileSync("/etc/hosts", "utf8"), ...lines, "10.77.0.111 scratch1\n"].join("\n"),
  );
  mustRun("mount", ["--bind", hosts, "/etc/hosts"]); // the run has its own mount namespace
  cleanups.push(() => void mustRun("umount", ["/etc/hosts"]));
  await site.follow("Create the cluster", "Describe the file system", "Start the servers");
  const seconds = process.env["PVFS2_CLIENT_TIMEOUT"];
  if (seconds === undefined) return;
  await on("node1", `sed -i '/ClientJob/s/[0-9]*$/${seconds}/' ${CONF}; quorate file push ${CONF}`);
  for (const server of HOMES.keys()) await quorate(`resource restart server${server}_daemon`);
}

/** Prints what the clients saw. Fails if one does not recover, or an acknowledged file is wrong. */
async function whileWriting(
  title: string,
  fault: (excuseLaterWrites: () => void) => Promise<unknown>,
  { of = clients }: { readonly of?: ClientOptions } = {},
): Promise<void> {
  trials += 1;
  const mark = site.cluster.events.mark();
  const writers = await Promise.all([1, 2, 3].map((at) => startWriter(of, `${trials}-${at}`)));
  const stuck = async () => (await Promise.all(writers.map((one) => one.progress()))).join("");
  let required: readonly string[] | undefined;
  const excuseLaterWrites = (): void => {
    required = writers.flatMap((one) => acknowledged(one.writes));
  };
  try {
    expect(await stuck()).toBe("");
    await fault(excuseLaterWrites);
    await healthy();
    if (required === undefined) expect.soft(await stuck()).toBe("");
  } finally {
    for (const writer of writers) writer.stop();
  }
  const writes = writers.flatMap((writer) => writer.writes);
  const names = acknowledged(writes);
  const damaged = await readBack(of, names);
  (of === scratch ? intactOfScratch : intact).push(
    ...names.filter((name) => !damaged.some((line) => line.startsWith(`${name}:`))),
  );
  const starts = site.cluster.events.find({ after: mark, type: "resource.started" });
  const figures = {
    acknowledged: names.length,
    damaged,
    errors: [...new Set(writes.map(({ outcome }) => outcome))].filter((one) => one !== "ok"),
    failed: writes.length - names.length,
    pauses: writers.map((one) => Math.max(...one.writes.map(({ seconds }) => seconds))),
    restarts: starts.filter(({ resource }) => resource?.endsWith("_daemon")).length,
    load: loadavg()[0],
  };
  console.log(`${title}: ${JSON.stringify(figures)}`);
  expect
    .soft(damaged.filter((line) => (required ?? names).includes(line.split(":")[0]!)))
    .toEqual([]);
}

/**
 * Updates resources under writers, runs `check` with the commands' output, and updates them back.
 */
async function whileChanged(
  title: string,
  slips: readonly string[],
  corrections: readonly string[],
  check: (said: string) => Promise<unknown>,
): Promise<void> {
  await whileWriting(title, async () => {
    try {
      let said = "";
      for (const slip of slips) said += await change(`resource update ${slip}`);
      await idle();
      await check(said);
    } finally {
      for (const correction of corrections) await change(`resource update ${correction}`);
    }
    await idle();
    await repair();
  });
}

/** Returns the warnings too. */
function change(line: string): Promise<string> {
  return quorate(`${line} --force 2>&1`);
}

async function readiness(): Promise<string> {
  return (await quorate("readiness || true")).replaceAll(/\s+/g, " ");
}

async function untilFailedEverywhere(id: string): Promise<void> {
  await expect.poll(() => failedStarts(id), SLOWLY).toHaveLength(NODES.length);
  await idle();
}

async function moveAway(server: number): Promise<void> {
  const node = await holder(server);
  await quorate(`resource clear server${server}`);
  await untilRestart(server, () => quorate(`resource ban server${server} ${node}`));
  await idle();
  await quorate(`resource clear server${server}`);
}

/** Returns `NODE:DIRECTORY` for each mount of a LUN. */
async function mountsOf(lun: number): Promise<string[]> {
  const tables = await onAll(`grep '^${site.luns[lun - 1]!.device} ' /proc/mounts || true`);
  return NODES.flatMap((node, at) =>
    (tables[at]!.match(/(?<=^\S+ )\S+/gm) ?? []).map((directory) => `${node}:${directory}`),
  );
}

/** Finds a server without the agent. Returns "" if it does not run on the node. */
async function pidOf(server: number, node: string): Promise<string> {
  const search = `for p in /proc/[0-9]*; do grep -qsx pvfs2-server $p/comm &&
    grep -qsxz ${aliasOf(server)} $p/cmdline && basename $p; done; true`;
  return (await on(node, search)).trim();
}

/** Undoes what a fault, or a failed case, has left behind. */
async function repair(): Promise<void> {
  for (const lun of site.luns) lun.setDead(false);
  await untilBooted();
  const { nodes, failedOperations, conditions: found } = await site.cluster.status();
  for (const { resource } of found.filter(({ kind }) => kind === "pvfs2-disk"))
    await quorate(`pvfs2 acknowledge ${resource}`);
  const run = await site.cluster.client("node1").getRun();
  if (run?.state === "halted" || run?.state === "running")
    await quorate(`${run.kind === "drill" ? "drill" : "rolling"} abort`);
  for (const { name } of nodes.filter(({ standby }) => standby))
    await quorate(`node online ${name}`);
  if (failedOperations.length > 0) await quorate("resource cleanup");
  await healthy();
}

async function untilBooted(): Promise<void> {
  for (const node of NODES) await site.setOutlet(node, true);
  await Promise.all(NODES.map((node) => site.cluster.machine(node).powerOn()));
  const online = async () => (await site.cluster.status()).nodes.filter((node) => node.online);
  await expect.poll(online, SLOWLY).toHaveLength(NODES.length);
}

async function healthy(): Promise<void> {
  await untilBooted();
  await quorate("wait healthy --timeout 3min");
}

async function cutPower(server: number): Promise<void> {
  const node = await holder(server);
  await untilRestart(server, () => site.setOutlet(node, false));
}

async function untilRestart(server: number, cause: () => Promise<unknown>): Promise<void> {
  const { events } = site.cluster;
  const start = {
    after: events.mark(),
    type: "resource.started",
    resource: `server${server}_daemon`,
  };
  await cause();
  await expect.poll(() => events.find(start), SLOWLY).not.toEqual([]);
}

async function whileStopped(server: number, work: () => Promise<unknown>): Promise<void> {
  await quorate(`resource disable server${server}`);
  await idle();
  await work();
  await quorate(`resource set-meta server${server} target-role Started`);
}

async function holder(server: number): Promise<string> {
  const { resources } = await site.cluster.status();
  return resources.find(({ id }) => id === `server${server}`)!.nodes.join();
}

async function failedStarts(id: string): Promise<readonly unknown[]> {
  const { failedOperations } = await site.cluster.status();
  return failedOperations.filter(({ resource, task }) => resource === id && task === "start");
}

const aliasOf = (server: number) => `virtualnode${server + 1}_tcp3334`;
const checkOf = (server: number) =>
  `timeout 5 pvfs2-check-server -h virtualnode${server + 1} -f pvfs2-fs -n tcp -p 3334`;
const holders = () => Promise.all(HOMES.map((_, server) => holder(server)));
const conditions = async () => (await site.cluster.status()).conditions?.map(({ kind }) => kind);
const switchedOff = () => site.switchedOff.slice(offMark);
const on = (node: string, command: string) => site.cluster.machine(node).must(command);
const onAll = (command: string) => Promise.all(NODES.map((node) => on(node, command)));
const quorate = (line: string) => on("node1", `quorate ${line}`);
const idle = () => quorate("crm crm_resource --wait");
