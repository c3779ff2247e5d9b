/** The steps of the suite. guests.test.ts checks what must hold after every one of them. */
import { expect } from "vitest";
import { until } from "../../testbed/until.ts";
import { AUTHORIZE_KEY, hostsOf, signalQemu } from "./hypervisors.ts";
import type { StepKind } from "./plan.ts";
import {
  type Scene,
  WAIT,
  cutPower,
  duringMigration,
  move,
  printed,
  signalLibvirt,
  untilOn,
  untilReported,
  untilWorking,
} from "./scene.ts";

const REFUSED = /is the resource \w+ of Quorate.* exit 1$/;
const IDLE = "quorate crm crm_resource --wait --timeout 180s";
const fileOf = (guest: string): string => `/etc/guests/${guest}.xml`;

export const STEPS: Readonly<Record<StepKind, (scene: Scene) => Promise<void>>> = {
  move,

  async standby({ cluster, guest, source, third }) {
    await third.must(`quorate node standby ${source.name} && ${IDLE}`);
    expect(await hostsOf(cluster, guest)).not.toContain(source);
    await third.must(`quorate node online ${source.name}`);
  },

  async "withdrawn-standby"(scene) {
    const { source, third } = scene;
    const withdraw = (): Promise<string> => third.must(`quorate node online ${source.name}`);
    await duringMigration(scene, withdraw, `quorate node standby ${source.name}`);
  },

  async "second-move"(scene) {
    const { guest, third } = scene;
    await duringMigration(scene, () =>
      third.must(`quorate resource move ${guest} ${third.name} --no-wait`),
    );
    await untilOn(scene, third);
  },

  async "refused-login"(scene) {
    const { guest, source, target, third } = scene;
    await target.must("rm .ssh/authorized_keys");
    expect(await printed(third, "quorate readiness")).toMatch(/^NOT READY.*Permission denied/);
    await untilReported(scene, /Guests cannot migrate/);
    expect((await third.run(`quorate resource move ${guest} ${target.name}`)).code).not.toBe(0);
    await untilOn(scene, source);
    await target.must(AUTHORIZE_KEY);
  },

  async "aborted-migration"(scene) {
    await duringMigration(scene, () => scene.source.must(`virsh domjobabort ${scene.guest}`));
    await untilOn(scene, scene.source);
  },

  "restarted-executor": (scene) =>
    duringMigration(scene, () => scene.source.must("systemctl restart quorate-executor")),

  async "killed-arrival"(scene) {
    await duringMigration(scene, () => signalQemu(scene.target, scene.guest, "KILL"));
    await untilOn(scene, scene.source);
  },

  /** All memory arrives, but the target never confirms it. libvirt leaves both ends paused. */
  async "lost-handover"(scene) {
    const { disk, guest, source, target } = scene;
    await duringMigration(scene, () => signalLibvirt(target, "STOP"));
    const isPaused = async (): Promise<boolean> =>
      (await source.must(`virsh domstate ${guest}`)).startsWith("paused");
    await until(`${guest} to pause`, isPaused, WAIT);
    await untilWorking(disk, guest);
    await untilOn(scene, source);
    await signalLibvirt(target, "CONT");
  },

  "target-power": (scene) => duringMigration(scene, () => cutPower(scene, scene.target)),
  "source-power": (scene) => duringMigration(scene, () => cutPower(scene, scene.source)),

  /** A failover needs no path for migrations. */
  async "host-power"(scene) {
    const others = [scene.target, scene.third];
    for (const host of others) await host.must("rm .ssh/authorized_keys");
    await cutPower(scene, scene.source);
    await untilWorking(scene.disk, scene.guest);
    for (const host of others) await host.must(AUTHORIZE_KEY);
  },

  /** With an hourly monitor, only a watch that has followed the migration notices the crash. */
  async "killed-qemu"(scene) {
    const { disk, guest, target, third, killed } = scene;
    const monitor = `quorate pcs resource update ${guest} op monitor timeout=30s interval=`;
    await third.must(`${monitor}1h`);
    await move(scene);
    await third.must(IDLE);
    await signalQemu(target, guest, "KILL");
    killed.add(guest);
    await untilWorking(disk, guest);
    await third.must(`${monitor}10s`);
  },

  async "frozen-qemu"({ guest, source, killed }) {
    await signalQemu(source, guest, "STOP");
    killed.add(guest);
  },

  async "paused-guest"(scene) {
    const { guest, source, target } = scene;
    await source.must(`virsh suspend ${guest}`);
    await move(scene);
    await untilReported(scene, /is paused: user/);
    await target.must(`virsh resume ${guest}`);
  },

  async "hung-libvirt"(scene) {
    await signalLibvirt(scene.source, "STOP");
    await untilReported(scene, /cannot migrate or shut down/);
    await signalLibvirt(scene.source, "CONT");
  },

  async "missing-file"(scene) {
    const { guest, target, third } = scene;
    await target.must(`mv ${fileOf(guest)} saved.xml`);
    await third.must(`quorate resource move ${guest} ${target.name} --no-wait`);
    await untilOn(scene, target);
    await untilReported(scene, /could not start there again.*No such file/);
    await target.must(`mv saved.xml ${fileOf(guest)}`);
  },

  async "damaged-file"(scene) {
    const { guest, source, third } = scene;
    await source.must(
      `cp ${fileOf(guest)} saved.xml && sed -i 's,</name>,</nam>,' ${fileOf(guest)}`,
    );
    await source.must("mv /usr/bin/virsh virsh");
    await third.must(`quorate resource cleanup ${guest} && ${IDLE}`);
    await untilReported(scene, /is no domain XML: line 2|virsh: No such file/);
    await source.must("mv virsh /usr/bin/virsh");
    await untilReported(scene, /is no domain XML: line 2/);
    await source.must(`mv saved.xml ${fileOf(guest)}`);
  },

  /** A guest runs by hand on the one host that lacks its file, and becomes a resource. */
  async "unknown-guest"(scene) {
    const { source, target, third } = scene;
    const xml =
      "<domain type='qemu'><name>elm</name><memory>16384</memory><os><type>hvm</type></os></domain>";
    const write = `echo "${xml}" >${fileOf("elm")}`;
    await source.must(`echo "${xml}" >elm.xml && virsh create elm.xml`);
    const id = await source.must("virsh domid elm");
    for (const host of [target, third]) await host.must(write);
    await third.must(
      `quorate resource create vm ocf:quorate:VirtualDomain config=${fileOf("elm")} force_stop=1`,
    );
    await untilReported(scene, /vm is blocked/);
    expect(await printed(third, "quorate status")).toMatch(/running guest elm may be this one/);
    for (const host of [target, third]) expect((await host.run("virsh domid elm")).code).toBe(1);
    await source.must(`${write} && quorate resource cleanup vm && quorate wait resource vm`);
    expect(await source.must("virsh domid elm")).toBe(id);
    await third.must(`quorate resource disable vm && ${IDLE} && quorate resource delete vm`);
  },

  async "unfit-hosts"({ guest, target, third }) {
    const file = fileOf(guest);
    const cpu = "<cpu check='partial'><model>Icelake-Server</model></cpu>";
    const faults = [
      [`rm /dev/lun-${guest}`, /^NOT READY.*needs the disk/],
      [`sed -i "/<cpu /,/<.cpu>/c ${cpu}" ${file}`, /^NOT READY.*needs the CPU model Icelake/],
      [`sed -i s/32768/65536/ ${file}`, /^NOT READY.*differs from .* in its memory/],
    ] as const;
    const repair = `mv saved.xml ${file} && cp -an /dev/sdb /dev/lun-${guest}; test -b /dev/lun-${guest}`;
    for (const [damage, report] of faults) {
      for (const host of [target, third]) await host.must(`cp ${file} saved.xml && ${damage}`);
      expect(await printed(third, "quorate readiness")).toMatch(report);
      for (const host of [target, third]) await host.must(repair);
    }
  },

  async "manual-start"({ guest, target }) {
    expect(await printed(target, `virsh create ${fileOf(guest)}`)).toMatch(REFUSED);
  },

  async "manual-migration"(scene) {
    expect(await printed(scene.source, byHand(scene))).toMatch(REFUSED);
  },

  async "maintenance-migration"(scene) {
    await scene.target.must("quorate property set maintenance-mode=true");
    await scene.source.must(byHand(scene));
    await scene.third.must(`quorate property set maintenance-mode=false && ${IDLE}`);
    await untilOn(scene, scene.target);
  },

  /** libvirt-guests would shut the guest down, and autostart would then boot a second copy. */
  async reboot({ guest, source }) {
    await source.must(`virsh define ${fileOf(guest)} && virsh autostart ${guest}`);
    await source.must("systemctl is-active libvirt-guests");
    await source.reboot();
    const refusal = `journalctl -b -u libvirtd | grep 'is the resource ${guest} of Quorate'`;
    await until("the refusal of the autostart", () => source.must(refusal), WAIT);
    await source.must(`virsh undefine ${guest}`);
  },

  async "rolling-reboot"({ cluster, third }) {
    const boots = [...cluster.machines.values()].map((host) => [host, host.boots()] as const);
    await third.must("quorate rolling reboot --settle 1s --detach");
    const haveRebooted = (): boolean => boots.every(([host, before]) => host.boots() > before);
    await until("every host to reboot", haveRebooted, { timeoutMs: 3 * WAIT.timeoutMs });
    for (const [host] of boots) await host.powerOn();
  },
};

function byHand({ guest, target }: Scene): string {
  return `virsh migrate --live ${guest} qemu+ssh://${target.name}/system`;
}
