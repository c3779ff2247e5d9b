/** `ocf:quorate:IPaddr2` never adds or removes a node's own address. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";

const AGENT = join(import.meta.dirname, "../../../deploy/ocf/quorate/IPaddr2");

function inNamespace(ip: string): string {
  const script = `
    ip link add shop up type bridge && ip address add 192.0.2.1/24 dev shop || exit
    for action in monitor start stop; do "$0" $action 2>/dev/null; printf '%s ' $?; done
    ip -o -4 address show shop | grep -c 192.0.2.1/`;
  const env = {
    PATH: process.env["PATH"],
    OCF_RESKEY_ip: ip,
    OCF_RESKEY_arp_count: "1",
    QUORATE_NODE_ADDRESSES: "oak=oak.example.org =192.0.2.1 elm=192.0.2.2",
  };
  return spawnSync("unshare", ["--net", "sh", "-c", script, AGENT], { env, encoding: "utf8" })
    .stdout;
}

test.runIf(process.getuid?.() === 0).each([
  ["this node's", "192.0.2.1", "7 6 0 1"],
  ["another node's", "192.0.2.2", "7 6 0 1"],
  ["a free", "192.0.2.100", "7 0 0 1"],
])("monitor, start and stop of %s address", (_, ip, want) => {
  expect(inNamespace(ip).trim()).toBe(want);
});
