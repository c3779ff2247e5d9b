import { expect, test } from "vitest";
import { recommendedPauseTolerance } from "./check-pause-tolerance.ts";
import { type PlatformEvidence, classifyPlatform } from "./platform.ts";

const DELL = { sys_vendor: "Dell Inc.", product_name: "PowerEdge R650" };
const HYPER_V = { sys_vendor: "Microsoft Corporation", product_name: "Virtual Machine" };
const AZURE = { ...HYPER_V, chassis_asset_tag: "7783-7084-3265-9085-8269-3286-77" };
const QEMU = { sys_vendor: "QEMU", product_name: "Standard PC (i440FX + PIIX, 1996)" };
const EC2 = { sys_vendor: "Amazon EC2", product_name: "m5.large" };

function classify(evidence: Partial<PlatformEvidence>): string {
  const none = { virtualization: null, dmi: {}, containerMarker: null, hasHypervisorFlag: false };
  const platform = classifyPlatform({ ...none, ...evidence });
  return `${platform.kind}/${platform.name}/${recommendedPauseTolerance(platform)}`;
}

test.each([
  ["none", DELL, "hardware//3s"],
  ["none", { sys_vendor: "Hetzner", product_name: "" }, "hardware//3s"],
  ["none", { sys_vendor: "Google", product_name: "Eve" }, "hardware//3s"],
  ["kvm", QEMU, "vm/kvm/10s"],
  ["kvm", { product_name: "OpenStack Nova" }, "vm/kvm/10s"],
  ["microsoft", { ...HYPER_V, chassis_asset_tag: "1234-5678" }, "vm/microsoft/10s"],
  ["oracle", { product_name: "VirtualBox" }, "vm/oracle/10s"],
  ["systemd-nspawn", DELL, "container/systemd-nspawn/10s"],
  ["microsoft", AZURE, "cloud/Azure/30s"],
  ["amazon", EC2, "cloud/AWS/30s"],
  ["docker", EC2, "cloud/AWS/30s"],
  ["xen", { sys_vendor: "Xen", bios_version: "4.11.amazon" }, "cloud/AWS/30s"],
  ["kvm", { product_name: "Google Compute Engine" }, "cloud/Google Cloud/30s"],
  ["kvm", { ...QEMU, chassis_asset_tag: "OracleCloud.com" }, "cloud/Oracle Cloud/30s"],
  ["kvm", { product_name: "Alibaba Cloud ECS" }, "cloud/Alibaba Cloud/30s"],
  ["kvm", { sys_vendor: "DigitalOcean" }, "cloud/DigitalOcean/30s"],
  ["kvm", { sys_vendor: "Hetzner", product_name: "vServer" }, "cloud/Hetzner Cloud/30s"],
  [null, DELL, "hardware//3s"],
  [null, QEMU, "vm/qemu/10s"],
  [null, HYPER_V, "vm/microsoft/10s"],
  [null, AZURE, "cloud/Azure/30s"],
])("systemd reports %s, DMI data %j: %s", (virtualization, dmi, want) => {
  expect(classify({ virtualization, dmi })).toBe(want);
});

test("uses marker files and the CPU flag only if systemd gives no answer", () => {
  expect(classify({ containerMarker: "docker", dmi: QEMU })).toBe("container/docker/10s");
  expect(classify({ hasHypervisorFlag: true })).toBe("vm//10s");
  // Xen's control domain (dom0) has the hypervisor flag too.
  expect(classify({ hasHypervisorFlag: true, virtualization: "none" })).toBe("hardware//3s");
});
