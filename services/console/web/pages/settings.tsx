/** The recipients of alerts and the cluster's properties. Commands change them. */
import type { RecipientStatus } from "@quorate/client";
import { eventFilterText } from "@quorate/core";
import type { VNode } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { Condition } from "../../src/model/condition.ts";
import { Badge } from "../components/badge.tsx";
import { Page, Section, Table } from "../components/layout.tsx";
import { SharedFiles } from "../components/shared-files.tsx";
import { Await, Empty } from "../components/states.tsx";
import { Message, Time } from "../components/text.tsx";
import { useCluster } from "../state/cluster.ts";
import { useRead } from "../state/use-read.ts";

const STATES: Readonly<Record<RecipientStatus["state"], Condition>> = {
  ok: { label: "OK", tone: "ok" },
  failing: { label: "Failing", tone: "critical" },
  ended: { label: "Ended", tone: "critical" },
  incomplete: { label: "Missing on some nodes", tone: "warning" },
};
/** Deliveries raise no event, so their state is polled. */
const POLL_MS = 5_000;

export function SettingsPage(): VNode {
  return (
    <Page title="Settings">
      <Recipients />
      <SharedFiles />
      <Properties />
    </Page>
  );
}

function Recipients(): VNode {
  const loaded = useRead("recipients");
  useEffect(() => {
    const timer = setInterval(loaded.retry, POLL_MS);
    return () => clearInterval(timer);
  }, []);
  return (
    <Section title="Recipients of alerts">
      <Await loaded={loaded} what="the recipients">
        {(all) => {
          if (all.length === 0) return <Empty>The notifier has not reported its recipients.</Empty>;
          // The cluster's own archive of events alerts nobody
          const rows = all.filter(({ kind }) => kind !== "jetstream");
          if (rows.length === 0) return <Empty>No recipients are configured.</Empty>;
          return (
            <Table kind="recipients folding" columns={["Name", "Kind", "State", "Events"]}>
              {rows.map((row) => (
                <Recipient key={row.name} {...row} />
              ))}
            </Table>
          );
        }}
      </Await>
      <p class="body muted">
        <Message text="Add one with `quorate notify add FILE`, and try it with `quorate notify test`." />
      </p>
    </Section>
  );
}

function Recipient(recipient: RecipientStatus): VNode {
  const { name, kind, state, gets, later, reason, waiting, deadLetters, silences } = recipient;
  return (
    <tr>
      <th scope="row">{name}</th>
      <td class="muted">{kind}</td>
      <td>
        <Badge {...STATES[state]} />
      </td>
      <td>
        {kind !== "unknown" && <p>{kind === "heartbeat" ? "heartbeats" : eventFilterText(gets)}</p>}
        {later.length > 0 && <p class="muted">Delayed: {later.join("; ")}</p>}
        {waiting + deadLetters > 0 && (
          <p class="muted">
            {waiting} waiting, {deadLetters} undelivered
          </p>
        )}
        {reason && (
          <p>
            <Message text={reason} />
          </p>
        )}
        {silences.map((silence) => (
          <p>
            Silenced for {eventFilterText(silence.events)} until <Time atMs={silence.untilMs} /> by{" "}
            {silence.by}: {silence.reason}
          </p>
        ))}
      </td>
    </tr>
  );
}

function Properties(): VNode {
  const loaded = useRead("properties", {}, { revision: useCluster().overview.version });
  const [showsDefaults, setShowsDefaults] = useState(false);
  const toggle = (
    <button type="button" onClick={() => setShowsDefaults(!showsDefaults)}>
      {showsDefaults ? "Hide defaults" : "Show defaults"}
    </button>
  );
  return (
    <Section title="Cluster properties" actions={toggle}>
      <Await loaded={loaded} what="the properties">
        {(all) => {
          const rows = all.filter(
            ({ isDefault, hasRule }) => showsDefaults || !isDefault || hasRule,
          );
          if (rows.length === 0) return <Empty>All properties have their defaults.</Empty>;
          return (
            <Table kind="properties" columns={["Name", "Value"]}>
              {rows.map(({ name, value, isDefault, hasRule }) => (
                <tr key={name}>
                  <th scope="row">{name}</th>
                  <td>
                    {value !== null && <code>{value}</code>}{" "}
                    {isDefault && (
                      <span class="muted">{value === null ? "not set" : "default"}</span>
                    )}{" "}
                    {hasRule && <span class="tag">a rule can change it</span>}
                  </td>
                </tr>
              ))}
            </Table>
          );
        }}
      </Await>
      <p class="body muted">
        <Message text="Change one with `quorate property set NAME=VALUE`." />
      </p>
    </Section>
  );
}
