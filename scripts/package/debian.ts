/** Builds quorate_VERSION_ARCHITECTURE.deb. */
import { chmodSync, copyFileSync, lstatSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { BuildError, output, requireTools } from "./build-tools.ts";
import { debianCopyright } from "./copyright.ts";
import { debianNatsServer } from "./debian-nats-server.ts";
import { toDebianVersion } from "./debian-version.ts";
import { filesBelow } from "./dependencies.ts";
import {
  DOCUMENTS,
  MAINTAINER,
  NEEDRESTART,
  PAYLOAD,
  PROJECT_DIR,
  type PackageBuild,
  checksums,
  fill,
  hooks,
  read,
  setModes,
  write,
  writeCommonFiles,
} from "./package-tree.ts";

const TEMPLATES = "scripts/package/debian";
/** In the payload, because the container images contain nothing else. */
export const NATS_LICENCES: string = `${PAYLOAD}/dist/LICENCES-nats-server.txt`;
const ARCHITECTURES: Readonly<Record<string, string>> = { x64: "amd64", arm64: "arm64" };

/** Writes the package into `directory`, and returns its path. */
export function buildDebianPackage(build: PackageBuild, directory: string): string {
  const { root, epoch } = build;
  const architecture = ARCHITECTURES[process.arch];
  if (architecture === undefined) {
    throw new BuildError(`No Node.js build is available for ${process.arch}`);
  }
  requireTools(["apt-get", "dpkg-deb", "strip"]);
  const nats = debianNatsServer();
  writeCommonFiles(build, "usr/share/zsh/vendor-completions");
  copyFileSync(nats.program, join(root, PAYLOAD, "bin/nats-server"));
  write(join(root, NATS_LICENCES), nats.licences);
  writeDocuments(build);
  writeControl(build, architecture);
  setModes(root);
  const file = join(directory, `quorate_${toDebianVersion(build.version)}_${architecture}.deb`);
  const options = ["--root-owner-group", "-Zgzip", "-z6", "--build"];
  output("dpkg-deb", [...options, root, file], { env: { SOURCE_DATE_EPOCH: epoch } });
  return file;
}

function writeDocuments({ version, epoch, dependencies, root }: PackageBuild): void {
  const licences = debianCopyright({ projectDir: PROJECT_DIR, dependencies });
  const nats = `The licences of nats-server and its libraries are in\n/${NATS_LICENCES}.`;
  write(join(root, DOCUMENTS, "copyright"), `${licences}\n${nats}\n`);
  const date = new Date(Number(epoch) * 1000).toUTCString().replace("GMT", "+0000");
  const entry = `quorate (${toDebianVersion(version)}) unstable; urgency=medium

  * See NEWS.md.

 -- ${MAINTAINER}  ${date}
`;
  write(join(root, DOCUMENTS, "changelog.gz"), gzipSync(entry, { level: 9 }));
  write(join(root, "usr/share/lintian/overrides/quorate"), read(`${TEMPLATES}/lintian-overrides`));
}

function writeControl({ version, root }: PackageBuild, architecture: string): void {
  const sizes = filesBelow(root).map((file) => Math.ceil(lstatSync(join(root, file)).size / 1024));
  const sums = checksums(root);
  const values = {
    VERSION: toDebianVersion(version),
    ARCHITECTURE: architecture,
    MAINTAINER,
    SIZE: String(sizes.reduce((sum, kilobytes) => sum + kilobytes, 0)),
    ...hooks(version, sums),
  };
  write(join(root, "DEBIAN/control"), fill(read(`${TEMPLATES}/control`), values));
  write(join(root, "DEBIAN/md5sums"), sums);
  write(join(root, "DEBIAN/conffiles"), `/${NEEDRESTART}\n`);
  for (const name of ["preinst", "postinst", "prerm", "postrm"]) {
    write(join(root, "DEBIAN", name), fill(read(`${TEMPLATES}/${name}`), values));
    chmodSync(join(root, "DEBIAN", name), 0o755);
  }
}
