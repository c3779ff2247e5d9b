import type { BuildTool } from "../package/build-tools.ts";

/** The programs that a release needs. */
export const RELEASE_TOOLS: readonly BuildTool[] = [
  "apt-ftparchive",
  "apt-get",
  "createrepo_c",
  "dpkg-deb",
  "dpkg-source",
  "git",
  "gpg",
  "micromamba",
  "readelf",
  "rpmbuild",
  "rpmsign",
  "strip",
];
