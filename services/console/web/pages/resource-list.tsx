/** The overview's table of resources, with its search and filters. */
import type { VNode } from "preact";
import { useMemo } from "preact/hooks";
import { isOffered } from "../../src/model/offered-actions.ts";
import type { ResourceRow } from "../../src/model/overview.ts";
import { worstResourcesFirst } from "../../src/model/problems-first.ts";
import { Section } from "../components/layout.tsx";
import { ResourceTable } from "../components/resource-table.tsx";
import { type Choice, Select } from "../components/select.tsx";
import { Empty } from "../components/states.tsx";
import { useCluster } from "../state/cluster.ts";
import { type Query, setFilters, useRoute } from "../state/route.ts";

/** The number of rows with which the list of a large cluster begins. */
const ROWS_SHOWN = 20;
const STATES: readonly Choice[] = [
  ["", "All"],
  ["attention", "Needs attention"],
  ["running", "Running"],
  ["inactive", "Disabled or unmanaged"],
];
const STATE_OF_TONE = {
  ok: "running",
  off: "inactive",
  busy: "attention",
  warning: "attention",
  critical: "attention",
};

export function ResourceList(): VNode {
  const {
    overview: { resources, nodes, summary },
    session,
  } = useCluster();
  const { query } = useRoute();
  const rows = useMemo(() => resources.filter((row) => matches(row, query)), [resources, query]);
  const isShort = summary !== null && !query["all"];
  const shown = useMemo(
    () => (isShort ? worstResourcesFirst(rows).slice(0, ROWS_SHOWN) : rows),
    [rows, isShort],
  );
  const count =
    rows.length === resources.length ? rows.length : `${rows.length} of ${resources.length}`;
  return (
    <Section
      title="Resources"
      aside={
        <span role="status">
          {count}
          {shown.length < rows.length && ` rows; showing ${shown.length}, problems first`}
        </span>
      }
      actions={
        isOffered({ kind: "create" }, session) && (
          <a class="button" href="#/new-resource">
            New resource
          </a>
        )
      }
    >
      <div class="filters row" role="search">
        <input
          type="search"
          aria-label="Search resources"
          placeholder="Search by name, group or agent"
          value={query["q"] ?? ""}
          onInput={(event) => setFilters({ q: event.currentTarget.value })}
        />
        <Select
          label="State"
          value={query["state"]}
          choices={STATES}
          onChange={(state) => setFilters({ state })}
        />
        <Select
          label="Node"
          value={query["node"]}
          choices={[["", "All"], ...nodes.map(({ name }) => name)]}
          onChange={(node) => setFilters({ node })}
        />
        {summary !== null && rows.length > ROWS_SHOWN && (
          <button type="button" onClick={() => setFilters({ all: isShort ? "1" : "" })}>
            {isShort ? `Show all ${rows.length} rows` : "Show problems first"}
          </button>
        )}
      </div>
      {rows.length > 0 && <ResourceTable rows={shown} />}
      {resources.length === 0 && <Empty>This cluster has no resources yet.</Empty>}
      {resources.length > 0 && rows.length === 0 && (
        <Empty>
          No resource matches. <a href="#/">Clear the filters</a>.
        </Empty>
      )}
    </Section>
  );
}

function matches(
  { id, parents, agent, tone, nodes }: ResourceRow,
  { q = "", state, node }: Query,
): boolean {
  if ((state && state !== STATE_OF_TONE[tone]) || (node && !nodes.includes(node))) return false;
  const text = [id, agent, ...parents].join(" ").toLowerCase();
  return q
    .toLowerCase()
    .split(/\s+/)
    .every((word) => text.includes(word));
}
