/** The machines, the PDU and the SAN of docs/recipes/pvfs2.md. */
import { appendFileSync, copyFileSync, writeFileSync } from "node:fs";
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
  /** Only the first four are in use at the beginning. The sixth is larger. */
  readonly luns: readonly Lun[];
  /** The machines that the PDU has switched off, in order. */
  readonly switchedOff: readonly string[];
  /** Types the sections of the guide that have these titles. */
  follow(...titles: readonly string[]): Promise<void>;
  /** Boots the next machine, and installs the programs. It has not joined. */
  addMachine(name: string): Promise<void>;
  /** Switches an outlet at the PDU's front panel. */
  setOutlet(node: string, isOn: boolean): Promise<void>;
}

const FIRST_MACHINES = 5;

/**
 * Boots five machines. `programs` are the files to install in /usr/sbin, by name. `later` is the
 * number of machines that stay off until they are added.
 */
export async function startGuideSite(
  programs: Readonly<Record<string, string>>,
  cleanups: Cleanups,
  { later = 0 }: { readonly later?: number } = {},
): Promise<GuideSite> {
  const cluster = observe(await makeSystemdMachines({ machines: FIRST_MACHINES + later }));
  cleanups.push(() => cluster.close());
  const machines = [...cluster.machines.values()];
  const luns = [1, 2, 3, 4, 5, 6, 7, 8].map((at) =>
    makeLun(cluster.dir, at, at === 6 ? "3G" : "2G"),
  );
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
  const booted = new Map<string, (typeof machines)[number]>();
  const addMachine = async (name: string): Promise<void> => {
    const machine = cluster.machine(name);
    await machine.powerOn();
    const deviceFiles = luns.map((lun) => lun.deviceFiles).join("");
    writeFileSync(join(machine.root, "etc/tmpfiles.d/luns.conf"), deviceFiles);
    await machine.must("systemd-tmpfiles --create luns.conf");
    for (const [program, file] of Object.entries(programs))
      copyFileSync(file, join(machine.root, "usr/sbin", program));
    booted.set(name, machine);
  };
  await Promise.all(machines.slice(0, FIRST_MACHINES).map(({ name }) => addMachine(name)));
  const reader = makePageReader(booted);
  const sections = sectionsOf("docs/recipes/pvfs2.md");
  return {
    cluster,
    luns,
    switchedOff,
    addMachine,
    async follow(...titles) {
      const steps = titles.flatMap((title) => sections.find((one) => one.title === title)!.steps);
      for (const step of steps) {
        // The guide writes its one file on node1, and later appends to it
        if (step.kind === "file")
          appendFileSync(join(cluster.machine("node1").root, step.path), adapted(step.text));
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
