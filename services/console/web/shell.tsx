/** The frame around every page: the header, the live connection and the action dialog. */
import type { VNode } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { SessionInfo } from "../src/model/responses.ts";
import { ActionDialog } from "./actions/action-dialog.tsx";
import { Badge } from "./components/badge.tsx";
import { ConnectionBanner } from "./components/connection-banner.tsx";
import { Loading, Notice } from "./components/states.tsx";
import { CurrentPage } from "./pages/current-page.tsx";
import { type ApiError, post } from "./state/api.ts";
import { ClusterContext, type Proposal } from "./state/cluster.ts";
import { useLive } from "./state/live.ts";
import { href, useRoute } from "./state/route.ts";
import { useRead } from "./state/use-read.ts";

const TABS = {
  "": "Overview",
  readiness: "Readiness",
  rolling: "Rolling work",
  incidents: "Incidents",
  events: "Events",
  changes: "Changes",
  settings: "Settings",
};
const TOAST_MS = 4_000;

export function Shell(props: {
  session: SessionInfo;
  onLoggedOut: (notice: string | null) => void;
}): VNode {
  const { path } = useRoute();
  const live = useLive();
  const { overview, isDisconnected, failures, events } = live;
  const [proposal, propose] = useState<Proposal | null>(null);
  const [toast, announce] = useState("");
  // A failed stream may mean that the session has ended. Roles and console URLs can change too
  const changed = events.find(({ type }) => /^(?:cib\.|cluster\.document-)changed$/.test(type));
  const revision = `${failures} ${changed?.index}`;
  const { data: session = props.session, error } = useRead("session", {}, { revision });
  useEffect(() => {
    if (error?.status === 401) props.onLoggedOut("Your session has ended.");
  }, [error]);
  useEffect(() => propose(null), [path.join("/")]);
  useEffect(() => {
    const timer = setTimeout(() => announce(""), TOAST_MS);
    return () => clearTimeout(timer);
  }, [toast]);

  function logOut(): Promise<void> {
    return post("logout", {}).then(
      () => props.onLoggedOut(null),
      ({ message }: ApiError) =>
        props.onLoggedOut(
          `The session may still be valid (${message}). Run \`quorate console logout\`.`,
        ),
    );
  }

  return (
    <>
      <header>
        <span class="brand">
          Quorate <span class="muted">{overview?.cluster}</span>
        </span>
        <nav aria-label="Views">
          {Object.entries(TABS).map(([page, label]) => (
            <a href={href([page])} aria-current={page === path[0] ? "page" : undefined}>
              {label}
            </a>
          ))}
        </nav>
        <span class="connection">
          {overview && !isDisconnected ? (
            <Badge label={`Live from ${overview.node}`} tone="ok" />
          ) : (
            <Badge label="Connecting" tone="busy" />
          )}
        </span>
        <span class="user">
          {session.user} <span class="muted">{session.roles.join(", ")}</span>
        </span>
        <button type="button" onClick={logOut}>
          Log out
        </button>
      </header>
      <main>
        {!overview && !isDisconnected && <Loading what="the cluster" />}
        {!overview && isDisconnected && (
          <Notice tone="critical" title="No status from this node">
            <p>Check that Quorate runs on it, and that no proxy buffers the console's responses.</p>
          </Notice>
        )}
        {overview && (
          <ClusterContext.Provider value={{ ...live, overview, session, propose, announce }}>
            <ConnectionBanner />
            <div class={isDisconnected ? "page stale" : "page"}>
              <CurrentPage key={path.join("/")} path={path} />
            </div>
            {proposal && <ActionDialog proposal={proposal} onClose={() => propose(null)} />}
          </ClusterContext.Provider>
        )}
        <div class="toast" role="status">
          {toast && <p>{toast}</p>}
        </div>
      </main>
    </>
  );
}
