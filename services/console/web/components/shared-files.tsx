import type { VNode } from "preact";
import { worstFirst } from "../../src/model/problems-first.ts";
import { useEventRevision, useStateRevision } from "../state/cluster.ts";
import { useRead } from "../state/use-read.ts";
import { Badge } from "./badge.tsx";
import { Section, Table } from "./layout.tsx";
import { Await, Empty } from "./states.tsx";
import { Command } from "./text.tsx";

export function SharedFiles(): VNode {
  const pushed = useEventRevision(({ type }) => type.startsWith("cluster."));
  const revision = `${pushed} ${useStateRevision()}`;
  const loaded = useRead("files", {}, { revision, restMs: 3_000 });
  const hasFault = loaded.data?.some(({ tone }) => tone !== "ok");
  return (
    <Section title="Shared files" actions={hasFault && <Command line="quorate file diff" />}>
      <Await loaded={loaded} what="the shared files">
        {(files) =>
          files.length === 0 ? (
            <Empty>No files are shared.</Empty>
          ) : (
            <Table kind="files folding" columns={["File", "State", "Details"]}>
              {worstFirst(files).map(({ path, faults, ...condition }) => (
                <tr key={path}>
                  <th scope="row">
                    <code>{path}</code>
                  </th>
                  <td>
                    <Badge {...condition} />
                  </td>
                  <td>{faults.join("; ")}</td>
                </tr>
              ))}
            </Table>
          )
        }
      </Await>
    </Section>
  );
}
