/** The site's readers have no clone, so its front page tries Quorate from the repository. */
import { BuildError } from "../../package/build-tools.ts";
import { read } from "../../package/package-tree.ts";

const HEADING = "\n## Try it\n";
const REPOSITORY_COMMANDS = /^## Add the apt repository\n[^]*?^```console\n([^]*?)^```/m;

export function frontPage(readme: string): string {
  const commands = REPOSITORY_COMMANDS.exec(read("docs/install.md"))?.[1];
  if (commands === undefined || !readme.includes(HEADING)) {
    throw new BuildError(
      'The site needs "Try it" in README.md, and "Add the apt repository" in docs/install.md',
    );
  }
  const text = `${HEADING}
On one Debian 12 or 13 machine, as root, add the repository, install Quorate, and run the demo:

\`\`\`sh
${commands.replaceAll(/^each# /gm, "")}apt update && apt install -y quorate
quorate demo
\`\`\`
`;
  return readme.replace(HEADING, () => text);
}
