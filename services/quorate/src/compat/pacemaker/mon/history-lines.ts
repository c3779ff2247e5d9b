/** Renders each node's operation history, or only its fail counts. Pure. */
import { effectiveMeta, readMeta } from "@quorate/cib";
import { type TimeText, bullet } from "@quorate/terminal";
import { ocfExitName } from "@quorate/ocf";
import { type HistoryOperation, type ResourceHistory, historyOf } from "./history.ts";
import type { Shown } from "./sections.ts";
import { nodeTitle } from "./node-lines.ts";
import type { MonView } from "./view.ts";

export interface ResourceRecord extends ResourceHistory {
  readonly threshold: number;
  readonly failCount: number;
  readonly lastFailureMs: number | null;
}

/**
 * Returns the operation history, fail count and migration threshold of each resource on a node, in
 * the order of the node's operation history.
 */
export function recordsOf(view: MonView, node: string): readonly ResourceRecord[] {
  const { cib, state } = view;
  return historyOf(cib, node).map((history) => {
    const id = history.resource;
    const short = id.replace(/:\d+$/, "");
    const count = state.failCounts.find((one) => one.node === node && one.resource === id);
    const threshold = effectiveMeta(cib, short, "migration-threshold");
    return {
      ...history,
      threshold: readMeta("migration-threshold", threshold),
      failCount: count?.count ?? 0,
      lastFailureMs: count?.lastFailureMs ?? null,
    };
  });
}

interface HistoryOptions extends Shown {
  readonly timing: boolean;
  readonly detail: boolean;
  readonly time: TimeText;
}

export function historyLines(
  view: MonView,
  { sections, timing, detail, time }: HistoryOptions,
): { readonly title: string; readonly lines: readonly string[] } | null {
  const operations = sections.has("operations");
  if (!operations && !sections.has("failcounts")) return null;
  const lines = view.nodes
    .filter(({ online }) => online)
    .flatMap((node) => {
      const records = recordsOf(view, node.name).filter(
        ({ failCount }) => operations || failCount > 0,
      );
      const own = records.flatMap((record) => [
        ...bullet(2, `${summary(record, time)}${operations ? ":" : ""}`),
        ...(operations ? record.operations : []).flatMap((one) =>
          bullet(3, operationText(one, timing ? time : null)),
        ),
      ]);
      return own.length === 0 ? [] : [...bullet(1, nodeTitle(node, detail)), ...own];
    });
  return { title: operations ? "Operations" : "Migration Summary", lines };
}

function summary(record: ResourceRecord, time: TimeText): string {
  const { resource, threshold, failCount, lastFailureMs } = record;
  const count = failCount > 0 ? ` fail-count=${failCount}` : "";
  const last = lastFailureMs === null ? "" : ` last-failure='${time(lastFailureMs)}'`;
  return `${resource}: migration-threshold=${threshold}${count}${last}`;
}

/** Formats one operation. If `time` is null, omits the timing details. */
function operationText(one: HistoryOperation, time: TimeText | null): string {
  const every = one.intervalMs > 0 ? [`interval="${one.intervalMs}ms"`] : [];
  const when = time === null || one.atMs === null ? [] : [`last-rc-change="${time(one.atMs)}"`];
  const took =
    time === null
      ? []
      : [
          ...when,
          `exec-time="${one.execMs}ms"`,
          `queue-time="${one.queueMs}ms"`,
          `rc=${one.rc} (${ocfExitName(one.rc)})`,
        ];
  const facts = [...every, ...took].join(" ");
  return `(${one.call}) ${one.task}${facts === "" ? "" : `: ${facts}`}`;
}
