/** Two layers for the image `bare`: a control machine with Ansible, and a node that it manages. */
import { join } from "node:path";
import { makeLayer } from "./layer.ts";

export const CONTROL = "control";
export const MANAGED = "managed";
const INSTALL = "apt-get -qqy -o Dpkg::Use-Pty=0 --no-install-recommends install";

/**
 * The machines have no internet access, so the downloaded packages of `bare` become a local
 * repository. Its package list is not fetched, as on a fresh cloud image.
 */
const LOCAL_REPOSITORY = `mkdir /srv/debian
cd /srv/debian
for file in /var/cache/apt/archives/*.deb; do
  name=$(dpkg-deb --field "$file" Package).deb
  mv "$file" "$name"
  dpkg-deb --field "$name"
  printf 'Filename: ./%s\\nSize: %s\\n' "$name" "$(stat -c %s "$name")"
  printf 'SHA256: %s\\n\\n' "$(sha256sum <"$name" | cut -d ' ' -f 1)"
done >Packages
echo 'deb [trusted=yes] file:/srv/debian ./' >/etc/apt/sources.list
rm -f /var/lib/apt/lists/*_dists_*`;

/** Makes a folder with the layers `CONTROL` and `MANAGED`. The user `admin` may use sudo. */
export function installAnsible(bare: string, place: string): void {
  makeLayer(
    bare,
    join(place, CONTROL),
    `apt-get -qq update
${INSTALL} ansible-core openssh-client
apt-get clean`,
  );
  makeLayer(
    bare,
    join(place, MANAGED),
    `apt-get -qq update
${INSTALL} -o APT::Keep-Downloaded-Packages=false openssh-server python3 sudo
echo 'UsePAM no' >/etc/ssh/sshd_config.d/tests.conf
useradd --create-home --password '*' admin
echo 'admin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/admin
${LOCAL_REPOSITORY}`,
  );
}
