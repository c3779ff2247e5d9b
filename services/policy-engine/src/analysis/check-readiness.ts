/** Collects what a readiness evaluation needs from the engine and from the other nodes. */
import {
  type CheckedCopies,
  type Engine,
  type Readiness,
  type SecretLack,
  type Votes,
  drillResults,
  failedPeerFencings,
  guestDiskFindings,
  nodeRaceDelays,
  recordedCopies,
  requiredUuids,
  schedulerInput,
  sharedFileWarnings,
  workingPeers,
} from "@quorate/policy-engine";
import { type QuorateConfig, detectionTimers, witnessesOf } from "@quorate/runtime";
import { withoutNegativeProbes } from "@quorate/scheduler";
import type { LiveConfig } from "../node/live-config.ts";
import type { Preflight } from "../node/preflight.ts";
import { twoNodesStatus } from "../status/two-nodes-status.ts";
import type { Analyst } from "./analyst.ts";
import { sharedRun } from "./shared-run.ts";

/** If `thorough` is false, the nodes answer with their last periodic check instead of a new one. */
export type CheckReadiness = (options: {
  readonly thorough: boolean;
  readonly lose?: readonly string[];
}) => Promise<Readiness>;

export interface ReadinessParts {
  readonly config: QuorateConfig;
  readonly live: Pick<LiveConfig, "present">;
  readonly engine: Pick<Engine, "replica" | "electorate" | "report" | "twoNodes">;
  readonly preflight: Pick<Preflight, "nodeCheck">;
  readonly checkCopies: () => Promise<CheckedCopies>;
  readonly findSecretLacks: () => Promise<readonly SecretLack[]>;
  readonly analyst: Pick<Analyst, "run">;
}

/** A new check runs programs as root on every node, so observers share one for this long. */
const OBSERVER_REST_MS = 30_000;

/** Returns a function that says whether a caller who is no administrator gets a new check. */
export function createObserverLimit(nowMs: () => number): () => boolean {
  let lastMs = Number.NEGATIVE_INFINITY;
  return () => {
    if (nowMs() - lastMs < OBSERVER_REST_MS) return false;
    lastMs = nowMs();
    return true;
  };
}

export function createReadinessCheck(parts: ReadinessParts): CheckReadiness {
  const { config, engine, preflight, analyst } = parts;

  async function check(isFresh: boolean, lose: readonly string[] = []): Promise<Readiness> {
    const pendingCopies = isFresh
      ? parts.checkCopies()
      : { copies: recordedCopies(engine.replica) };
    const checks = await Promise.all(
      engine.replica.view.members.map(({ node }) => preflight.nodeCheck(node, { isFresh })),
    );
    const { copies } = await pendingCopies;
    const secretLacks = await parts.findSecretLacks();
    const { replica } = engine;
    const members = replica.view.members.map(({ node }) => node);
    const timers = detectionTimers(config);
    return analyst.run("readiness", withoutNegativeProbes(schedulerInput(replica)), {
      settings: { ...timers, raceDelays: nodeRaceDelays(replica, timers.deadTimeMs) },
      votes: votesOf(parts),
      fences: [...replica.fences],
      peerFailures: failedPeerFencings(replica.cib, members),
      drills: drillResults(replica),
      checks,
      requiredUuids: requiredUuids(replica),
      copies,
      fileWarnings: sharedFileWarnings(replica),
      heldStarts: guestDiskFindings(replica).map(({ text }) => text),
      secretLacks,
      lose,
    });
  }

  const [quick, full] = [sharedRun(() => check(false)), sharedRun(() => check(true))];
  return ({ thorough, lose = [] }) => {
    if (lose.length > 0) return check(thorough, lose);
    return thorough ? full() : quick();
  };
}

function votesOf({ config: { node }, live, engine }: ReadinessParts): Votes {
  const { voters } = engine.electorate;
  const reachable = workingPeers(engine.report);
  const witnesses = witnessesOf(live.present);
  const pair = twoNodesStatus({ engine, node, witnesses });
  return {
    voters,
    witnesses,
    present: voters.filter((voter) => voter === node || reachable.includes(voter)),
    mayContinueAlone: pair?.phase === "ready",
    twoNodeGaps: pair?.gaps ?? [],
  };
}
