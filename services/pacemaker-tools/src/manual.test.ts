/** docs/crm-tools.md has every flag of every tool. `vitest -u` writes it again. */
import { expect, test } from "vitest";
import type { Support, ToolFlag } from "./tool.ts";
import { TOOLS } from "./tools.ts";

const HEAD = `# Pacemaker's tools

\`crm_mon\`, \`cibadmin\` and the other tools of Pacemaker are names of the command \`quorate\`, for hands and
scripts that know them. \`quorate crm cibadmin -Q\` works at once; as commands of their own they are
links:

\`\`\`
/usr/lib/quorate/deploy/crm-tools/install.sh
\`\`\`

They are in \`/usr/sbin\`, where the kernel starts DRBD's handlers (\`crm-fence-peer.9.sh\`,
\`stonith_admin-fence-peer.sh\`); another folder can be named. A tool of an installed Pacemaker is neither
overwritten nor hidden; \`--remove\` takes the links away.

The everyday words of crmsh work too: \`crm status\`, \`crm configure ...\` ([how-tos.md](how-tos.md)),
\`crm resource start|stop|move|cleanup ...\`, \`crm node standby|online ...\`. \`crm resource\` alone lists them.

What administrators of the cluster of 2007 type works as it stands: \`cibadmin -Q\`, \`crm_mon -r -1\`,
\`crm_standby\`, \`crm_resource -r server0 -p target_role -v stopped\`, \`crm_verify\`.

**A file instead of a cluster.** With \`CIB_file=FILE\` in the environment the tools, and the commands of
\`quorate\`, read that CIB and change it, and need no cluster. The file is replaced as a whole, and keeps its mode and its comments.
\`CIB_shadow=NAME\` means a copy that [crm_shadow](#crm_shadow) has made. \`CIB_server\` and \`CIB_port\` are
refused.

**Exit codes** are Pacemaker's. Where a file cannot be read it is 66, for a wrong command line always 64.
Errors of a running cluster are explained in [errors.md](errors.md).

Compared with Pacemaker 2.1, each flag works, differs as is said, or is refused with what to do
instead. None is ignored. [tool-calls.md](tool-calls.md) has every call that Debian's agents, DRBD, monitoring and
shells make.
`;

function tableRow({ spelling, about, support }: ToolFlag): string {
  const cells = [`\`${spelling}\``, about, supportText(support)];
  return `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |\n`;
}

function supportText(support: Support): string {
  switch (support.kind) {
    case "works":
      return "works";
    case "differs":
      return `differs: ${support.how}`;
    case "refused":
      return `refused: ${support.instead}`;
  }
}

test("the manual has every flag of every tool", async () => {
  const tables = TOOLS.map(({ name, about, flags }) => {
    const rows = Object.values(flags).map(tableRow).join("");
    return `\n## ${name}\n\n${about}\n\n| flag | for | here |\n| --- | --- | --- |\n${rows}`;
  });
  const page = HEAD + tables.join("");
  await expect(page).toMatchFileSnapshot("../../../docs/crm-tools.md");
});
