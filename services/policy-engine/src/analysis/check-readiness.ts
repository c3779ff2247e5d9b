/** Collects what a readiness evaluation needs from the engine and from the other nodes. */
import type { NodeName } from "@quorate/core";
import { agentPlacesOf, findMissingParts } from "@quorate/machine";
import { type Engine, type Readiness, type Votes, nodeRaceDelays } from "@quorate/policy-engine";
import type { MissingParts, TargetNeeds } from "@quorate/preflight";
import {
  type Logger,
  type QuorateConfig,
  createProcessStarter,
  detectionTimers,
  witnessesOf,
} from "@quorate/runtime";
import { withoutNegativeProbes } from "@quorate/scheduler";
import type { NodeQueries } from "../bus/node-queries.ts";
import type { LiveConfig } from "../node/live-config.ts";
import { twoNodesStatus } from "../status/two-nodes-status.ts";
import type { Analyst } from "./analyst.ts";

/** If `thorough` is false, the nodes only look for files, and run no agent or other program. */
export type CheckReadiness = (options: { readonly thorough: boolean }) => Promise<Readiness>;

export interface ReadinessParts {
  readonly config: QuorateConfig;
  readonly live: Pick<LiveConfig, "present">;
  readonly engine: Pick<Engine, "replica" | "electorate" | "report" | "twoNodes">;
  readonly queries: Pick<NodeQueries, "ask">;
  readonly analyst: Pick<Analyst, "run">;
}

/** A node starts checks for 4 s, and each may take 5 s, twice. */
const ANSWER_TIMEOUT_MS = 15_000;

export function createReadinessCheck(parts: ReadinessParts): CheckReadiness {
  const { config, engine, queries, analyst } = parts;

  async function check(thorough: boolean): Promise<Readiness> {
    const { view } = engine.replica;
    const cib = withoutNegativeProbes(engine.replica.cib);
    const votes = votesOf(parts);
    const value = { needs: JSON.stringify(await analyst.run("needs", cib, null)), thorough };
    const ask = async (node: NodeName): Promise<[NodeName, MissingParts | null]> => {
      const answer = await queries.ask(node, { $case: "missingParts", value }, ANSWER_TIMEOUT_MS);
      return [
        node,
        answer?.$case === "missingParts" ? (JSON.parse(answer.value) as MissingParts | null) : null,
      ];
    };
    const missing = new Map(await Promise.all(view.members.map(({ node }) => ask(node))));
    const timers = detectionTimers(config);
    const raceDelays = nodeRaceDelays(engine.replica, timers.deadTimeMs);
    return analyst.run("readiness", cib, { settings: { ...timers, raceDelays }, votes, missing });
  }

  const [quick, full] = [shared(() => check(false)), shared(() => check(true))];
  return ({ thorough }) => (thorough ? full() : quick());
}

/** Callers who arrive while a check runs share the next one, which sees their changes. */
function shared(check: () => Promise<Readiness>): () => Promise<Readiness> {
  let running: Promise<unknown> = Promise.resolve();
  let next: Promise<Readiness> | null = null;
  return () => {
    next ??= running.then(() => {
      const result = check();
      [running, next] = [result.catch(() => null), null];
      return result;
    });
    return next;
  };
}

function votesOf({ config: { node }, live, engine }: ReadinessParts): Votes {
  const { voters } = engine.electorate;
  const reachable = (engine.report?.peers ?? [])
    .filter(({ mutual }) => mutual)
    .map((peer) => peer.node);
  const pair = twoNodesStatus({ engine, node, witnesses: witnessesOf(live.present) });
  return {
    voters,
    present: voters.filter((voter) => voter === node || reachable.includes(voter)),
    mayTakeOver: pair?.phase === "ready",
    twoNodeGaps: pair?.gaps ?? [],
  };
}

/** Answers the `missingParts` query for this node. */
export async function ownMissingParts(
  query: { readonly needs: string; readonly thorough: boolean },
  { config, log }: { readonly config: QuorateConfig; readonly log: Logger },
): Promise<string> {
  const starter = query.thorough ? createProcessStarter(log) : null;
  try {
    const needs = JSON.parse(query.needs) as TargetNeeds;
    return JSON.stringify(
      await findMissingParts(needs, agentPlacesOf(config), starter?.run ?? null),
    );
  } finally {
    starter?.close();
  }
}
