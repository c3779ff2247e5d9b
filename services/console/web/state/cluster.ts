/** The state that all pages share. */
import type { Action, ClusterEvent, Readiness } from "@quorate/client";
import { createContext } from "preact";
import { useContext, useMemo } from "preact/hooks";
import type { Overview } from "../../src/model/overview.ts";
import type { SessionInfo } from "../../src/model/responses.ts";
import type { Live } from "./live.ts";
import { type Loaded, useRead } from "./use-read.ts";

export interface Cluster extends Live {
  readonly overview: Overview;
  readonly session: SessionInfo;
  /** Opens the preview of an action. */
  readonly propose: (proposal: Proposal) => void;
  /** Shows a short message, which screen readers announce. */
  readonly announce: (text: string) => void;
}

export interface Proposal {
  readonly action: Action;
  /** The parameters to mask in the command line. */
  readonly privateNames?: readonly string[];
  /** The page to show once the action is applied. */
  readonly next?: string;
}

export const ClusterContext = createContext<Cluster | null>(null);

export function useCluster(): Cluster {
  return useContext(ClusterContext)!;
}

/** Returns a text that changes with each relevant event, and after each reconnection. */
export function useEventRevision(
  isRelevant: (event: ClusterEvent) => boolean = () => true,
): string {
  const { events, connections } = useCluster();
  const newest = events.find(isRelevant);
  return `${connections} ${newest?.index}.${newest?.ordinal}`;
}

/** Returns a text that changes when the scheduler's input does. */
export function useStateRevision(): string {
  const { overview, connections } = useCluster();
  return useMemo(() => {
    const { version, votes, nodes, resources, problems, notes } = overview;
    const states = [
      nodes.map(({ label }) => label),
      resources.map((row) => [row.label, row.nodes]),
    ];
    return JSON.stringify([connections, version, votes, problems.length, notes.length, states]);
  }, [overview, connections]);
}

/** Uses the nodes' latest checks. It is repeated after changes, and every five minutes. */
export function useReadiness(): Loaded<Readiness> {
  const period = Math.floor(useCluster().overview.atMs / (5 * 60_000));
  return useRead("readiness", {}, { revision: `${period} ${useStateRevision()}`, restMs: 5_000 });
}
