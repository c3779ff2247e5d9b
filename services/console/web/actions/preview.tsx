import type { ActionPreview } from "@quorate/client";
import type { VNode } from "preact";
import type { Tone } from "../../src/model/condition.ts";
import { Badge } from "../components/badge.tsx";
import { Changes } from "../components/changes.tsx";
import { Notice } from "../components/states.tsx";

/** All other tasks interrupt a service briefly. */
const TONES: Readonly<Record<string, Tone>> = {
  Start: "ok",
  Promote: "ok",
  Stop: "critical",
  Fence: "critical",
};

export function Preview({ steps, changes, warnings }: ActionPreview): VNode {
  return (
    <>
      <div>
        <h3>What the cluster would do</h3>
        {steps.length === 0 && <p>Nothing would stop, start or move.</p>}
        <ul class="planned">
          {steps.map(({ task, text }) => (
            <li>
              <Badge label={task} tone={TONES[task] ?? "warning"} /> {text}
            </li>
          ))}
        </ul>
      </div>
      {warnings.length > 0 && <Notice tone="warning" title="Warning" messages={warnings} />}
      {changes.length > 0 && (
        <div>
          <h3>Configuration</h3>
          <Changes changes={changes} />
        </div>
      )}
    </>
  );
}
