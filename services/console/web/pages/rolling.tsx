/** The current or last rolling reboot, drill or database run. */
import type { RollingRun } from "@quorate/client";
import type { VNode } from "preact";
import { progressOf } from "../../src/model/run-progress.ts";
import { RunControls } from "../actions/run-controls.tsx";
import { Badge } from "../components/badge.tsx";
import { EventTable } from "../components/event-table.tsx";
import { Facts, Page, Section, Table } from "../components/layout.tsx";
import { Await, Empty, Notice } from "../components/states.tsx";
import { Command, Links, Message, Time } from "../components/text.tsx";
import { useCluster, useEventRevision } from "../state/cluster.ts";
import { useRead } from "../state/use-read.ts";

const EVENT_PREFIX = "cluster.rolling-";

function useRunRevision(): string {
  return useEventRevision(({ type }) => type.startsWith(EVENT_PREFIX));
}

export function RollingPage(): VNode {
  // The reason for a wait can change without an event, so each new status reloads the run too
  const revision = `${useRunRevision()} ${useCluster().overview.atMs}`;
  const loaded = useRead("run", {}, { revision });
  const progress = loaded.data && progressOf(loaded.data);
  return (
    <Page
      title={progress?.title ?? "Rolling work"}
      aside={
        progress && (
          <span role="status">
            <Badge {...progress} />
          </span>
        )
      }
      actions={progress && <RunControls key={loaded.data?.id} progress={progress} />}
    >
      <Await loaded={loaded} what="the run">
        {(run) =>
          run ? (
            <Run run={run} />
          ) : (
            <div class="card">
              <Empty>
                Nothing has run yet. <code>quorate rolling reboot</code> patches and reboots the
                nodes one at a time, and <code>quorate drill</code> tries a failover of each.
              </Empty>
            </div>
          )
        }
      </Await>
    </Page>
  );
}

/** Points to a run that has not ended, which explains why nodes are drained or down. */
export function RunNotice(): VNode | null {
  const { data: run } = useRead("run", {}, { revision: useRunRevision() });
  const progress = run && progressOf(run);
  if (!progress?.isOpen) return null;
  const { title, label, tone, finishedCount, totalCount, unit } = progress;
  return (
    <Notice tone={tone} title={`${title}: ${label.toLowerCase()}`}>
      <p>
        {finishedCount} of {totalCount} {unit} finished. <a href="#/rolling">Show the progress</a>
      </p>
    </Notice>
  );
}

function Run({ run }: { run: RollingRun }): VNode {
  const { id, by, startedAtMs, endedAtMs, options, reason } = run;
  const { label, tone, statusCommand, finishedCount, totalCount, unit, nodes } = progressOf(run);
  const events = useRead("events", { type: `${EVENT_PREFIX}*` }, { revision: useRunRevision() });
  return (
    <>
      {reason && <Notice tone={tone} title={label} messages={[reason]} />}
      <Facts
        items={{
          [unit === "nodes" ? "Nodes finished" : "Steps finished"]:
            `${finishedCount} of ${totalCount}`,
          "Started by": by,
          Started: <Time atMs={startedAtMs} />,
          ...(endedAtMs !== null && { Ended: <Time atMs={endedAtMs} /> }),
          ...(options.hook && { Hook: options.hook }),
        }}
      />
      <Section title="Nodes" actions={<Command line={statusCommand} />}>
        <Table kind="run folding" columns={["Node", "State", "Details"]}>
          {nodes.map((one) => (
            <tr key={one.node}>
              <th scope="row">
                <Links to="nodes" names={[one.node]} />
              </th>
              <td>
                <Badge {...one} />
              </td>
              <td>
                <Message text={one.detail} />
              </td>
            </tr>
          ))}
        </Table>
      </Section>
      <Section title="Events">
        <Await loaded={events} what="the events">
          {(page) => (
            <EventTable events={page.events.filter(({ data }) => data["run"] === String(id))} />
          )}
        </Await>
      </Section>
    </>
  );
}
