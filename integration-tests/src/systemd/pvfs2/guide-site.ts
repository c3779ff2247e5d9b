/** The five machines, the PDU and the SAN of docs/recipes/pvfs2.md. */
import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { startPduEmulator } from "@quorate/fixtures/pdu-emulator";
import type { Cleanups } from "../../testbed/cleanups.ts";
import { makePageReader, sectionsOf } from "../docs-page-runner.ts";
import { TEST_ADDRESS, setForwarding } from "../machines/network.ts";
import { type ObservedCluster, observe } from "../machines/observed-cluster.ts";
import { makeSystemdMachines } from "../machines/systemd-machines.ts";
import { DROP_UNWRITTEN, LABEL, type Lun, makeLun } from "./luns.ts";

export interface GuideSite {
  readonly cluster: ObservedCluster;
  /** The fifth and the sixth, which is larger, are unused. */
  readonly luns: readonly Lun[];
  /** The machines that the PDU has switched off, in order. */
  readonly switchedOff: readonly string[];
  /** Types the sections of the guide that have these titles. */
  follow(...titles: readonly string[]): Promise<void>;
  /** Switches an outlet at the PDU's front panel. */
  setOutlet(node: string, isOn: boolean): Promise<void>;
}

/** Boots the machines. `programs` are the files to install in /usr/sbin, by name. */
export async function startGuideSite(
  programs: Readonly<Record<string, string>>,
  cleanups: Cleanups,
): Promise<GuideSite> {
  const cluster = observe(await makeSystemdMachines({ machines: 5 }));
  cleanups.push(() => cluster.close());
  const machines = [...cluster.machines.values()];
  const luns = [
    ...machines.map((_, at) => makeLun(cluster.dir, at + 1)),
    makeLun(cluster.dir, machines.length + 1, "3G"),
  ];
  cleanups.push(...luns.map((lun) => () => lun.remove()));
  const switchedOff: string[] = [];
  const pdu = await startPduEmulator({
    address: TEST_ADDRESS,
    port: 161,
    outlets: machines.map(({ name }, at) => ({ number: at + 1, name })),
    async onSwitch({ outlet: { name }, powered }) {
      const machine = cluster.machine(name);
      if (powered) return void machine.powerOn().catch(() => undefined);
      switchedOff.push(name);
      // A machine without power sends nothing, not even an error or a TCP reset
      await setForwarding(name, false);
      const { stderr } = await machine.run(DROP_UNWRITTEN);
      process.stdout.write(stderr);
      await machine.powerCut();
    },
  });
  cleanups.push(() => pdu.close());
  const writeOnAll = (path: string, text: string): void => {
    for (const { root } of machines) writeFileSync(join(root, path), text);
  };
  await Promise.all(machines.map((machine) => machine.powerOn()));
  writeOnAll("etc/tmpfiles.d/luns.conf", luns.map(({ deviceFiles }) => deviceFiles).join(""));
  for (const machine of machines) {
    await machine.must("systemd-tmpfiles --create luns.conf");
    for (const [name, file] of Object.entries(programs))
      copyFileSync(file, join(machine.root, "usr/sbin", name));
  }
  const reader = makePageReader(cluster.machines);
  const sections = sectionsOf("docs/recipes/pvfs2.md");
  return {
    cluster,
    luns,
    switchedOff,
    async follow(...titles) {
      const steps = titles.flatMap((title) => sections.find((one) => one.title === title)!.steps);
      for (const step of steps) {
        if (step.kind === "file") writeOnAll(step.path, adapted(step.text));
        if (step.kind === "command") await reader.run(step.on, adapted(step.command), step.want);
      }
    },
    setOutlet: async (node, isOn) => {
      await pdu.command(Number(node.at(-1)), isOn ? 1 : 2);
    },
  };
}

function adapted(text: string): string {
  return text
    .replaceAll(/pvfs2-(?=\d|\$i)/g, LABEL)
    .replace("10.77.0.254", TEST_ADDRESS)
    .replace("pauseTolerance: 3s", "pauseTolerance: 10s");
}
