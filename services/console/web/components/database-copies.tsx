import type { VNode } from "preact";
import { useCluster, useStateRevision } from "../state/cluster.ts";
import { useRead } from "../state/use-read.ts";
import { Badge } from "./badge.tsx";
import { Section, Table } from "./layout.tsx";
import { Await } from "./states.tsx";
import { Command, Links, Message } from "./text.tsx";

/** Each read has every node check its server. */
const PERIOD_MS = 30_000;

/** `resource` is the database's primitive or its clone. */
export function DatabaseCopies({ resource }: { resource: string }): VNode {
  const revision = `${Math.floor(useCluster().overview.atMs / PERIOD_MS)} ${useStateRevision()}`;
  const loaded = useRead("databases", {}, { revision, restMs: 3_000 });
  const own = loaded.data?.find(({ name, clone }) => name === resource || clone === resource);
  return (
    <Section
      title="Copies"
      actions={own && <Command line={`quorate database status ${own.name}`} />}
    >
      <Await loaded={loaded} what="the copies">
        {() => (
          <>
            <Table kind="run folding" columns={["Node", "Role", "Details"]}>
              {own?.copies.map(({ node, details, ...condition }) => (
                <tr key={node}>
                  <th scope="row">
                    <Links to="nodes" names={[node]} />
                  </th>
                  <td>
                    <Badge {...condition} />
                  </td>
                  <td>{details}</td>
                </tr>
              ))}
            </Table>
            {own?.notes.map(({ text, remedy }) => (
              <p class="entry">
                <Message text={remedy === "" ? text : `${text}. ${remedy}`} />
              </p>
            ))}
          </>
        )}
      </Await>
    </Section>
  );
}
