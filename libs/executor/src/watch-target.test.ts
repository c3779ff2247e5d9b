import { expect, test } from "vitest";
import { watchTargets } from "./watch-target.ts";

test.each([
  ["quorate", ["/run/quorate-guests/vm1.pid"]],
  ["heartbeat", ["/run/libvirt/qemu/web.pid", "/run/libvirt/qemu/vm1.pid"]],
])("a guest of ocf:%s is watched without a launch on this node", (provider, pidFiles) => {
  const agent = { class: "ocf", provider, type: "VirtualDomain" };
  const monitor = {
    resource: "vm1",
    agent,
    parameters: { config: "/etc/guests/web.xml" },
    task: "monitor",
    intervalMs: 10_000,
    targetRc: 0,
  };
  const disks = { kind: "guestDisks", link: "/run/quorate-guests/vm1.status" };
  expect(watchTargets(monitor, [])).toMatchObject([
    { kind: "daemons", pidFiles },
    ...(provider === "quorate" ? [disks] : []),
  ]);
});
