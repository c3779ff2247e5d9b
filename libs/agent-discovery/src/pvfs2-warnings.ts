/** Warns of the findings of `quorate pvfs2 check` that a change introduces. */
import { type XmlElement, attribute, resourcesOf } from "@quorate/cib";
import type { Issue } from "@quorate/core";
import { warningOf } from "@quorate/operations";
import { runProcess } from "@quorate/runtime/agents";
import { type AgentEnvironment, remoteAgentsOf } from "./remote-agents.ts";

/** This machine's files count only if it is a node of the cluster that changes. */
export async function pvfs2Warnings(
  environment: AgentEnvironment,
  { before, after, isLive }: { before: XmlElement; after: XmlElement; isLive: boolean },
): Promise<readonly Issue[]> {
  if (!resourcesOf(after).some((one) => attribute(one, "type") === "PVFS2")) return [];
  const isNode =
    isLive &&
    environment.agentDirectories?.length !== 0 &&
    (await remoteAgentsOf(environment)) === null;
  const { addedPvfs2Faults } = await import("@quorate/machine");
  const change = { before: { root: before }, after: { root: after } };
  return (await addedPvfs2Faults(isNode ? runProcess : null, change)).map((text) =>
    warningOf(text),
  );
}
