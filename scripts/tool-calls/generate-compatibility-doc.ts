/**
 * Generates scripts/tool-calls/calls.md: each form of a call, its callers, and whether it works.
 * Pure.
 */
import type { CallList } from "./pacemaker-tool-call-list.ts";
import { optionsOf } from "./pacemaker-tool-options.ts";
import { insteadOf } from "./is-pacemaker-call-supported.ts";

const HEAD = `# Calls of Pacemaker's tools

Resource agents, DRBD's handlers, monitoring tools and shells call Pacemaker's tools, and get
[Quorate's versions](../../docs/reference/crm-tools.md). This page lists every such call in Debian 12's packages \`resource-agents\`,
\`resource-agents-paf\`, \`fence-agents\`, \`drbd-utils\`, \`cluster-glue\`, \`crmsh\`, \`pcs\` and
\`prometheus-hacluster-exporter\`. Each call either works as with Pacemaker 2.1.5, or is refused with a
suggested alternative. Options appear in the shortest spelling that a caller uses; other spellings work too.

\`npm run compare -- tool-calls\` finds the calls in the packages, and \`integration-tests/src/tool-calls.test.ts\` runs each
of them on a running cluster.
`;

interface Row {
  readonly call: string;
  readonly callers: ReadonlySet<string>;
}

export function toolCallsPage(list: CallList): string {
  const rows = new Map<string, Row>();
  for (const [call, callers] of Object.entries(list)) {
    const form = formOf(call);
    const known = rows.get(form) ?? { call, callers: new Set() };
    const shorter = call.length < known.call.length ? call : known.call;
    rows.set(form, { call: shorter, callers: new Set([...known.callers, ...callers]) });
  }
  const tools = Map.groupBy(rows.values(), ({ call }) => call.split(" ")[0] ?? "");
  return HEAD + [...tools].map(([tool, own]) => section(tool, own)).join("");
}

/**
 * Returns a key that is the same for calls that differ only in the spelling or order of their
 * options.
 */
function formOf(call: string): string {
  const [tool = "", ...words] = call.split(" ");
  const options = optionsOf(tool);
  const names = words.flatMap((word) => {
    const [option = "", ...value] = word.split("=");
    const letters = /^-\w{2,}$/.test(option)
      ? Array.from(option.slice(1)).map((one) => `-${one}`)
      : [option];
    return [...letters.map((one) => options.get(one)?.name ?? one), ...value];
  });
  return [tool, ...names.toSorted()].join(" ");
}

function section(tool: string, rows: readonly Row[]): string {
  const lines = rows.map(({ call, callers }) => {
    const instead = insteadOf(call);
    const here = instead === null ? "works" : `refused: ${instead}`;
    return `| \`${call}\` | ${callersText(callers)} | ${here.replaceAll("|", "\\|")} |\n`;
  });
  return `\n## ${tool}\n\n| call | callers | in Quorate |\n| --- | --- | --- |\n${lines.join("")}`;
}

/** Formats callers as `galera, redis (resource-agents); drbd (drbd-utils)`. */
function callersText(callers: ReadonlySet<string>): string {
  const packages = Map.groupBy([...callers].toSorted(), (caller) => caller.split("/")[0] ?? "");
  return [...packages]
    .map(([name, files]) => `${files.map((file) => file.split("/")[1]).join(", ")} (${name})`)
    .join("; ");
}
