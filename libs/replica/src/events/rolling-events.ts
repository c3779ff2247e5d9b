/** Derives the events of a rolling run from two of its consecutive states. */
import type { WallMs } from "@quorate/core";
import { type EventDraft, draft } from "../state/event-draft.ts";
import { type RollingRun, runCommand, runTitle } from "../state/rolling-run.ts";

interface Cause {
  readonly atMs: WallMs;
  readonly by: string;
}

export function runEvents(
  before: RollingRun | null,
  run: RollingRun,
  cause: Cause,
): readonly EventDraft[] {
  if (before?.id !== run.id) {
    const nodes = run.nodes.map(({ node }) => node).join(" ");
    const message = `${cause.by} started a ${runTitle(run)} ${run.work === null ? "of" : "on"} ${nodes}`;
    const data = { ...nameOf(run), by: cause.by, nodes, hook: run.options.hook };
    return [draft("cluster.rolling-started", "info", cause.atMs, message, { data })];
  }
  return [
    ...progressEvents(before, run, cause),
    ...(before.state === run.state ? [] : stateEvents(run, cause)),
  ];
}

function progressEvents(before: RollingRun, run: RollingRun, { atMs }: Cause): EventDraft[] {
  const event = (node: string, phase: string, text: string): EventDraft =>
    draft("cluster.rolling-progress", "info", atMs, `The ${runTitle(run)} on ${node}: ${text}`, {
      node,
      data: { ...nameOf(run), phase },
    });
  const finished = run.nodes.find((one, at) => one.outcome !== before.nodes[at]?.outcome);
  if (finished !== undefined && run.work === null) {
    const { node, outcome, detail } = finished;
    return [event(node, outcome, detail === "" ? outcome : `${outcome} (${detail})`)];
  }
  const { turn } = run;
  if (turn === null || run.state === "halted" || turn.activity === "") return [];
  const isSame = turn.phase === before.turn?.phase && turn.step === before.turn.step;
  return isSame ? [] : [event(turn.node, turn.phase, turn.activity)];
}

function stateEvents(run: RollingRun, { atMs, by }: Cause): EventDraft[] {
  const title = runTitle(run);
  const { reason, turn } = run;
  const data = nameOf(run);
  switch (run.state) {
    case "running": {
      const about = { data: { ...data, by } };
      return [draft("cluster.rolling-resumed", "info", atMs, `${by} resumed the ${title}`, about)];
    }
    case "paused": {
      const about = { data: { ...data, by } };
      return [draft("cluster.rolling-paused", "info", atMs, `${by} paused the ${title}`, about)];
    }
    case "halted": {
      const command = runCommand(run);
      const message = `The ${title} has halted: ${reason}. Run \`${command} resume\` or \`${command} abort\``;
      const about = { ...(turn === null ? {} : { node: turn.node }), data: { ...data, reason } };
      return [draft("cluster.rolling-halted", "error", atMs, message, about)];
    }
    case "aborting":
      return [];
    case "aborted": {
      const about = { data: { ...data, reason } };
      return [draft("cluster.rolling-aborted", "info", atMs, `The ${title} was ${reason}`, about)];
    }
    case "completed":
      return [
        draft("cluster.rolling-completed", "info", atMs, `The ${title} is complete`, { data }),
      ];
  }
}

function nameOf({ id, kind }: RollingRun): { readonly run: string; readonly kind: string } {
  return { run: String(id), kind };
}
