/** Says that the page may be out of date, and links to the consoles of the other nodes. */
import type { VNode } from "preact";
import { useCluster } from "../state/cluster.ts";
import { Notice } from "./states.tsx";
import { Time } from "./text.tsx";

export function ConnectionBanner(): VNode | null {
  const { overview, isDisconnected, session } = useCluster();
  const { node, haveQuorum, atMs } = overview;
  if (haveQuorum && !isDisconnected) return null;
  const others = session.consoles.filter((other) => other.node !== node);
  /** The ticket is not in the link itself, so that copying the link does not copy the login. */
  function open(event: MouseEvent, url: string): void {
    event.preventDefault();
    location.assign(`${url}#/login/${session.spareTicket}`);
  }
  return (
    <Notice
      tone="critical"
      title={isDisconnected ? `No connection to ${node}` : `${node} has no quorum`}
    >
      {isDisconnected ? (
        <p>
          This page shows the state at <Time atMs={atMs} />, and keeps trying to reconnect.
        </p>
      ) : (
        <p>This page shows what {node} last knew. Other nodes may have quorum and a newer state.</p>
      )}
      {others.length > 0 && (
        <p class="row">
          Open the console on
          {others.map(({ node: name, url }) => (
            <a href={url} onClick={(event) => open(event, url)}>
              {name}
            </a>
          ))}
        </p>
      )}
    </Notice>
  );
}
