/** The whole report of `quorate readiness`. */
import type { Readiness } from "@quorate/client";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { DomainTable } from "../components/domain-readiness.tsx";
import { Page, Section } from "../components/layout.tsx";
import { ReadinessBadge, ReadinessTable } from "../components/readiness.tsx";
import { Await, Notice } from "../components/states.tsx";
import { Command, Message } from "../components/text.tsx";
import { type ApiError, post } from "../state/api.ts";
import { useCluster, useReadiness } from "../state/cluster.ts";

export function ReadinessPage(): VNode {
  const { isDisconnected, announce } = useCluster();
  const readiness = useReadiness();
  const [isChecking, setChecking] = useState(false);
  async function check(): Promise<void> {
    setChecking(true);
    await post<{ asksDevices: boolean }>("check", {}).then(
      ({ asksDevices }) =>
        asksDevices || announce("Only an administrator can ask the fence devices"),
      ({ message }: ApiError) => announce(message),
    );
    readiness.retry();
    setChecking(false);
  }
  return (
    <Page
      title="Failover readiness"
      aside={
        <ReadinessBadge loaded={{ ...readiness, isOutdated: readiness.isOutdated || isChecking }} />
      }
      actions={
        <button type="button" disabled={isChecking || isDisconnected} onClick={check}>
          {isChecking ? "Checking…" : "Check now"}
        </button>
      }
    >
      <Await loaded={readiness} what="the readiness">
        {(report) => <Report {...report} />}
      </Await>
      <p class="muted">
        Simulated: follows from the configuration. Checked: a machine or a device was asked.
        Drilled: really tried by <code>quorate drill</code>.
      </p>
    </Page>
  );
}

function Report({ nodes, domains, warnings, notChecked }: Readiness): VNode {
  return (
    <>
      {warnings.length > 0 && <Notice tone="warning" title="Warning" messages={warnings} />}
      {domains.length > 0 && (
        <Section title="Loss of each failure domain">
          <DomainTable domains={domains} />
        </Section>
      )}
      <Section title="Loss of each node" actions={<Command line="quorate readiness" />}>
        <ReadinessTable nodes={nodes} />
      </Section>
      {notChecked.length > 0 && (
        <Section title="Not checked" aside="these are not failures">
          <ul class="list">
            {notChecked.map(({ resources, nodes: names, reason }) => (
              <li>
                {resources.join(", ")} on {names.join(", ")}: <Message text={reason} />
              </li>
            ))}
          </ul>
        </Section>
      )}
    </>
  );
}
