/**
 * Generates docs/reference/crm-tools.md from the flag tables of all tools. `npm run docs` rewrites
 * the file.
 */
import { expect, test } from "vitest";
import type { CrmTool, ToolFlag } from "./tool.ts";
import { TOOLS } from "./tools.ts";

const HEAD = `# Pacemaker's tools

\`crm_mon\`, \`cibadmin\` and the other tools of Pacemaker are built into the \`quorate\` command.
\`quorate crm cibadmin -Q\` needs no setup. To use the tools as standalone commands, install the
symlinks:

\`\`\`
/usr/lib/quorate/deploy/crm-tools/install.sh
\`\`\`

The links go into \`/usr/sbin\`, where the kernel starts DRBD's handlers (\`crm-fence-peer.9.sh\`,
\`stonith_admin-fence-peer.sh\`); you can name another directory. A tool of an installed Pacemaker is neither
overwritten nor hidden; \`--remove\` deletes the links. To run the real pcs or crmsh on these tools, see
[pcs-and-crmsh.md](pcs-and-crmsh.md). Without the links, a DRBD primary freezes when it loses its peer: loading the resource
warns, \`quorate health\` lists \`crm-tools-missing\`, and \`quorate readiness\` says NOT READY.

Of Corosync's tools there are read-only stand-ins for \`corosync-quorumtool -s\` and \`corosync-cfgtool -s\`, which the checks
of Nagios and Zabbix call. There is no \`corosync-cmapctl\`.

[crmsh's commands](crmsh.md) and [those of Heartbeat 2](pvfs2-heartbeat.md#the-2007-commands) work too.

**A file instead of a cluster.** With \`CIB_file=FILE\` in the environment the tools, and the commands of
\`quorate\`, read and change that CIB without a cluster. The file keeps its mode and its comments.
It is replaced atomically, unless the calling program has it open, as pcs does.
\`CIB_shadow=NAME\` selects a copy created by [crm_shadow](#crm_shadow). \`CIB_server\` and \`CIB_port\` are
refused.

**Concurrent increments** (\`value++\`) all count, except that they can overwrite each other in
a file, with \`cibadmin\` outside the configuration section, and for a user who sees only a part of the CIB. Those of agents and
\`attrd_updater\` are ordered only among themselves, on each node.

**[Exit codes](errors.md)** are Pacemaker's. An unreadable file gives 66, and an invalid command line always gives 64.

**Stricter than Pacemaker.** A command line is refused with exit code 64, before anything is changed, if it has two commands,
two different values for one flag, or a flag that its command would drop: \`cibadmin --erase --scope=tags\` does not erase
everything. Because resource agents rely on it, the last flag still wins in \`attrd_updater\`, \`crm_master\`, an agent's
\`crm_attribute\` for node attributes, and the queries of \`crm_node\`. \`attrd_updater\` accepts \`--set\`, \`--refresh\` and
\`--update-delay\` without effect: a node has one set, the cluster has every value, and each update carries its own delay.

## Flags

Compared with Pacemaker 2.1, each flag works, differs as described, or is refused with an alternative. \`TOOL --help\` gives the
purpose of each flag, and marks those that have no effect. In the sources, \`scripts/tool-calls/calls.md\` lists every call that
Debian's agents, DRBD, monitoring and shells make.

The sections leave out these flags, which most tools have, where they differ as follows:

`;

/** A difference is described only once if at least this many tools have it. */
const COMMON_TOOLS_MIN = 5;

const DIFFERENCES = TOOLS.flatMap(({ flags }) => Object.values(flags)).filter(
  ({ support }) => support.kind === "differs",
);
const COMMON = new Map(
  [...Map.groupBy(DIFFERENCES, (flag) => noteLines([flag]))].filter(
    ([, flags]) => flags.length >= COMMON_TOOLS_MIN,
  ),
);

function toolSection({ name, about, flags: table }: CrmTool): string {
  const groups = Map.groupBy(Object.values(table), (flag) =>
    COMMON.has(noteLines([flag])) ? "common" : flag.support.kind,
  );
  const parts = [
    ["works", (flags: readonly ToolFlag[]) => `Works: ${spellings(flags)}.\n`],
    ["differs", (flags: readonly ToolFlag[]) => `Differs:\n\n${noteLines(flags)}`],
    ["refused", (flags: readonly ToolFlag[]) => `Refused:\n\n${noteLines(flags)}`],
  ] as const;
  const texts = parts.flatMap(([kind, format]) => {
    const flags = groups.get(kind);
    return flags === undefined ? [] : [format(flags)];
  });
  return [`\n## ${name}\n`, `${about}\n`, ...texts].join("\n");
}

/** Formats a list, in which flags with the same difference or alternative share an item. */
function noteLines(flags: readonly ToolFlag[]): string {
  return [...Map.groupBy(flags, noteOf)]
    .map(([note, same]) => `- ${spellings(same)}: ${note}\n`)
    .join("");
}

function noteOf({ support }: ToolFlag): string {
  switch (support.kind) {
    case "works":
      return "";
    case "differs":
      return support.how;
    case "refused":
      return support.instead;
  }
}

function spellings(flags: readonly ToolFlag[]): string {
  return flags.map(({ spelling }) => `\`${spelling}\``).join(", ");
}

test("docs/reference/crm-tools.md lists every flag of every tool", async () => {
  const page = [HEAD, ...COMMON.keys(), ...TOOLS.map(toolSection)].join("");
  await expect(page).toMatchFileSnapshot("../../../../../docs/reference/crm-tools.md");
});
