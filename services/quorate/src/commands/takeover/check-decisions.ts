/** Reports in how many of Pacemaker's saved transitions Quorate decides the same. */
import type { PreflightFinding } from "@quorate/client";
import type { Handover } from "./handover.ts";
import type { Replayed } from "./node/replay-decisions.ts";
import { shortList } from "./shared-steps.ts";

export type ReplayedOnNode = Replayed & { readonly node: string };

const DETAILED_MAX = 5;

export async function replayOnAllNodes(
  handover: Handover,
  request: { readonly count: number; readonly major: number },
): Promise<readonly ReplayedOnNode[]> {
  handover.begin("replaying Pacemaker's decisions");
  const all = await handover.onAll(async (node) =>
    (await node.call("replayDecisions", request)).map((one) => ({ node: node.name, ...one })),
  );
  return all.flat();
}

export function isSameDecision({ failure, onlyPacemaker, onlyQuorate }: Replayed): boolean {
  return failure === null && onlyPacemaker.length + onlyQuorate.length === 0;
}

export function decisionRows(replayed: readonly ReplayedOnNode[]): readonly PreflightFinding[] {
  const row = { check: "decisions", node: null, level: "warning", remedy: null } as const;
  if (replayed.length === 0) return [{ ...row, text: "there is no pe-input file to replay" }];
  const others = replayed.filter((one) => !isSameDecision(one));
  const same = replayed.length - others.length;
  const text = `Quorate plans the same actions in ${same} of ${replayed.length} saved transitions`;
  return [
    { ...row, level: others.length === 0 ? "ok" : "warning", text },
    ...others.slice(0, DETAILED_MAX).map((one) => ({
      ...row,
      node: one.node,
      text: `${one.file}: ${differenceText(one)}`,
      remedy: `bzcat ${one.file} | quorate simulate -x -`,
    })),
  ];
}

function differenceText({ failure, onlyPacemaker, onlyQuorate }: Replayed): string {
  if (failure !== null) return `not compared: ${failure}`;
  const only = (name: string, actions: readonly string[]): readonly string[] =>
    actions.length === 0 ? [] : [`only ${name} would ${shortList(actions).join(", ")}`];
  return [...only("Pacemaker", onlyPacemaker), ...only("Quorate", onlyQuorate)].join("; ");
}
