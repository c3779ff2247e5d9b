/**
 * A PVFS2 server whose disk has died runs nowhere until `quorate pvfs2 acknowledge`. A ban, unlike a
 * refusal by the agent, is no failure: the disk may be mounted again, and no stop can cost a node.
 */
import { child } from "@quorate/cib";
import type { Amendment } from "@quorate/scheduler";
import type { Snapshot } from "./rule.ts";

export function bansAfterDeadDisks({ facts, configuration }: Snapshot): readonly Amendment[] {
  const nodes = child(configuration, "nodes")?.children ?? [];
  return facts.serversOfDeadDisks.flatMap((resource) => {
    const reason = `its disk has died, and it waits for \`quorate pvfs2 acknowledge ${resource}\``;
    return nodes.map(({ attributes }): Amendment => {
      return { kind: "ban", resource, node: attributes["uname"] ?? "", reason };
    });
  });
}
