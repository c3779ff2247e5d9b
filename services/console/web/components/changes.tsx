import type { ConfigChange } from "@quorate/client";
import type { VNode } from "preact";
import { withVisibleEnds } from "../format.ts";

/** The difference between two configurations. */
export function Changes({ changes }: { changes: readonly ConfigChange[] }): VNode {
  return (
    <ul class="changes">
      {changes.map(({ kind, subject, setting, before, after }) => (
        <li>
          <strong>{subject}</strong>{" "}
          <span class="muted">{kind === "changed" ? setting : kind}</span>
          {before && <del>− {withVisibleEnds(before)}</del>}
          {after && <ins>+ {withVisibleEnds(after)}</ins>}
        </li>
      ))}
    </ul>
  );
}
