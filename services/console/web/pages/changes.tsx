/** The history of the configuration. */
import type { Revision } from "@quorate/client";
import type { VNode } from "preact";
import { ActionButton } from "../actions/action-button.tsx";
import { Changes } from "../components/changes.tsx";
import { Page } from "../components/layout.tsx";
import { Await, Empty } from "../components/states.tsx";
import { Command, Time } from "../components/text.tsx";
import { countText, versionText } from "../format.ts";
import { useCluster } from "../state/cluster.ts";
import { href, useRoute } from "../state/route.ts";
import { useRead } from "../state/use-read.ts";

const CHANGES_SHOWN = 4;

export function ChangesPage(): VNode {
  const { version } = useCluster().overview;
  const { limit = "50" } = useRoute().query;
  const loaded = useRead("versions", { limit }, { revision: version });
  return (
    <Page title="Configuration changes">
      <div class="card">
        <Await loaded={loaded} what="the history">
          {({ revisions }) => (
            <>
              {revisions.length === 0 && <Empty>No changes are recorded yet.</Empty>}
              <ol class="list">
                {revisions.map((revision) => (
                  <Entry key={revision.index} {...revision} />
                ))}
              </ol>
            </>
          )}
        </Await>
      </div>
      {loaded.data?.hasMore && (
        <div class="actions">
          <a class="button" href={href(["changes"], { limit: "1000" })}>
            Show all
          </a>
        </div>
      )}
    </Page>
  );
}

function Entry({ version, previous, atMs, by, changes, omitted }: Revision): VNode {
  const isCurrent = useCluster().overview.version === versionText(version);
  const rest = changes.slice(CHANGES_SHOWN);
  return (
    <li class="stack">
      <div class="heading">
        <h2>Version {versionText(version)}</h2>
        {isCurrent && <span class="tag">current</span>}
        <span>{by}</span>
        <Time atMs={atMs} />
        <div class="actions">
          <ActionButton
            kind="revert"
            version={previous}
            label={`Revert to ${versionText(previous)}`}
          />
        </div>
      </div>
      <Changes changes={changes.slice(0, CHANGES_SHOWN)} />
      {rest.length > 0 && (
        <details>
          <summary>{countText(rest.length + omitted, "more change")}</summary>
          <Changes changes={rest} />
          {omitted > 0 && (
            <p>
              For the rest:{" "}
              <Command line={`quorate cib diff ${versionText(previous)} ${versionText(version)}`} />
            </p>
          )}
        </details>
      )}
    </li>
  );
}
