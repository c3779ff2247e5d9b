/**
 * Finds what the administrator must undo after the script, before the cluster can be expected to
 * converge. Only failures are cleaned up: a general cleanup would hide a missing probe or monitor.
 */
import { CLUSTER_STOP_DOCUMENT, type XmlElement, configurationOf } from "@quorate/cib";
import { type Replica, configuredId, isOpenRun, transientAttribute } from "@quorate/replica";
import { TYPO } from "./judge/call.ts";
import { descendants, idOf, named, pairsOf } from "./judge/elements.ts";

/** Returns script lines, without their times. */
export function leftoverSettings({ cib, documents, run, drills, nodes }: Replica): string[] {
  const lines = descendants(configurationOf(cib.root)).flatMap(undoingsOf);
  if (isOpenRun(run)) lines.push("control-run abort");
  if ((documents.get(CLUSTER_STOP_DOCUMENT)?.text ?? "") !== "") lines.push("cluster-start");
  for (const { node } of drills.quarantine) lines.push(`clear-quarantine ${node}`);
  for (const node of nodes.keys())
    if ((transientAttribute(cib, node, "shutdown") ?? "0") !== "0")
      lines.push(`node-start ${node}`);
  return lines;
}

/** Returns the cleanups for the recorded failures of these primitives. */
export function leftoverFailures({ cib }: Replica, primitives: ReadonlySet<string>): string[] {
  const states = named(cib.root, "status").flatMap((status) => named(status, "node_state"));
  const lines = states.flatMap((state) =>
    descendants(state)
      .map(failedPrimitive)
      .filter((id) => primitives.has(id))
      .map((id) => `cleanup-on ${id} ${state.attributes["uname"]}`),
  );
  return [...new Set(lines)];
}

/**
 * A resource whose stop has failed is stopped by hand, as its condition advises, if it is deleted
 * or its start has failed under a mistyped definition. No call under that one can ever succeed.
 */
export function leftoverStops({ cib, deletions }: Replica, mistyped: readonly string[]): string[] {
  const deleted = deletions.flatMap(({ primitives }) => primitives.map(({ id }) => id));
  const hopeless = new Set([...deleted, ...mistyped]);
  const states = named(cib.root, "status").flatMap((status) => named(status, "node_state"));
  return (hopeless.size === 0 ? [] : states).flatMap((state) =>
    descendants(state)
      .filter(({ attributes }) => attributes["operation"] === "stop")
      .filter((stop) => hopeless.has(failedPrimitive(stop)))
      .flatMap((stop) => {
        const [instance, node] = [
          stop.attributes["id"]!.replace(/_last_.*/, ""),
          state.attributes["uname"],
        ];
        return [`crash ${instance} ${node}`, `confirm-stopped ${failedPrimitive(stop)} ${node}`];
      }),
  );
}

/** So is one whose probes are rejected, after a rejoin has erased the record of that failure. */
export function leftoverRejections({ deletions, notes }: Replica): string[] {
  const deleted = new Set(deletions.flatMap(({ primitives }) => primitives.map(({ id }) => id)));
  return [...notes.doubtful.values()]
    .filter(({ resource, blocks }) => deleted.has(configuredId(resource)) && blocks === "rejection")
    .map(({ resource, node }) => `confirm-stopped ${resource} ${node}`);
}

/**
 * With `on-fail=block` no stop follows a failed demotion, so the administrator ends a broken copy.
 * A cleanup alone would only repeat the demotion.
 */
export function leftoverDemotions(
  { cib }: Replica,
  needsRepair: (primitive: string) => boolean,
): string[] {
  const states = named(cib.root, "status").flatMap((status) => named(status, "node_state"));
  return states.flatMap((state) =>
    descendants(state)
      .filter(({ attributes }) => attributes["operation"] === "demote")
      .map(failedPrimitive)
      .filter(needsRepair)
      .map((id) => `crash ${id} ${state.attributes["uname"]}`),
  );
}

function undoingsOf(element: XmlElement): readonly string[] {
  const { name, attributes } = element;
  if (attributes["name"] === "maintenance-mode" && attributes["value"] === "true")
    return ["maintenance-mode false"];
  const lines: string[] = [];
  if (name === "node") {
    const { standby, maintenance } = pairsOf(element, "instance_attributes");
    if (standby === "on") lines.push(`unstandby ${attributes["uname"]}`);
    if (maintenance === "true") lines.push(`unmaintain-node ${attributes["uname"]}`);
  }
  if (name === "primitive")
    for (const [parameter, value] of Object.entries(pairsOf(element, "instance_attributes")))
      if (value.startsWith(TYPO)) lines.push(`unset-parameter ${idOf(element)} ${parameter}`);
  const meta = pairsOf(element, "meta_attributes");
  if (meta["is-managed"] === "false") lines.push(`manage ${idOf(element)}`);
  if (meta["maintenance"] === "true") lines.push(`unmaintain ${idOf(element)}`);
  return lines;
}

function failedPrimitive({ attributes }: XmlElement): string {
  const { id = "", name = "", operation, interval, "rc-code": rc = "" } = attributes;
  const isProbe = operation === "monitor" && interval === "0";
  // "Not installed" bans the node without counting as a failure
  if (isProbe && ["2", "5"].includes(rc)) return /^([^:]+)(?::\d+)?_last_/.exec(id)?.[1] ?? "";
  const isFinding = isProbe && ["0", "7", "8"].includes(rc);
  const listed = isFinding ? null : /^([^:]+)(?::\d+)?_last_failure_0$/.exec(id);
  return (listed ?? /^fail-count-([^:#]+)/.exec(name))?.[1] ?? "";
}
