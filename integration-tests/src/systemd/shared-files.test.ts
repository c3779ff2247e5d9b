/** Shared files on three machines with Debian's package. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { startSystemdCluster } from "./machines/cluster.ts";
import type { ObservedCluster } from "./machines/observed-cluster.ts";
import { HAS_MACHINES } from "./machines/systemd-machines.ts";

const LIMIT_MS = 15 * 60_000;
const COMMAND_MS = 240_000;
const SLOWLY = { timeout: COMMAND_MS, interval: 1_000 };
const FILE = "/etc/shop/shop.conf";
const AGENT_FILE = "/usr/lib/ocf/resource.d/heartbeat/shop";
/** Records what its probe and its start find in the file. */
const AGENT = `#!/bin/sh
running=/run/$OCF_RESOURCE_INSTANCE.running
case $1 in
start) echo "start: $(cat ${FILE})" >>/run/seen; touch $running ;;
stop) rm -f $running ;;
monitor) [ -e $running ] || { echo "probe: $(cat ${FILE})" >>/run/seen; exit 7; } ;;
meta-data) echo '<resource-agent name="shop"><version>1.0</version><parameters/><actions/></resource-agent>' ;;
esac`;
/** With a slow directory service, a start that did not wait would come before the file. */
const SLOW_GETENT = `mv /usr/bin/getent /usr/bin/getent.real
printf '#!/bin/sh\\ncase "$*" in *www-data*) sleep 0.9; esac\\nexec getent.real "$@"\\n' >/usr/bin/getent
chmod 755 /usr/bin/getent`;

// Skipped without root
describe.runIf(HAS_MACHINES)("shared files", { timeout: LIMIT_MS }, () => {
  let cluster: ObservedCluster;
  const on = (node: string, command: string): Promise<string> =>
    cluster.machine(node).must(command, COMMAND_MS);
  const attempt = (node: string, command: string) => cluster.machine(node).run(command, COMMAND_MS);
  const health = async (): Promise<string> => (await attempt("node1", "quorate health")).stdout;
  const keptOn = (node: string): Promise<string> =>
    on(node, `cat /var/lib/quorate/kept-files${FILE}/*`);

  beforeAll(async () => {
    cluster = await startSystemdCluster({
      commands: [],
      prepare: async (machine) => {
        await machine.must(`cat >${AGENT_FILE} <<'END'\n${AGENT}\nEND\nchmod 755 ${AGENT_FILE}`);
        await machine.must(`mkdir /etc/shop && echo stock >${FILE}`);
      },
    });
    await on(
      "node1",
      "quorate resource create shop ocf:heartbeat:shop && quorate resource clone shop",
    );
  }, LIMIT_MS);
  afterAll(() => cluster?.close());

  test("a node that was off gets a file before its resources are probed or started", async () => {
    await on("node3", SLOW_GETENT);
    await cluster.machine("node3").shutDown();
    await on("node1", `echo first >${FILE} && chown root:www-data ${FILE} && chmod 640 ${FILE}`);
    expect(await on("node1", `quorate file push ${FILE}`)).toContain(
      `${FILE}: written on node2; node3 gets it when it returns\n`,
    );
    await cluster.machine("node3").powerOn();
    const seen = async () => (await attempt("node3", "uniq /run/seen")).stdout;
    await expect.poll(seen, SLOWLY).toContain("start");
    expect(await seen()).toBe("probe: first\nstart: first\n");
    expect(await on("node3", `stat -c '%U:%G %a' ${FILE}; ls -A /etc/shop`)).toBe(
      "root:www-data 640\nshop.conf\n",
    );
    expect(await keptOn("node3")).toBe("stock\n");
    await on("node3", "mv /usr/bin/getent.real /usr/bin/getent");
  });

  test("a local edit outlasts a push and a reboot, is reported, and holds no start", async () => {
    await on("node2", `echo mine >${FILE}`);
    await expect.poll(health, SLOWLY).toContain("node2 has changed its copy");
    const pushed = await attempt("node1", `echo second >${FILE} && quorate file push ${FILE}`);
    expect(pushed).toMatchObject({ code: 1, stdout: expect.stringContaining("node2 keeps its") });
    await cluster.machine("node2").reboot();
    const seen = async () => (await attempt("node2", "cat /run/seen")).stdout;
    await expect.poll(seen, SLOWLY).toContain("start: mine");
    expect((await attempt("node3", "quorate file diff")).stdout).toContain("-second\n+mine\n");
    expect((await attempt("node3", "quorate readiness")).stdout).toContain("node2 lacks the");
    expect((await attempt("node2", `quorate file push ${FILE}`)).stderr).toContain("--force");
    expect(await on("node2", `cat ${FILE}`)).toBe("mine\n");
  });

  test("a node that was off during a restore obeys it once", async () => {
    await cluster.machine("node2").shutDown();
    expect(await on("node1", `quorate file restore ${FILE}`)).toContain("node2 gets it when");
    await cluster.machine("node2").powerOn();
    await expect.poll(() => on("node2", `cat ${FILE}`), SLOWLY).toBe("second\n");
    expect(await keptOn("node2")).toBe("stock\nmine\n");
    await on("node2", `quorate wait healthy --timeout 3min && echo again >${FILE}`);
    await on("node2", "systemctl restart quorate-policy-engine");
    expect(await on("node2", "quorate file list")).toContain("node2 differs");
    await on("node1", `quorate file push ${FILE} --node node2`);
    expect(await on("node3", `cat ${FILE}`)).toBe("again\n");
  });

  test("a file is written once its account and its directory exist", async () => {
    const install = "useradd --system app && install -d -o app -g app /etc/app";
    await on("node1", `${install} && runuser -u app -- sh -c 'echo app >/etc/app/app.conf'`);
    const { stdout } = await attempt("node1", "quorate file push /etc/app/app.conf");
    expect(stdout).toContain("node2 cannot write it, and will retry: there is no user app");
    await expect.poll(health, SLOWLY).toContain("node2 cannot write the shared file");
    // The account gets another number here
    await on("node2", `useradd --system other && ${install}`);
    const owner = async () => (await attempt("node2", "stat -c %U:%G /etc/app/app.conf")).stdout;
    await expect.poll(owner, SLOWLY).toBe("app:app\n");
    await on("node1", "quorate file forget /etc/app/app.conf");
  });

  test("a file system that hangs holds no start for long, and costs no node", async () => {
    await on("node1", "echo frozen >/mnt/file && quorate resource disable shop-clone");
    await on("node3", "mount /dev/sdb /mnt && fsfreeze --freeze /mnt && rm /run/seen");
    try {
      const { stdout } = await attempt("node1", "quorate file push /mnt/file");
      expect(stdout).toMatch(/node3 (?:cannot write it.*does not answer|has not answered)/);
      await on("node1", "quorate resource enable shop-clone");
      expect(await on("node3", "cat /run/seen")).toContain("start: again");
    } finally {
      await on("node3", "fsfreeze --unfreeze /mnt");
    }
    const content = async () => (await attempt("node3", "ls -A /mnt; cat /mnt/file")).stdout;
    await expect.poll(content, SLOWLY).toMatch(/^file\n(?:.*\n)*frozen\n$/);
    expect(cluster.fencings()).toEqual([]);
  });
});
