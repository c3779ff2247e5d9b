/** The Debian release of the test machines. `QUORATE_TEST_DEBIAN` selects the release by number. */
export interface DebianRelease {
  readonly version: string;
  /** The code name, as debootstrap and apt expect it. */
  readonly suite: string;
}

export const DEBIAN_12: DebianRelease = { version: "12", suite: "bookworm" };
const RELEASES: readonly DebianRelease[] = [DEBIAN_12, { version: "13", suite: "trixie" }];

/** @throws Error if `QUORATE_TEST_DEBIAN` names an unsupported release. */
export function selectedDebian(): DebianRelease {
  const wanted = process.env["QUORATE_TEST_DEBIAN"] || DEBIAN_12.version;
  const release = RELEASES.find(({ version }) => version === wanted);
  if (release !== undefined) return release;
  const versions = RELEASES.map(({ version }) => version).join(" or ");
  throw new Error(`QUORATE_TEST_DEBIAN is "${wanted}": expected ${versions}`);
}
