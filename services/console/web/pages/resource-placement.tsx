/** Why a resource runs where it does, with the score of each node. */
import type { Assignment, Explanation } from "@quorate/client";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { Section, Table } from "../components/layout.tsx";
import { Select } from "../components/select.tsx";
import { Await } from "../components/states.tsx";
import { Links, Output } from "../components/text.tsx";
import { scoreText } from "../format.ts";
import { useStateRevision } from "../state/cluster.ts";
import { useRead } from "../state/use-read.ts";

export function Placement({ resource }: { resource: string }): VNode {
  const options = { revision: useStateRevision(), restMs: 1_000 };
  const placement = useRead("placement", { resource }, options);
  const history = useRead("why", { resource }, options);
  return (
    <Section title="Placement" aside={placement.isOutdated && "updating"}>
      <Await loaded={placement} what="the placement">
        {(data) => <Scores {...data} />}
      </Await>
      <details class="entry">
        <summary>The last decision</summary>
        <Await loaded={history} what="the last decision">
          {(lines) => <Output label={`quorate why ${resource}`} text={lines.join("\n")} />}
        </Await>
      </details>
    </Section>
  );
}

function Scores({ answer, assignments, lines }: Explanation): VNode {
  const [member, setMember] = useState("");
  const shown = assignments.find(({ resource }) => resource === member) ?? assignments[0];
  return (
    <>
      <div class="body stack">
        {answer !== "there" && (
          <Output
            label={answer === "coming" ? "What happens next" : "Why it is not running"}
            text={lines.join("\n")}
          />
        )}
        {assignments.length > 1 && (
          <Select
            label="Scores of"
            value={shown?.resource}
            choices={assignments.map(({ resource }) => resource)}
            onChange={setMember}
          />
        )}
        {shown?.to && (
          <p>
            Assigned to <strong>{shown.to}</strong>: {shown.reason}
          </p>
        )}
      </div>
      {shown && shown.candidates.length > 0 && <Candidates {...shown} />}
    </>
  );
}

function Candidates({ candidates, to }: Assignment): VNode {
  return (
    <Table kind="scores folding" columns={["Node", "Score", "Reasons"]}>
      {candidates.map(({ node, score, terms, excluded }) => (
        <tr key={node}>
          <th scope="row">
            <Links to="nodes" names={[node]} /> {node === to && <span class="tag">chosen</span>}
          </th>
          <td>
            {scoreText(score)} {excluded && <span class="muted">excluded</span>}
          </td>
          <td>
            {terms.map((term) => (
              <p>
                {term.text} <span class="muted">({scoreText(term.score)})</span>
              </p>
            ))}
            {excluded && !terms.some(({ text }) => text === excluded) && <p>{excluded}</p>}
            {!excluded && terms.length === 0 && <span class="muted">No preference</span>}
          </td>
        </tr>
      ))}
    </Table>
  );
}
