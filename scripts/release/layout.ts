/** The paths in a release folder. Users' machines refer to them, so they must not change. */

export const PUBLIC_KEY = "quorate.asc";
export const CHECKSUMS = "SHA256SUMS";
/** Contains the `Source` of the latest release. */
export const MANIFEST = "release.json";
export const PACKAGE_DIRS = {
  deb: "apt/pool",
  rpm: "rpm/packages",
  npm: "npm",
  source: "source",
} as const;
export const SBOM_DIR = "sbom";
export const MANUAL_DIR = "manual";

/** The top-level entries that a release replaces. It never touches another entry. */
export const ENTRIES: readonly string[] = [
  PUBLIC_KEY,
  "apt",
  "rpm",
  PACKAGE_DIRS.npm,
  PACKAGE_DIRS.source,
  SBOM_DIR,
  MANUAL_DIR,
  "index.html",
  MANIFEST,
  CHECKSUMS,
  `${CHECKSUMS}.asc`,
];

/** The directories whose files are carried over from release to release. */
export const KEPT_DIRS: readonly string[] = [...Object.values(PACKAGE_DIRS), SBOM_DIR];
