/** An incident as one lane for each node. The bars only illustrate the text beside them. */
import type { VNode } from "preact";
import type { Phase } from "../../src/model/budget-use.ts";
import type { Span, Timeline } from "../../src/model/timeline.ts";
import { durationText } from "../format.ts";

const TICKS_MAX = 5;
const LONG_STEPS_S = [10, 15, 30, 60, 120, 300, 600, 1_800, 3_600];
const STEPS_MS = [
  10,
  20,
  50,
  100,
  250,
  500,
  1_000,
  2_000,
  5_000,
  ...LONG_STEPS_S.map((s) => s * 1_000),
];

export function TimelineChart({
  timeline: { startMs, endMs, lanes },
}: {
  timeline: Timeline;
}): VNode {
  const lengthMs = endMs - startMs + 1;
  const stepMs = STEPS_MS.find((step) => step * TICKS_MAX >= lengthMs) ?? lengthMs;
  const ticks = Math.ceil(lengthMs / stepMs);
  return (
    <div class="timeline" style={{ "--ticks": String(ticks) }}>
      <div class="step axis" aria-hidden="true">
        <div class="track">
          {Array.from({ length: ticks }, (_, at) => (
            <span>{at === 0 ? "0" : durationText(at * stepMs)}</span>
          ))}
        </div>
      </div>
      {lanes.map(({ node, spans }) => (
        <div class="lane" key={node}>
          <h3>{node}</h3>
          <ol aria-label={`Steps on ${node}`}>
            {spans.map((span) => (
              <Step span={span} originMs={startMs} widthMs={ticks * stepMs} />
            ))}
          </ol>
        </div>
      ))}
    </div>
  );
}

function Step({
  span,
  originMs,
  widthMs,
}: {
  span: Span;
  originMs: number;
  widthMs: number;
}): VNode {
  const { event, kind, label, startMs, endMs, details } = span;
  const offsetMs = startMs - originMs;
  const lengthMs = endMs === null ? widthMs - offsetMs : Math.max(0, endMs - startMs);
  const position = { left: percent(offsetMs, widthMs), width: percent(lengthMs, widthMs) };
  return (
    <li class="step" data-event={event}>
      <span class="label">{label}</span>
      <span class="duration">
        {endMs === null ? "no result" : lengthMs > 0 && durationText(lengthMs)}
      </span>
      <div class="track" role="img" aria-label={`Begins after ${durationText(offsetMs)}`}>
        <div class={`bar ${kind} ${endMs === null ? "open" : ""}`} style={position} />
      </div>
      {details.map((line) => (
        <span class="detail">{line}</span>
      ))}
    </li>
  );
}

export function BudgetChart({ phases }: { phases: readonly Phase[] }): VNode {
  return (
    <dl class="facts budget">
      {phases.map(({ name, usedMs, allowedMs }) => (
        <div>
          <dt>{name}</dt>
          <dd>
            {durationText(usedMs)}
            {allowedMs !== null && (
              <>
                <small>
                  {" "}
                  {usedMs > allowedMs ? "exceeds the budget of" : "of a budget of"}{" "}
                  {durationText(allowedMs)}
                </small>
                <div class="meter">
                  <div
                    class={`bar ${usedMs > allowedMs ? "failure" : ""}`}
                    style={{ width: percent(usedMs, allowedMs) }}
                  />
                </div>
              </>
            )}
          </dd>
        </div>
      ))}
    </dl>
  );
}

function percent(part: number, whole: number): string {
  return `${Math.min(100, (100 * part) / whole)}%`;
}
