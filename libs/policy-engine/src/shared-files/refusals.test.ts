import { type Cib, parseXml } from "@quorate/cib";
import { expect, test } from "vitest";
import { FILE_BYTES_MAX, contentRefusal, pathRefusal, protectedPaths } from "./refusals.ts";

const set = (id: string, name: string, value: string): string =>
  `<instance_attributes id="${id}"><nvpair id="${id}-p" name="${name}" value="${value}"/></instance_attributes>`;
const FILESYSTEM = 'class="ocf" provider="heartbeat" type="Filesystem"';
const parsed = parseXml(`<cib><configuration><resources>
  <template id="t" ${FILESYSTEM}>${set("t1", "directory", "/srv/template")}</template>
  <primitive id="templated" template="t"/>
  <group id="g"><primitive id="ruled" ${FILESYSTEM}>
    ${set("a", "directory", "/srv/east/")}${set("b", "directory", "/srv/west")}
  </primitive></group>
  <primitive id="unit" class="systemd" type="srv-my\\x2ddata.mount"/>
  <primitive id="pool" class="ocf" provider="heartbeat" type="ZFS">${set("z", "pool", "tank")}</primitive>
  <primitive id="export" class="ocf" provider="heartbeat" type="exportfs">
    ${set("c", "directory", "/srv/exported")}
  </primitive>
</resources></configuration><status/></cib>`);
if (!parsed.ok) throw new Error("the test's CIB is malformed");
const ALL = protectedPaths({ root: parsed.value } as Cib, ["/data/cluster"]);

const REFUSED = {
  "Quorate's own": `/etc/quorate/quorate.yaml /etc/quorate/keys/cluster.key /etc/quorate/secrets/pdu
    /etc/quorate/hooks /var/lib/quorate/x /var/lib/quorate-nats/x /usr/lib/quorate/bin/quorate
    /etc/default/quorate /etc/systemd/system/quorate-executor.service.d/x.conf /data/cluster/x
    /usr/lib/ocf/resource.d/quorate/IPaddr2 /etc/.x.quorate-new~`,
  "one machine": `/etc/hostname /etc/machine-id /etc/ssh/ssh_host_ed25519_key /etc/hostid
    /etc/iscsi/initiatorname.iscsi`,
  booting: "/etc/fstab /etc/crypttab /boot/grub/grub.cfg /etc/default/grub /etc/ld.so.preload",
  "network setting": `/etc/hosts /etc/resolv.conf /etc/netplan/50.yaml /etc/network/interfaces
    /etc/systemd/network/10.network /etc/NetworkManager/x /etc/nftables.conf`,
  "log in": `/etc/passwd /etc/shadow /etc/group /etc/sudoers /etc/sudoers.d/x /etc/pam.d/sshd
    /etc/ssh/sshd_config /etc/ssh/sshd_config.d/x.conf /root/.ssh/authorized_keys /etc/nologin
    /etc/security/access.conf /etc/nsswitch.conf`,
  "outlast a reboot": "/proc/sys/kernel/panic /sys/x /dev/sda /run/x",
  "installed system": "/bin/sh /usr/bin/sudo /usr/sbin/sshd /usr/lib/systemd/system/x.service",
  "absolute path": "etc/x / /etc/ /etc//x /etc/./x /etc/x/../hosts /etc/.. /etc/a\u0007",
  "the resource templated mounts": "/srv/template/x",
  "the resource ruled mounts": "/srv/east/x /srv/west/a/b",
  "the resource pool mounts": "/tank/x",
  "the resource unit mounts": "/srv/my-data/x",
};

test.each(
  Object.entries(REFUSED).flatMap(([why, paths]) => paths.split(/\s+/).map((path) => [path, why])),
)("%j is refused: %s", (path, why) => expect(pathRefusal(path!, ALL)).toContain(why));

test.each([
  "/etc/nginx/sites-enabled/shop",
  "/etc/postgresql/15/main/pg_hba.conf",
  "/etc/quorate/hooks/health.d/shop",
  "/etc/systemd/system/shop.service",
  "/etc/security/limits.d/shop.conf",
  "/etc/ssh/ssh_known_hosts",
  "/etc/networks.conf",
  "/etc/.hidden",
  "/etc/a b",
  "/usr/lib/ocf/resource.d/site/Shop",
  "/usr/sbin/fence_site",
  "/usr/local/bin/backup",
  "/srv/eastern/x",
  "/srv/exported/x",
])("%s may be shared", (path) => expect(pathRefusal(path, ALL)).toBeNull());

test.each([
  [{ content: btoa("x".repeat(FILE_BYTES_MAX)) }, null],
  [{ owner: "www-data", group: "_chrony" }, null],
  [{ content: btoa("x".repeat(FILE_BYTES_MAX + 1)) }, "larger than 512 KiB"],
  [{ mode: 0o4755 }, "setuid"],
  [{ mode: 0o2755 }, "setgid"],
  [{ owner: "1000" }, "must have names"],
  [{ group: "--help" }, "must have names"],
  [{ owner: "" }, "must have names"],
])("attributes, case %#", (attributes, why) => {
  const file = { owner: "root", group: "root", mode: 0o777, content: "", ...attributes };
  expect(contentRefusal(file)).toEqual(why === null ? null : expect.stringContaining(why));
});
