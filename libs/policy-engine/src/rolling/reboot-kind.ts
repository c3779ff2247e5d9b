/** The steps of `quorate rolling reboot`. The node carries them out itself: see node-tasks.ts. */
import type { TaskAction, TaskReport } from "@quorate/replica";
import { ENDING_BOOT, type RunKind, type TurnContext, type Verdict } from "./run-kind.ts";
import { firstShortfall } from "./run-nodes.ts";

/** The node ends a hook that takes too long, and needs this much more time to report that. */
const REPORT_GRACE_MS = 60_000;

export const REBOOT: RunKind = { prepare, step };

function prepare(context: TurnContext): Verdict {
  const { run, turn } = context;
  if (!run.options.ifNeeded) return { kind: "done" };
  if (turn.step === "") return order(context, "needed", "asking whether it needs work");
  const report = reportOf(context);
  if (report === null) return { kind: "wait", text: `${turn.node} to say whether it needs work` };
  if (report.outcome === "failed") return { kind: "halt", reason: report.detail };
  return report.outcome === "no" ? { kind: "skip", detail: "not needed" } : { kind: "done" };
}

function step(context: TurnContext): Verdict {
  const { replica, run, turn } = context;
  const { node } = turn;
  const { hook, ifNeeded, hookTimeoutMs } = run.options;
  const report = reportOf(context);
  if (report?.outcome === "failed") return { kind: "halt", reason: report.detail };
  const record = replica.nodes.get(node);
  const isRebooting = turn.step === "reboot" && report !== null;
  if (record?.condition !== "member" || record.bootId !== turn.bootId) {
    if (isRebooting)
      return { kind: "done", detail: "rebooted", facts: { [ENDING_BOOT]: turn.bootId } };
    return { kind: "halt", reason: `${node} went down before its reboot was due` };
  }
  if (isRebooting) return { kind: "wait", text: `${node} to shut down` };
  const shortfall = firstShortfall(replica, context.unreachable);
  const isHookRunning = report?.outcome === "started";
  if (run.state === "aborting" && !isHookRunning) return { kind: "done" };
  if (turn.step === "" && hook !== "") return order(context, "hook", `running the hook ${hook}`);
  if (isHookRunning) {
    const timeoutMs = hookTimeoutMs + REPORT_GRACE_MS;
    return { kind: "wait", text: `the hook ${hook} on ${node}`, timeoutMs };
  }
  // The node begins neither a hook nor a reboot while another node falls short
  if (turn.step !== "" && report === null)
    return { kind: "wait", text: shortfall ?? `an answer from ${node}` };
  if (turn.step === "hook" && ifNeeded)
    return order(context, "needed", "asking whether it needs a reboot");
  if (report?.outcome === "no") return { kind: "done", detail: "no reboot was needed" };
  return order(context, "reboot", "rebooting");
}

function order({ turn }: TurnContext, action: TaskAction, text: string): Verdict {
  return { kind: "next", step: action, text, task: { action, nodes: [turn.node] } };
}

function reportOf({ run, turn }: TurnContext): TaskReport | null {
  return run.reports.find(({ node }) => node === turn.node) ?? null;
}
