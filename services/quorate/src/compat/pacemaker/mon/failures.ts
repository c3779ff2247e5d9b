/** Joins failed operations with their details from the operation history. Pure. */
import { type TimeText, bullet } from "@quorate/terminal";
import { ocfExitName } from "@quorate/ocf";
import type { FailedOperation } from "@quorate/scheduler";
import { historyOf } from "./history.ts";
import type { MonView } from "./view.ts";

export interface FailureRecord extends FailedOperation {
  readonly key: string;
  readonly call: number;
  readonly queueMs: string;
}

export function failureRecords({ cib, state }: MonView): readonly FailureRecord[] {
  return state.failedOperations.map((failed) => {
    const own = state.resources.find(({ id }) => id === failed.resource);
    const id = own?.anonymous === true ? own.configId : failed.resource;
    const key = `${id}_${failed.task}_${failed.intervalMs}`;
    const found = historyOf(cib, failed.node)
      .flatMap(({ operations }) => operations)
      .find((one) => one.key === key && one.rc === failed.rc);
    return { ...failed, key, call: found?.call ?? 0, queueMs: found?.queueMs ?? "0" };
  });
}

export function failureDetails(view: MonView, time: TimeText): string[] {
  return failureRecords(view).flatMap((one) => {
    const reason = one.exitReason === "" ? "" : `, exitreason='${one.exitReason}'`;
    const at = one.atMs === null ? "" : `, last-rc-change='${time(one.atMs)}'`;
    const facts = `call=${one.call}, status='${one.status}'${reason}${at}`;
    const took = `queued=${one.queueMs}ms, exec=${one.execMs ?? 0}ms`;
    const code = `'${ocfExitName(one.rc)}' (${one.rc})`;
    return bullet(1, `${one.key} on ${one.node} ${code}: ${facts}, ${took}`);
  });
}
