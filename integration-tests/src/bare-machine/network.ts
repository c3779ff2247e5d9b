/** Gives a chroot access to the host's network. */
import { copyFileSync, existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const CERTIFICATES = "/etc/this-machine.crt";
const PROFILE = "/etc/profile.d/network.sh";
const SETTING = /^(https?_proxy|no_proxy|npm_config_(registry|proxy|https_proxy))$/i;

/**
 * Copies the host's DNS configuration, proxy settings and extra CA certificates into `root`.
 * Returns the path, inside `root`, of a shell profile that exports the settings.
 */
export function shareNetwork(root: string): string {
  for (const file of ["/etc/resolv.conf", "/etc/hosts"]) {
    if (existsSync(file)) copyFileSync(file, join(root, file));
  }
  const settings = Object.entries(process.env).filter(([name]) => SETTING.test(name));
  const certificates = process.env["NODE_EXTRA_CA_CERTS"] ?? "";
  if (existsSync(certificates)) {
    copyFileSync(certificates, join(root, CERTIFICATES));
    settings.push(["NODE_EXTRA_CA_CERTS", CERTIFICATES]);
  }
  writeFileSync(
    join(root, PROFILE),
    settings.map(([name, value]) => `export ${name}='${value}'\n`).join(""),
  );
  return PROFILE;
}
