/**
 * Generates docs/reference/pcs-and-crmsh.md from the commands that are tried. `vitest -u` rewrites
 * the file.
 */
import { expect, test } from "vitest";
import { FILE_STEPS, LIVE_STEPS, type Step } from "../real-shells/steps.ts";

const HEAD = `# The real pcs and crmsh

pcs 0.12 and crmsh 5.0 of Debian 13 work on a Quorate cluster when they call [Quorate's tools](crm-tools.md) instead of
Pacemaker's. \`quorate pcs\` and \`quorate crm\` need none of this.

\`\`\`
systemctl stop pacemaker && systemctl mask pacemaker
/usr/lib/quorate/deploy/crm-tools/install.sh --divert
\`\`\`

\`--divert\` moves Pacemaker's tools in \`/usr/sbin\` aside with \`dpkg-divert\`, so a package upgrade does not bring them back.
Run \`install.sh --remove\` before you return to Pacemaker or uninstall Quorate.

## Limits

- **crmsh warns "Cluster is not running, loading the CIB file".** It only checks \`pacemaker.service\`, and then names
  Pacemaker's old \`/var/lib/pacemaker/cib/cib.xml\` in \`CIB_file\`. Quorate's tools recognise this and use the running
  cluster, or fail if there is none. If you set \`CIB_file\` yourself, they use that file. crmsh insists that the file exists,
  so \`--divert\` creates an empty one.
- **pcs reads the names of the cluster and its nodes from \`/etc/corosync/corosync.conf\`.** If a node is not listed there,
  \`pcs constraint location\` refuses it without \`--force\`.
- Commands that manage Corosync, pcsd or Pacemaker's daemons, such as \`pcs cluster start\`, \`pcs quorum\` and
  \`crm cluster\`, do not apply to Quorate. The daemon status of \`pcs status\` lists those daemons, not Quorate's.
- A command fails if it needs a [refused flag](crm-tools.md) of a tool.
`;

function unsupportedLine({ command, instead }: Step): readonly string[] {
  return instead === undefined ? [] : [`- \`${command}\` is not supported: use ${instead}.\n`];
}

const TAIL = `
\`npm run compare -- real-shells ROOT\` tries the commands in \`scripts/real-shells/steps.ts\`, as root, on an overlay of the Debian 13 in
\`ROOT\`. Other commands have not been tried.
`;

test("the page lists every tried command that is not supported", async () => {
  const page = HEAD + [...LIVE_STEPS, ...FILE_STEPS].flatMap(unsupportedLine).join("") + TAIL;
  await expect(page).toMatchFileSnapshot("../../docs/reference/pcs-and-crmsh.md");
});
