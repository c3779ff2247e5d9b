/** Three machines with Debian's libvirt and QEMU, in emulation, and the disks of three guests. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { images } from "../machines/images.ts";
import type { SystemdMachine } from "../machines/machine.ts";
import { LAYER } from "../machines/overlay.ts";
import { type SystemdMachines, makeSystemdMachines } from "../machines/systemd-machines.ts";
import {
  GUESTS,
  type Guest,
  type GuestDisk,
  SLICE_BYTES,
  offsetOf,
  watchGuestDisk,
} from "./guest-disk.ts";

/**
 * Adapts libvirt to namespaces. It gives a guest a scope of systemd only if it sees some cgroup
 * controller. Each host has its own device file for a disk, as on a SAN, so QEMU's lock does not
 * stop a second copy.
 */
const ADAPT = String.raw`set -e
cd /etc/libvirt
printf '%s\n' 'security_driver = "none"' 'namespaces = []' 'cgroup_controllers = []' \
  'remember_owner = 0' 'max_core = 0' >qemu.conf
echo 'host_uuid_source = "machine-id"' >>libvirtd.conf
echo hugetlb >controllers
cd /etc/systemd/system
mkdir libvirtd.service.d
printf '%s\n' '[Service]' \
  BindReadOnlyPaths=/etc/libvirt/controllers:/sys/fs/cgroup/cgroup.controllers \
  >libvirtd.service.d/tests.conf
printf '%s\n' '[Unit]' DefaultDependencies=no Before=sysinit.target '[Install]' \
  WantedBy=sysinit.target '[Service]' Type=oneshot RemainAfterExit=yes >luns.service
printf 'ExecStart=cp -a /dev/sdb /dev/lun-%s\n' ${GUESTS.join(" ")} >>luns.service
systemctl enable --quiet --now luns
systemctl restart libvirtd
virsh capabilities`;

export const AUTHORIZE_KEY = "ssh-keygen -y -f .ssh/id_ed25519 >.ssh/authorized_keys";

export interface Hypervisors extends SystemdMachines {
  readonly disk: GuestDisk;
}

/** The machines run, and root may log in between them. They have no cluster and no guest yet. */
export async function startHypervisors(): Promise<Hypervisors> {
  const extraLayer = join(images()?.hypervisor ?? "", LAYER);
  const rack = await makeSystemdMachines({ machines: 3, extraLayer });
  try {
    const hosts = [...rack.machines.values()];
    await Promise.all(hosts.map((host) => host.powerOn()));
    const key = await hosts[0]!.must("ssh-keygen -q -t ed25519 -N '' -f key && cat key");
    const access = `set -e; umask 077; mkdir -p .ssh
      printf %s '${key}' >.ssh/id_ed25519; ${AUTHORIZE_KEY}
      echo "node? $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >.ssh/known_hosts`;
    for (const script of [access, ADAPT]) await Promise.all(hosts.map((host) => host.must(script)));
    await installBootSectors(hosts[0]!);
    const disk = watchGuestDisk(join(rack.dir, "shared.img"));
    const close = (): Promise<void> => {
      disk.close();
      return rack.close();
    };
    return { ...rack, disk, close };
  } catch (error) {
    await rack.close();
    throw error;
  }
}

async function installBootSectors(host: SystemdMachine): Promise<void> {
  await host.must(`set -e
as --32 -o guest.o <<'END'
${readFileSync(join(import.meta.dirname, "guest.s"), "utf8")}
END
ld -m elf_i386 -Ttext 0x7c00 -e 0x7c00 --oformat binary -o guest.bin guest.o
truncate -s ${SLICE_BYTES} guest.bin
cat ${GUESTS.map(() => "guest.bin").join(" ")} | dd of=/dev/sdb bs=64k conv=fsync`);
}

/** Has no double quotes, so a shell can print it. */
export function domainXml(guest: Guest): string {
  const offset = offsetOf(guest);
  return `<domain type='qemu'>
  <name>${guest}</name>
  <uuid>5eed0000-0000-4000-8000-${String(offset).padStart(12, "0")}</uuid>
  <memory unit='MiB'>32</memory>
  <os><type arch='x86_64' machine='pc'>hvm</type><boot dev='hd'/></os>
  <features><acpi/></features>
  <devices>
    <emulator>/usr/bin/qemu-system-x86_64</emulator>
    <disk type='block' device='disk'>
      <driver name='qemu' type='raw' cache='none'/>
      <source dev='/dev/lun-${guest}'>
        <slices><slice type='storage' offset='${offset}' size='${SLICE_BYTES}'/></slices>
      </source>
      <target dev='vda' bus='virtio'/>
    </disk>
    <controller type='usb' model='none'/>
    <memballoon model='none'/>
  </devices>
</domain>`;
}

/** Returns the machines that have a QEMU process of the guest. Asks neither libvirt nor a cluster. */
export async function hostsOf(rack: SystemdMachines, guest: Guest): Promise<SystemdMachine[]> {
  const found = [...rack.machines.values()].map(async (host) => {
    const { code } = await host.run(`pgrep -f '^/usr/bin/qemu.* guest=${guest},'`);
    return code === 0 ? [host] : [];
  });
  return (await Promise.all(found)).flat();
}

export async function signalQemu(
  host: SystemdMachine,
  guest: Guest,
  signal: string,
): Promise<void> {
  await host.must(`kill -${signal} $(</run/libvirt/qemu/${guest}.pid)`);
}
