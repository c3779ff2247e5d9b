/** Says, in a private attribute, up to which version a member has written its shared secrets. */
import type { BootId, LogIndex, NodeName } from "@quorate/core";
import { type Replica, transientAttribute } from "@quorate/replica";
import { privateName } from "./private-attributes.ts";

export const SECRET_REPORT: string = privateName("#secrets");

export function secretReportText(bootId: BootId, version: LogIndex): string {
  return `${version} ${bootId}`;
}

/** Returns the newest version that the node has tried to write in its present boot, or 0. */
export function reportedSecretVersion(replica: Replica, node: NodeName): LogIndex {
  const text = transientAttribute(replica.cib, node, SECRET_REPORT) ?? "";
  const version = Number.parseInt(text, 10);
  return text === secretReportText(replica.nodes.get(node)?.bootId ?? "", version) ? version : 0;
}
