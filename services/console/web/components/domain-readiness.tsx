/** What the loss of a failure domain would do. */
import type { LossReadiness, Readiness } from "@quorate/client";
import type { VNode } from "preact";
import { causesByRemedy } from "../../src/model/readiness-summary.ts";
import { durationText } from "../format.ts";
import { useCluster } from "../state/cluster.ts";
import type { Loaded } from "../state/use-read.ts";
import { Badge } from "./badge.tsx";
import { Table } from "./layout.tsx";
import { VERDICTS } from "./readiness.tsx";
import { Links, Message, Output } from "./text.tsx";

/** Never shows an answer from before the last change. */
export function DomainBadge({
  domain,
  loaded,
}: {
  domain: string;
  loaded: Loaded<Readiness>;
}): VNode {
  const isUnknown = useCluster().isDisconnected || loaded.error !== undefined;
  const loss = isUnknown ? undefined : loaded.data?.domains.find(({ name }) => name === domain);
  return (
    <span>
      <small class="muted">Failover if lost:</small>{" "}
      {loaded.isOutdated && !isUnknown ? (
        <Badge label="Checking" tone="busy" />
      ) : (
        <Badge {...VERDICTS[loss?.verdict ?? "unknown"]} />
      )}
    </span>
  );
}

export function DomainTable({ domains }: { domains: readonly LossReadiness[] }): VNode {
  const notChecked = [...new Set(domains.flatMap((domain) => domain.notChecked))];
  return (
    <>
      <Table kind="readiness folding" columns={["If lost", "Failover", "What would happen"]}>
        {domains.map((domain) => (
          <Row key={domain.name} loss={domain} />
        ))}
      </Table>
      {notChecked.length > 0 && <p class="entry muted">Not checked: {notChecked.join("; ")}.</p>}
    </>
  );
}

function Row({ loss }: { loss: LossReadiness }): VNode {
  const { name, verdict, nodes, devices, storage, moves, maxMs, staysDown, obstacles } = loss;
  const lost = [...nodes, ...devices, ...storage.map((id) => `the storage of ${id}`)];
  const mayLoseData = obstacles.some(({ kind }) => kind === "replication");
  return (
    <tr>
      <th scope="row">{name}</th>
      <td>
        <Badge {...VERDICTS[verdict]} /> <small class="age">simulated</small>
      </td>
      <td>
        <p class="muted">Lost: {lost.join(", ")}</p>
        {staysDown.length > 0 && (
          <p>
            <Links to="resources" names={staysDown} /> would stay down
            {mayLoseData && " or lose data"}
          </p>
        )}
        {[...Map.groupBy(moves, destinationText)].map(([destination, same]) => (
          <p>
            <Links to="resources" names={same.map(({ resource }) => resource)} /> {destination}
          </p>
        ))}
        {moves.length + obstacles.length === 0 && <p>Nothing would move</p>}
        {maxMs ? <p class="muted">In at most {durationText(maxMs)}</p> : null}
        {causesByRemedy(loss).map(({ causes, remedy }) => (
          <>
            {causes.map((cause) => (
              <p>
                <Message text={cause} />
              </p>
            ))}
            <Output label="Fix" text={remedy} />
          </>
        ))}
      </td>
    </tr>
  );
}

function destinationText({ to, isPromotion }: LossReadiness["moves"][number]): string {
  return `${isPromotion ? "would be promoted on" : "→"} ${to.join(", ")}`;
}
