/** Says that the page may be out of date, and links to the consoles of the other nodes. */
import type { VNode } from "preact";
import { otherConsoles, stalenessOf } from "../../src/model/other-consoles.ts";
import { useCluster } from "../state/cluster.ts";
import { href } from "../state/route.ts";
import { Notice } from "./states.tsx";
import { Time } from "./text.tsx";

export function ConnectionBanner(): VNode | null {
  const { overview, isDisconnected, session } = useCluster();
  const title = stalenessOf(overview, isDisconnected);
  if (title === null) return null;
  const others = otherConsoles(overview, session.consoles);
  /**
   * The ticket is not in the link itself, so that copying the link does not copy the login. The
   * other node may not answer, and this page could not be loaded again, so it stays open.
   */
  function follow(event: MouseEvent, url: string): void {
    event.preventDefault();
    open(url + href(["login", session.spareTicket], { next: location.hash }), "_blank", "noopener");
  }
  return (
    <div class="banner">
      <Notice tone="critical" title={title}>
        {isDisconnected ? (
          <p>
            This page shows the state at <Time atMs={overview.atMs} />, and keeps trying to
            reconnect.
          </p>
        ) : (
          <p>It knows only what runs on itself. Other nodes may have quorum and a newer state.</p>
        )}
        {others.length > 0 && (
          <p class="row">
            Open this page on
            {others.map(({ node, url }) => (
              <a href={url + location.hash} onClick={(event) => follow(event, url)}>
                {node}
              </a>
            ))}
          </p>
        )}
      </Notice>
    </div>
  );
}
