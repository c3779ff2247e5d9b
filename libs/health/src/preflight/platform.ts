/**
 * Classifies the platform of a machine, which decides the default `pause-tolerance`. Pure; the
 * evidence comes from `detectPlatform` of @quorate/machine.
 */
import type { Fact } from "./node-facts.ts";

export type Platform = Fact<"platform">;
export type PlatformKind = Platform["kind"];

/** The files under /sys/class/dmi/id that identify a platform. Any user can read them. */
export const DMI_FIELDS = [
  "sys_vendor",
  "product_name",
  "bios_vendor",
  "bios_version",
  "chassis_asset_tag",
] as const;
export type DmiData = Readonly<Partial<Record<(typeof DMI_FIELDS)[number], string>>>;

export interface PlatformEvidence {
  /**
   * The output of `systemd-detect-virt`, such as `kvm` or `none`, or null if the command gave no
   * answer.
   */
  readonly virtualization: string | null;
  readonly dmi: DmiData;
  /** The container runtime that left a marker file, if any. */
  readonly containerMarker: string | null;
  /** True if /proc/cpuinfo has the flag `hypervisor`. */
  readonly hasHypervisorFlag: boolean;
}

type Signature = readonly [name: string, field: keyof DmiData, pattern: RegExp];

const CLOUDS: readonly Signature[] = [
  ["AWS", "sys_vendor", /^Amazon EC2$/],
  ["AWS", "bios_version", /\.amazon$/], // older instance types, on Xen
  // Azure has the same vendor and product as any Hyper-V guest, so only the asset tag identifies
  // Azure.
  ["Azure", "chassis_asset_tag", /^7783-7084-3265-9085-8269-3286-77$/],
  ["Google Cloud", "product_name", /^Google Compute Engine$/],
  ["Oracle Cloud", "chassis_asset_tag", /^OracleCloud\.com$/],
  ["Alibaba Cloud", "product_name", /^Alibaba Cloud ECS$/],
  ["Huawei Cloud", "chassis_asset_tag", /^HUAWEICLOUD$/],
  ["Open Telekom Cloud", "chassis_asset_tag", /^OpenTelekomCloud$/],
  ["DigitalOcean", "sys_vendor", /^DigitalOcean$/],
  ["Akamai Cloud", "sys_vendor", /^(?:Linode|Akamai)$/],
  ["Vultr", "sys_vendor", /^Vultr$/],
  ["Scaleway", "sys_vendor", /^Scaleway$/],
  ["UpCloud", "sys_vendor", /^UpCloud$/],
  ["Outscale", "sys_vendor", /^3DS Outscale$/],
  ["Exoscale", "product_name", /^Exoscale/],
  ["CloudSigma", "product_name", /^CloudSigma$/],
];

/**
 * Identifies hypervisors by DMI data, if `systemd-detect-virt` gave no answer. The names are those
 * that `systemd-detect-virt` would print.
 */
const HYPERVISORS: readonly Signature[] = [
  ["vmware", "sys_vendor", /^VMware/],
  ["microsoft", "product_name", /^Virtual Machine$/],
  ["oracle", "product_name", /^VirtualBox$/],
  ["kvm", "product_name", /^(?:KVM|OpenStack|CloudStack|oVirt|RHEV|AHV)/],
  ["qemu", "sys_vendor", /^QEMU$/],
  ["xen", "sys_vendor", /^Xen$/],
  ["parallels", "sys_vendor", /^Parallels/],
  ["bhyve", "bios_vendor", /^BHYVE$/],
];

const CONTAINERS =
  /^(?:docker|podman|lxc|lxc-libvirt|systemd-nspawn|openvz|rkt|wsl|proot|pouch|container-other)$/;

/**
 * Classifies the platform. A container on a cloud instance counts as "cloud", because pausing the
 * instance also pauses the container.
 */
export function classifyPlatform(evidence: PlatformEvidence): Platform {
  const { virtualization, dmi } = evidence;
  const cloud = firstMatch(CLOUDS, dmi);
  if (cloud !== null) return { kind: "cloud", name: cloud };
  // Hetzner also rents out dedicated servers, so the vendor alone does not identify its cloud.
  if (dmi.sys_vendor === "Hetzner" && dmi.product_name === "vServer") {
    return { kind: "cloud", name: "Hetzner Cloud" };
  }
  if (virtualization === null) return classifyWithoutSystemd(evidence);
  if (virtualization === "none") return { kind: "hardware", name: "" };
  return { kind: CONTAINERS.test(virtualization) ? "container" : "vm", name: virtualization };
}

function classifyWithoutSystemd(evidence: PlatformEvidence): Platform {
  const { dmi, containerMarker, hasHypervisorFlag } = evidence;
  if (containerMarker !== null) return { kind: "container", name: containerMarker };
  const hypervisor = firstMatch(HYPERVISORS, dmi);
  if (hypervisor !== null) return { kind: "vm", name: hypervisor };
  return { kind: hasHypervisorFlag ? "vm" : "hardware", name: "" };
}

function firstMatch(signatures: readonly Signature[], dmi: DmiData): string | null {
  return signatures.find(([, field, pattern]) => pattern.test(dmi[field] ?? ""))?.[0] ?? null;
}

const PLACES: Readonly<Record<PlatformKind, string>> = {
  hardware: "on physical hardware",
  container: "in a container",
  vm: "on a virtual machine",
  cloud: "in a public cloud",
};

/**
 * Returns a phrase that completes "this node runs ...", for example "on a virtual machine (kvm)".
 */
export function platformText({ kind, name }: Platform): string {
  return name === "" ? PLACES[kind] : `${PLACES[kind]} (${name})`;
}
