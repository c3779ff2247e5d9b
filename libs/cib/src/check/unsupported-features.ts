/**
 * Finds valid CIB features that a live cluster does not support in this release (docs/limits.md).
 * `cib verify` reports these features (as errors if `--live` is given), and the policy-engine
 * rejects a document that uses them.
 */
import type { Issue } from "@quorate/core";
import { makeCib } from "../cib.ts";
import { clusterValue } from "../options/read-option.ts";
import type { XmlElement } from "../types.ts";
import { parseWord } from "../values.ts";
import { attribute, child, descendants } from "../xml/element.ts";
import { memoized } from "../xml/memoize.ts";
import { liveIssue } from "./issue-for-element.ts";
import { sizeErrors } from "./message-size-limits.ts";
import { promotionWarnings } from "./promotion-warnings.ts";

/** The resource agents that need Corosync membership, each written as "PROVIDER TYPE". */
const COROSYNC_AGENTS: ReadonlySet<string> = new Set([
  "pacemaker controld",
  "pacemaker o2cb",
  "ocfs2 o2cb",
  "heartbeat clvm",
  "lvm2 clvmd",
  "heartbeat lvmlockd",
]);

/** Returns the warnings that apply to any CIB intended for a real cluster. */
export function runtimeWarnings(root: XmlElement): Issue[] {
  const configuration = child(root, "configuration") ?? root;
  const ofAgents = [...descendants(configuration)].flatMap((element) => {
    const agent = `${attribute(element, "provider") ?? ""} ${attribute(element, "type") ?? ""}`;
    if (element.name !== "primitive" || !COROSYNC_AGENTS.has(agent)) return [];
    const message =
      "this resource will not start: the kernel lock manager (DLM) needs Corosync, which this " +
      "cluster does not run. GFS2, OCFS2 and shared LVM depend on DLM";
    return [liveIssue("warning", element, message)];
  });
  return [...quorumWarnings(root), ...ofAgents, ...promotionWarnings(root)];
}

function quorumWarnings(root: XmlElement): Issue[] {
  if (clusterValue(makeCib(root), "no-quorum-policy") !== "ignore") return [];
  const pair = [...descendants(root)].find(
    (element) =>
      element.name === "nvpair" &&
      attribute(element, "name") === "no-quorum-policy" &&
      parseWord(attribute(element, "value"), ["ignore"]) !== null,
  );
  const message =
    "no-quorum-policy=ignore is accepted for simulation only: a running cluster treats it as freeze, because ignoring quorum can run a resource twice. Two nodes fail over with two-node=true: see docs/two-nodes.md";
  return [
    {
      severity: "warning",
      path: "/cib/configuration/crm_config",
      place: pair?.place ?? null,
      message,
    },
  ];
}

/** Returns the errors that prevent loading the CIB into a live cluster, in document order. */
export function liveErrors(root: XmlElement): Issue[] {
  return [...unsupportedIn(child(root, "configuration") ?? root), ...sizeErrors(root)];
}

const unsupportedIn = memoized((element): readonly Issue[] => {
  const problem = liveProblem(element);
  const below = element.children.flatMap(unsupportedIn);
  if (problem === null) return below;
  const message = `${problem}; this release supports that only in simulation`;
  return [liveIssue("error", element, message), ...below];
});

function liveProblem(element: XmlElement): string | null {
  const is = (name: string, value: string): boolean => attribute(element, name) === value;
  switch (element.name) {
    case "bundle":
      return "bundles cannot run in a live cluster yet";
    case "primitive":
      return is("class", "ocf") && is("provider", "pacemaker") && is("type", "remote")
        ? "remote nodes cannot run in a live cluster yet"
        : null;
    case "nvpair":
      return is("name", "remote-node")
        ? "guest nodes (meta attribute remote-node) cannot run in a live cluster yet"
        : null;
    case "node":
      return is("type", "remote") ? "remote nodes cannot run in a live cluster yet" : null;
    case "rsc_ticket":
      return "tickets are not granted or revoked in a live cluster yet";
    default:
      return null;
  }
}
