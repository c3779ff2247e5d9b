/** Builds the command with which the DC changes a run. */
import type { RunProgress } from "@quorate/replica";
import type { CommandDraft } from "../io/request-command.ts";
import type { RunInput } from "./run-kind.ts";

type Changes = Partial<Omit<RunProgress, "kind" | "basis">>;

export function progress({ replica, run, dc, wallMs }: RunInput, changes: Changes): CommandDraft {
  const { revision, state, reason, turn, facts } = run;
  const basis = { revision, view: replica.view.id };
  const unchanged = {
    kind: "progress",
    basis,
    state,
    reason,
    turn,
    finished: null,
    facts,
  } as const;
  return { kind: "rolling", atMs: wallMs, by: dc, change: { ...unchanged, ...changes } };
}
