/** The pages that create and edit a resource. */
import type { AgentMetaData } from "@quorate/client";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import type { ResourceRow } from "../../src/model/overview.ts";
import { Field, SettingsForm } from "../actions/settings-form.tsx";
import { Page, Section } from "../components/layout.tsx";
import { type Choice, Select } from "../components/select.tsx";
import { Await } from "../components/states.tsx";
import { useCluster } from "../state/cluster.ts";
import { setFilters, useRoute } from "../state/route.ts";
import { useRead } from "../state/use-read.ts";

const STANDARDS: readonly Choice[] = [
  ["ocf", "OCF agent"],
  ["systemd", "systemd unit"],
  ["lsb", "Init script"],
  ["stonith", "Fence device"],
];
const ID = { name: "Resource name", required: true, shortDescription: "Letters, digits and . _ -" };
const GROUP = { name: "Group", shortDescription: "It is appended to this new or existing group" };

export function NewResourcePage(): VNode {
  const { standard = "ocf", agent } = useRoute().query;
  const installed = useRead("agents", { standard });
  const [resource, setResource] = useState("");
  const [group, setGroup] = useState("");
  const { resources } = useCluster().overview;
  const suggestions = resources.filter(({ kind }) => kind === "group").map(({ id }) => id);
  return (
    <Page title="New resource">
      <Section title="Type" aside={installed.data && `agents installed on ${installed.data.node}`}>
        <div class="body row">
          <Select
            label="Class"
            value={standard}
            choices={STANDARDS}
            onChange={(chosen) => setFilters({ standard: chosen, agent: "" })}
          />
          <Await loaded={installed} what="the agents">
            {({ agents }) => (
              <Select
                label="Agent"
                value={agent}
                choices={[["", agents.length > 0 ? "Choose…" : "None is installed"], ...agents]}
                onChange={(chosen) => setFilters({ agent: chosen })}
              />
            )}
          </Await>
        </div>
      </Section>
      {agent && (
        <WithMetadata agent={agent}>
          {(metadata) => (
            <SettingsForm
              action={{ kind: "create", resource, agent, ...(group && { group }) }}
              metadata={metadata}
              current={{ parameters: {}, meta: {} }}
            >
              <Section title="Identity">
                <div class="fields">
                  <Field setting={ID} value={resource} onChange={setResource} isEnforced />
                  <Field setting={{ ...GROUP, suggestions }} value={group} onChange={setGroup} />
                </div>
              </Section>
            </SettingsForm>
          )}
        </WithMetadata>
      )}
    </Page>
  );
}

export function EditResourcePage({ row: { id, agent } }: { row: ResourceRow }): VNode {
  const definition = useRead("definition", { resource: id });
  const form = (metadata: AgentMetaData | null): VNode => (
    <Await loaded={definition} what="the settings">
      {(current) => (
        <SettingsForm
          action={{ kind: "update", resource: id }}
          metadata={metadata}
          current={current}
        />
      )}
    </Await>
  );
  return (
    <Page title={`Edit ${id}`} aside={<span class="muted">{agent}</span>}>
      {agent === null ? form(null) : <WithMetadata agent={agent}>{form}</WithMetadata>}
    </Page>
  );
}

function WithMetadata(props: {
  agent: string;
  children: (metadata: AgentMetaData | null) => VNode;
}): VNode {
  const metadata = useRead("agent", { name: props.agent });
  return (
    <Await loaded={metadata} what="the agent's metadata">
      {props.children}
    </Await>
  );
}
