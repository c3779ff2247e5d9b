/** Installs the Debian of the User-mode Linux machines. Editing this file rebuilds their image. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { selectedDebian } from "@quorate/fixtures/debian-release";
import { cachedMinimalDebian } from "@quorate/fixtures/minimal-debian";
import { run, typeInto } from "../../systemd/machines/image-shell.ts";

const SYSTEM =
  "systemd-sysv udev dbus kmod netbase ifupdown iproute2 procps openssh-server curl python3";
const CLUSTER =
  "libatomic1 resource-agents fence-agents sbd psmisc iputils-arping iputils-ping nginx-light";
const STORAGE = "e2fsprogs xfsprogs fuse3 lvm2 drbd-utils nfs-common";
const SAN = "open-iscsi multipath-tools targetcli-fb sg3-utils";
/** Only downloaded: the installation starts daemons, and a recipe must cope with those. */
const INSTALLED_BY_RECIPES = "nfs-kernel-server";
/** Each test starts the units that it needs. */
const DISABLED =
  "nginx sbd iscsid iscsid.socket open-iscsi multipathd multipathd.socket rtslib-fb-targetctl " +
  "targetclid targetclid.socket logd";
const MASKED =
  "getty.target e2scrub_reap.service apt-daily.timer apt-daily-upgrade.timer e2scrub_all.timer " +
  "fstrim.timer dpkg-db-backup.timer";
const APT = "apt-get -qqy -o Dpkg::Use-Pty=0";

export async function installGuest(root: string): Promise<void> {
  const archive = await cachedMinimalDebian(selectedDebian());
  run("tar", ["--extract", "--file", archive, "--directory", root]);
  const unused = ["doc", "locale"].map((name) => `path-exclude=/usr/share/${name}/*\n`);
  writeFileSync(join(root, "etc/dpkg/dpkg.cfg.d/tests"), `force-unsafe-io\n${unused.join("")}`);
  writeFileSync(join(root, "etc/apt/apt.conf.d/00tests"), 'APT::Sandbox::User "root";\n');
  typeInto(
    root,
    `apt-get -qq update
${APT} --no-install-recommends install ${SYSTEM} ${CLUSTER} ${STORAGE} ${SAN}
apt-get clean
${APT} --download-only install ${INSTALLED_BY_RECIPES}
for unit in ${DISABLED}; do
  if systemctl is-enabled --quiet $unit; then systemctl disable --quiet $unit; fi
done
systemctl mask --quiet ${MASKED}
rm -f /var/lib/dbus/machine-id`,
  );
}
