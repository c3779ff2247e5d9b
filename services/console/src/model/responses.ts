/** The JSON that the server sends to the page. Not a public interface: programs use gRPC. */
import type {
  AgentMetaData,
  Budget,
  CibHistory,
  ClusterEvent,
  EventPage,
  Explanation,
  Readiness,
  RecipientStatus,
  ResourceLog,
  RollingRun,
} from "@quorate/client";
import type { Abilities } from "@quorate/core";
import type { PropertyRow } from "@quorate/operations";
import type { DatabaseRow, FileRow } from "./copy-rows.ts";
import type { IncidentSummary } from "./incident.ts";
import type { ResourceDefinition } from "./resource-definition.ts";
import type { Timeline } from "./timeline.ts";

/** The response of each `GET api/NAME`. */
export interface Reads {
  session: SessionInfo;
  readiness: Readiness;
  budget: Budget;
  run: RollingRun | null;
  incidents: readonly IncidentSummary[];
  incident: Incident;
  why: readonly string[];
  placement: Explanation;
  operations: ResourceLog;
  definition: ResourceDefinition;
  agents: { readonly node: string; readonly agents: readonly string[] };
  agent: AgentMetaData | null;
  events: EventPage;
  versions: CibHistory;
  addresses: readonly NodeAddress[];
  properties: readonly PropertyRow[];
  recipients: readonly RecipientStatus[];
  databases: readonly DatabaseRow[];
  files: readonly FileRow[];
}

export interface NodeAddress {
  readonly name: string;
  readonly address: string;
}

export interface SessionInfo {
  readonly user: string;
  readonly roles: readonly string[];
  /** These three only decide what is offered. The policy-engine checks each action. */
  readonly abilities: Abilities;
  readonly methods: readonly string[];
  readonly isAdministrator: boolean;
  readonly consoles: readonly { readonly node: string; readonly url: string }[];
  /** Continues the login at another node's address, once. */
  readonly spareTicket: string;
  readonly isDemo: boolean;
}

export interface Incident {
  readonly summary: IncidentSummary;
  /** Oldest first. */
  readonly events: readonly ClusterEvent[];
  readonly timeline: Timeline;
  /** The output of `quorate why` for resources that have not started or stopped since. */
  readonly explanations: readonly {
    readonly resource: string;
    readonly lines: readonly string[];
  }[];
}
