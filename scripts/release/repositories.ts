/** Indexes and signs the packages of a release folder, with apt-ftparchive and createrepo_c. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { output } from "../package/build-tools.ts";
import { write } from "../package/package-tree.ts";
import { PACKAGE_DIRS, PUBLIC_KEY } from "./layout.ts";
import type { SigningKey } from "./signing-key.ts";

const SUITE = "stable";

export function writeAptRepository(dir: string, key: SigningKey): void {
  const cwd = join(dir, "apt");
  const suite = join(cwd, "dists", SUITE);
  const files = readdirSync(join(dir, PACKAGE_DIRS.deb));
  const architectures = new Set(files.map((file) => file.replace(/^.*_|\.deb$/g, "")));
  architectures.add("amd64"); // apt needs an index even if all packages are withdrawn
  for (const architecture of architectures) {
    const index = output("apt-ftparchive", ["--arch", architecture, "packages", "pool"], { cwd });
    const file = join(suite, `main/binary-${architecture}/Packages`);
    write(file, `${index}\n`);
    write(`${file}.gz`, gzipSync(`${index}\n`));
  }
  const fields = {
    // By default, unattended-upgrades installs only packages whose origin is the distribution
    Origin: "Quorate",
    Label: "Quorate",
    Suite: SUITE,
    Codename: SUITE,
    Components: "main",
    Architectures: [...architectures].join(" "),
  };
  const options = Object.entries(fields).map(
    ([name, value]) => `--option=APT::FTPArchive::Release::${name}=${value}`,
  );
  const release = join(suite, "Release");
  write(release, `${output("apt-ftparchive", [...options, "release", suite])}\n`);
  key.clearSign(release, join(suite, "InRelease"));
  key.sign(release, `${release}.gpg`);
}

/** zypper reads the same repository. The RPMs must already be signed. */
export function writeDnfRepository(dir: string, key: SigningKey, url: string): void {
  const repository = join(dir, "rpm");
  // Newer versions of createrepo_c default to zstd, which not every supported client reads
  output("createrepo_c", ["--no-database", "--general-compress-type=gz", repository]);
  const index = join(repository, "repodata/repomd.xml");
  key.sign(index);
  write(`${index}.key`, key.publicKey);
  write(
    join(repository, "quorate.repo"),
    `[quorate]
name=Quorate
baseurl=${url}/rpm
enabled=1
gpgcheck=1
repo_gpgcheck=1
gpgkey=${url}/${PUBLIC_KEY}
`,
  );
}
