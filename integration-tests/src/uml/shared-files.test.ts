/** Cuts the power, and so loses the kernel's caches, while a shared file is written repeatedly. */
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { formCluster } from "./machines/form-cluster.ts";
import { HAS_UML, type UmlMachines, makeUmlMachines } from "./machines/uml-machines.ts";

const LIMIT_MS = 30 * 60_000;
const COMMAND_MS = 5 * 60_000;
const SLOWLY = { timeout: COMMAND_MS, interval: 1_000 };
const CUTS = Number(process.env["QUORATE_TEST_CUTS"] ?? 6);
const LINES = 20_000;
/** Shares versions that repeat their number, and records the last one that the node has written. */
const WRITER = `import { renameSync, writeFileSync } from "node:fs";
import { connectClient } from "/usr/lib/quorate/dist/client.js";
const client = connectClient({ address: "unix:/run/quorate/policy-engine.sock" });
const about = { path: "/etc/shop/shop.conf", owner: "root", group: "root", mode: 0o640 };
for (let number = Number(process.argv[2]); ; number++) {
  const [before] = await client.listFiles({ withoutNodes: true });
  const file = { ...about, makesDirectory: true, content: Buffer.from(\`\${number}\\n\`.repeat(${LINES})) };
  await client.shareFile({ file, expected: before?.version ?? 0, by: "test" });
  const [{ nodes }] = await client.listFiles();
  if (nodes[0].state !== "current") continue;
  writeFileSync("/run/written.new", String(number));
  renameSync("/run/written.new", "/run/written");
}
`;
/** systemd copies the directory at boot, before Quorate can repair anything in it. */
const COPY_AT_BOOT = "C /run/at-boot - - - - /etc/shop\n";

let rack: UmlMachines;

// Skipped without root or User-mode Linux
describe.runIf(HAS_UML)("a power cut during writes", { timeout: LIMIT_MS }, () => {
  beforeAll(async () => {
    rack = await makeUmlMachines({ machines: 1 });
    await rack.powerOn();
    await formCluster(rack, { fenceDevice: false, nodeOptions: "--single-process" });
    const node = rack.machine("node1");
    await node.write("/root/writer.mjs", WRITER);
    await node.write("/etc/tmpfiles.d/shop.conf", COPY_AT_BOOT);
    await node.must("sync");
  }, LIMIT_MS);
  afterAll(() => rack?.close());

  test("leaves a whole version, which is no older than the last confirmed one", async () => {
    const node = rack.machine("node1");
    const output = async (command: string) => (await node.run(command, COMMAND_MS)).stdout;
    const written = async (): Promise<number> => Number(await output("cat /run/written"));
    for (let cut = 1; cut <= CUTS; cut++) {
      const first = cut * 1_000;
      // Without its workaround for renames, ext4 depends on the program's own fsync
      await node.must("mount -o remount,noauto_da_alloc /");
      const program = "$(readlink /proc/$(systemctl show -P MainPID quorate-node)/exe)";
      await node.must(`systemd-run ${program} /root/writer.mjs ${first}`);
      await expect.poll(written, SLOWLY).toBeGreaterThan(first + 1);
      const confirmed = await written();
      await sleep(Math.random() * 500);
      await node.powerCut();
      await node.powerOn();

      const found = await node.must(
        "ls /run/at-boot; stat -c %a /run/at-boot/*; uniq -c /run/at-boot/*",
      );
      const [name, mode, count, number, ...more] = found.trim().split(/\s+/);
      expect([name, mode, Number(count), more]).toEqual(["shop.conf", "640", LINES, []]);
      expect(Number(number)).toBeGreaterThanOrEqual(confirmed);
      await expect.poll(() => output("quorate file list"), SLOWLY).toMatch(/all current|differs/);
      expect(await output("quorate file list")).toContain("all current");
      expect(await output("ls -A /etc/shop /var/lib/quorate/kept-files")).toBe(
        "/etc/shop:\nshop.conf\n",
      );
    }
  });

  test("keeps an edit that was pushed just before", async () => {
    const node = rack.machine("node1");
    await node.must("mount -o remount,noauto_da_alloc /");
    const file = "/etc/shop/shop.conf";
    await node.must(`echo edited >${file} && quorate file push ${file}`, COMMAND_MS);
    await node.powerCut();
    await node.powerOn();
    expect(await node.must("cat /run/at-boot/shop.conf")).toBe("edited\n");
  });
});
