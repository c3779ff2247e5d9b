/** Gives a machine one real update for apt to install, from a repository on its own disk. */
import type { SystemdMachine } from "../machines/machine.ts";

/** Prints the installed version: 1 before the update, 2 after it. */
export const PATCH_LEVEL = "dpkg-query --show --showformat '${Version}' patch-level";

export async function offerUpdate(machine: SystemdMachine): Promise<void> {
  await machine.must(String.raw`set -e
    mkdir -p /srv/repository /tmp/package/DEBIAN && cd /srv/repository
    printf '#!/bin/sh\ntouch /run/reboot-required\n' > /tmp/package/DEBIAN/postinst
    chmod 755 /tmp/package/DEBIAN/postinst
    for version in 1 2; do
      printf 'Package: patch-level\nVersion: %s\nArchitecture: all\nMaintainer: root\nDescription: test\n' \
        $version > /tmp/package/DEBIAN/control
      dpkg-deb --build /tmp/package $version.deb
    done
    dpkg --install 1.deb && rm /run/reboot-required
    { cat /tmp/package/DEBIAN/control
      echo "Filename: ./2.deb"
      echo "Size: $(stat -c %s 2.deb)"
      echo "SHA256: $(sha256sum < 2.deb | cut -d' ' -f1)"
    } > Packages
    rm -f /etc/apt/sources.list.d/*
    echo 'deb [trusted=yes] file:/srv/repository ./' > /etc/apt/sources.list`);
}
