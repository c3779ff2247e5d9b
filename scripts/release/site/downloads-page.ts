/** The page that lists the packages of a release folder, and the key that signed them. */
import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { CHECKSUMS, PACKAGE_DIRS, PUBLIC_KEY, SBOM_DIR } from "../layout.ts";
import { type Release, withdrawnFormats } from "../packages.ts";

export function downloadsPage({ stage, version, commit, key, url }: Release): string {
  const rows = Object.values(PACKAGE_DIRS).flatMap((dir) =>
    readdirSync(join(stage, dir))
      .toSorted((a, b) => b.localeCompare(a, "en", { numeric: true }))
      .map((name) => {
        const megabytes = (statSync(join(stage, dir, name)).size / 1e6).toFixed(1);
        const sbom = `${SBOM_DIR}/${name}.cdx.json`;
        const link = existsSync(join(stage, sbom)) ? `[CycloneDX](../${sbom})` : "none";
        return `| [${name}](../${dir}/${name}) | ${megabytes} MB | ${link} |`;
      }),
  );
  const withdrawn = withdrawnFormats(stage, version);
  const notice =
    withdrawn.length === 0
      ? ""
      : ` **These package formats are withdrawn: ${withdrawn.join(", ")}.**`;
  const example = withdrawn.includes("npm") ? "VERSION" : version;
  const tarball = `${PACKAGE_DIRS.npm}/quorate-${example}.tgz`;
  return `# Downloads

The latest release is Quorate ${version}, built from commit \`${commit}\`.${notice}
Install it with [apt](docs/install.md#add-the-apt-repository), or with
[dnf or zypper](docs/recipes/rhel-and-suse.md#add-the-repository), which check its signature.
Read the [changelog](CHANGELOG.md) before you upgrade. The \`.tgz\` file is the npm package, and
the \`.tar.gz\` file is [the source](docs/install.md#get-the-source).

| package | size | bill of materials |
|---|--:|---|
${rows.join("\n")}

## Verify a download

The repositories, the RPMs and the [checksums](../${CHECKSUMS}) are signed with
[this key](../${PUBLIC_KEY}):

\`\`\`text
${key.fingerprint}
\`\`\`

These commands download and check the npm package. \`gpg\` must print the same fingerprint.

\`\`\`sh
for file in ${PUBLIC_KEY} ${CHECKSUMS} ${CHECKSUMS}.asc ${tarball}; do
  curl -fsSL --create-dirs -o $file ${url}/$file
done
gpg --import ${PUBLIC_KEY}
gpg --verify ${CHECKSUMS}.asc ${CHECKSUMS} && sha256sum --check --ignore-missing ${CHECKSUMS}
\`\`\`
`;
}
