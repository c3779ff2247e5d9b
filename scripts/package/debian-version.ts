/**
 * Converts a semantic version to a Debian one. For dpkg, `1.0.0-rc.1` is newer than `1.0.0`; only a
 * tilde sorts before the release.
 */
export function toDebianVersion(version: string): string {
  return version.replace("-", "~");
}
