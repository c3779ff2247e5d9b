/** Describes what the cluster would do after a change. Pure. */
import { type ChangeEffect, fencingText, stepTexts } from "@quorate/policy-engine";
import { placeOfMove } from "@quorate/status-view";
import { localMomentText } from "@quorate/terminal";

/** Returns no line if no resource would be affected. */
export function effectLines(effect: ChangeEffect, nowMs: number): readonly string[] {
  const { fencing, actions, dropped, moves } = effect;
  const fenced = new Set(fencing.map(({ node }) => node));
  return [
    ...fencing.map((one) => `would ${fencingText(one)}`),
    ...stepTexts(actions, fenced).map((text) => `would ${text}`),
    ...stepTexts(dropped, fenced).map((text) => `would no longer ${text}`),
    ...moves.map((move) => {
      const end = move.endMs === null ? "it is cleared" : localMomentText(move.endMs, nowMs);
      return `would keep ${move.resource} ${placeOfMove(move)} until ${end}`;
    }),
  ];
}

/** Returns the fields of a dry run's JSON output. A null effect is an empty one. */
export function effectJson(effect: ChangeEffect | null, nowMs: number): object {
  const { fencing = [], actions = [], dropped = [], warnings = [] } = effect ?? {};
  const changes = effect === null ? [] : effectLines(effect, nowMs);
  return { changes, fencing, actions, dropped, ...(warnings.length === 0 ? {} : { warnings }) };
}
