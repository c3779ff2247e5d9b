/** Merges what the nodes found in their PVFS2 configurations, and compares those. Pure. */
import { nodesText } from "./lists.ts";
import type { NodeFacts } from "./node-facts.ts";

type Machine = Pick<NodeFacts, "node" | "pvfs2Faults" | "pvfs2Layouts">;

const DIFFERS = "has other servers, paths or handles";

/** True for the warning that the nodes' copies of this file describe different file systems. */
export function isLayoutWarning(warning: string, path: string): boolean {
  return warning.startsWith(`${path} ${DIFFERS} `);
}

export function pvfs2Warnings(machines: readonly Machine[]): readonly string[] {
  const faults = machines.flatMap(({ node, pvfs2Faults }) =>
    pvfs2Faults.map((text) => ({ node, text })),
  );
  return [
    ...differences(machines),
    ...[...Map.groupBy(faults, ({ text }) => text)].map(([text, same]) =>
      same.length === machines.length ? text : `on ${nodesText(same)}: ${text}`,
    ),
  ];
}

function differences(machines: readonly Machine[]): readonly string[] {
  const files = machines.flatMap(({ node, pvfs2Layouts }) =>
    pvfs2Layouts.map((file) => ({ ...file, node })),
  );
  return [...Map.groupBy(files, ({ path }) => path)].flatMap(([path, copies]) => {
    const versions = [...Map.groupBy(copies, ({ digest }) => digest).values()];
    if (versions.length === 1) return [];
    const places = versions.map((same) => `on ${nodesText(same)}`).join(" than ");
    return `${path} ${DIFFERS} ${places}. Run \`quorate file push ${path}\` on a node that has the right one`;
  });
}
