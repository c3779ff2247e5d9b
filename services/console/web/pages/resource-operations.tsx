/** A resource's recent operations, with the agent's output and the evidence from a hang. */
import type { OperationRecord } from "@quorate/client";
import type { VNode } from "preact";
import { Badge } from "../components/badge.tsx";
import { Page, Section } from "../components/layout.tsx";
import { Await, Empty, Notice } from "../components/states.tsx";
import { Message, Output, Time } from "../components/text.tsx";
import { durationText } from "../format.ts";
import { useEventRevision } from "../state/cluster.ts";
import { href } from "../state/route.ts";
import { useRead } from "../state/use-read.ts";

const OCF_NOT_RUNNING = 7;

export function ResourceLogPage({ resource }: { resource: string }): VNode {
  return (
    <Page
      title={`Log of ${resource}`}
      actions={<a href={href(["resources", resource])}>Go to {resource}</a>}
    >
      <Operations resource={resource} />
    </Page>
  );
}

export function Operations({ resource }: { resource: string }): VNode {
  const revision = useEventRevision(({ type }) => type.startsWith("resource."));
  const log = useRead("operations", { resource }, { revision, restMs: 2_000 });
  return (
    <Section
      title="Recent operations"
      actions={
        <button type="button" onClick={log.retry}>
          Refresh
        </button>
      }
    >
      <Await loaded={log} what="the operations">
        {({ records, silentNodes }) => (
          <>
            {silentNodes.length > 0 && (
              <Notice tone="warning" title={`No answer from ${silentNodes.join(", ")}`} />
            )}
            {records.length === 0 && <Empty>No operations are recorded.</Empty>}
            {records.map((record) => (
              <Operation
                key={`${record.node} ${record.resource} ${record.startedAtMs}`}
                record={record}
                isOpen={record === records.find(({ isFailure }) => isFailure)}
              />
            ))}
          </>
        )}
      </Await>
    </Section>
  );
}

function Operation({ record, isOpen }: { record: OperationRecord; isOpen: boolean }): VNode {
  const { node, resource, task, intervalMs, rc, exitReason, stdout, stderr, evidence } = record;
  return (
    <details class="entry" open={isOpen}>
      <summary>
        <Time atMs={record.startedAtMs} />
        <Result {...record} />
        <span>
          {task === "monitor" && intervalMs === 0 ? "probe" : task} {resource} on {node}
        </span>
        <span class="muted">{durationText(record.elapsedMs)}</span>
      </summary>
      <div class="stack">
        <p>{exitReason ? <Message text={exitReason} /> : `Exit code ${rc}`}</p>
        {evidence.length > 0 && (
          <Output label="Processes at the timeout" text={evidence.join("\n")} />
        )}
        {stdout && <Output label="Standard output" text={stdout} />}
        {stderr && <Output label="Standard error" text={stderr} />}
        {!stdout && !stderr && <p class="muted">The agent printed nothing.</p>}
      </div>
    </details>
  );
}

function Result({ status, rc, isFailure }: OperationRecord): VNode {
  if (status === "timeout") return <Badge label="Timed out" tone="critical" />;
  if (isFailure) return <Badge label="Failed" tone="critical" />;
  if (status !== "done") return <Badge label={status} tone="off" />;
  return rc === OCF_NOT_RUNNING ? (
    <Badge label="Not running" tone="off" />
  ) : (
    <Badge label="OK" tone="ok" />
  );
}
