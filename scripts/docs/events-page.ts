/**
 * Generates docs/reference/events.md from the event catalogue. `npm run docs` writes the
 * page, and a test checks that it is current.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type EventKind, eventKinds } from "@quorate/core";
import { eventToCloudEvent } from "@quorate/wire";
import { PROJECT } from "./project-files.ts";

export const PAGE = "docs/reference/events.md";
const EXAMPLE = "group.failover-completed";
const AT_MS = Date.UTC(2027, 0, 4, 2, 30, 26, 492);

const HEAD = `# Events

Everything that happens in a cluster is recorded as an event in its replicated log. \`quorate events\` prints the events,
and \`quorate events --follow\` waits for new ones. The notifier delivers them to the recipients that subscribe to them, and
publishes each one on the bus as \`quorate.CLUSTER.events.TYPE\`, in CloudEvents 1.0 JSON:

`;
const NAMES = `
- \`id\` is never reused and is the same in every delivery, so a recipient can drop duplicates by it.
- Related events form an **incident**: a lost node with its fencing and failovers, or a failed resource with its
  recovery. Each has the id of the incident's first event in \`correlationid\` (\`incident\` in gRPC and the client
  library), and \`quorate events --incident ID\` lists them. An incident ends when the node rejoins or the resource runs
  again, or after an hour.
- The client library uses short names for the same event: its \`type\` is \`${EXAMPLE}\`, and its \`data\` is the
  \`facts\` object shown here.
- \`quorate alarm\` raises \`resource.alarm\`, or a type of your own.
- All facts are strings. Later versions may add facts and event types. In the tables, a fact without an explanation means the same
  as at its first appearance in that table.
`;

type Entry = readonly [type: string, kind: EventKind];

export function eventsPage(): string {
  const kinds = eventKinds();
  const families = [...new Set(kinds.map(([type]) => familyOf(type)))];
  const tables = families.map((family) => {
    const members = kinds.filter(([type]) => familyOf(type) === family);
    const rows = members.map((member, at) => rowOf(member, members.slice(0, at)));
    return `\n## ${family}\n\n| type | severity | what happened | facts |\n|---|---|---|---|\n${rows.join("")}`;
  });
  return `${HEAD}\`\`\`json\n${exampleOf(EXAMPLE)}\n\`\`\`\n${NAMES}${tables.join("")}`;
}

function familyOf(type: string): string {
  return type.split(".")[0] ?? type;
}

function rowOf([type, { severity, meaning, facts }]: Entry, earlier: readonly Entry[]): string {
  const descriptions = Object.entries(facts).map(([name, what]) => {
    const first = earlier.find(([, kind]) => Object.hasOwn(kind.facts, name));
    const isRepeated =
      first !== undefined && [first[1].facts[name], `as in \`${first[0]}\``].includes(what);
    return isRepeated ? `\`${name}\`` : `\`${name}\`: ${what}`;
  });
  return `| \`${type}\` | ${severity} | ${meaning} | ${descriptions.join("; ")} |\n`;
}

function exampleOf(wanted: string): string {
  const [type, { severity, example }] = eventKinds().find(([name]) => name === wanted)!;
  const place = { index: 812, ordinal: 1, founding: "mjf3k2a9", type, severity, atMs: AT_MS };
  const { node = null, resource = null, message, data } = example;
  return JSON.stringify(
    eventToCloudEvent({ ...place, node, resource, message, data }, "web"),
    null,
    2,
  );
}

if (import.meta.main) writeFileSync(join(PROJECT, PAGE), eventsPage());
