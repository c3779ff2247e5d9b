/**
 * Converts a semantic version to a Debian version. A pre-release's hyphen becomes a tilde, because
 * dpkg would consider `1.0.0-rc.1` newer than `1.0.0`, but `1.0.0~rc.1` older.
 */
export function toDebianVersion(version: string): string {
  return version.replace("-", "~");
}
