/** A list of problems or notes, each with its command. */
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import type { ProblemRow } from "../../src/model/problems.ts";
import { ActionButton } from "../actions/action-button.tsx";
import { Badge } from "./badge.tsx";
import { SEVERITIES } from "./event-table.tsx";
import { Section } from "./layout.tsx";
import { Command, Message } from "./text.tsx";

export const PROBLEMS_SHOWN = 5;

export function Conditions({ title, rows }: { title: string; rows: readonly ProblemRow[] }): VNode {
  const [limit, setLimit] = useState(PROBLEMS_SHOWN);
  const showAll = (
    <button type="button" onClick={() => setLimit(Infinity)}>
      Show all
    </button>
  );
  return (
    <Section title={title} aside={rows.length} actions={rows.length > limit && showAll}>
      <ul class="list problems">
        {rows.slice(0, limit).map(({ severity, accepted, text, command, action }) => (
          <li>
            <Badge {...SEVERITIES[severity]} {...(accepted && { label: "Accepted" })} />
            <p>
              <Message text={text} />
            </p>
            {command !== null && (
              <div class="row">
                <Command line={command} />
                {action && <ActionButton {...action} />}
              </div>
            )}
          </li>
        ))}
      </ul>
    </Section>
  );
}
