/**
 * Keeps the list of problems (libs/policy-engine/src/problems/problem-attributes.ts): each node writes
 * down its own, and the DC tells of all of them when they begin and end.
 */
import {
  type Engine,
  OWN_PROBLEMS,
  ProblemHold,
  TOLD_PROBLEMS,
  clusterFindings,
  isMomentary,
  knownProblems,
  maskedProblems,
  mergeProblems,
  ownProblems,
  problemNews,
  problemsNote,
  toldProblems,
} from "@quorate/policy-engine";
import { transientAttribute } from "@quorate/replica";
import { type Finding, type NodeName, type Problem, problemKey, reasonOf } from "@quorate/core";
import type { Clock, Logger } from "@quorate/runtime";
import type { AttributeDesk } from "../calls/attribute-desk.ts";
import type { Requests } from "../calls/requests.ts";

export interface ProblemKeeper {
  /** Once a second. Never rejects. */
  tick(): Promise<void>;
  /** The last decision of this DC leaves these. */
  onDecision(findings: readonly Finding[]): void;
  /** All that this node knows of, worst first. */
  problems(): readonly Problem[];
}

export interface ProblemKeeperParts {
  readonly engine: Pick<Engine, "replica" | "raftStatus" | "connectedQuorum">;
  readonly node: NodeName;
  /** What is wrong with this node now. */
  readonly own: () => readonly Finding[];
  readonly desk: Pick<AttributeDesk, "get" | "set">;
  readonly requests: Pick<Requests, "submit">;
  readonly clock: Clock;
  readonly log: Logger;
}

const OWN_TIMES = { beginMs: 2_000, endMs: 5_000 };
/** A failover is no problem. */
const CLUSTER_TIMES = { beginMs: 3_000, endMs: 10_000 };
/** The word of a former DC is left to its successor for so long. */
const SUCCESSION_MS = 30_000;

/** What this node looks after while it is the DC. */
interface Office {
  readonly hold: ProblemHold;
  /** What events were raised for. */
  told: readonly Problem[];
}

export function createProblemKeeper(parts: ProblemKeeperParts): ProblemKeeper {
  const { engine, node, own, desk, requests, clock, log } = parts;
  const time = (): { nowMs: number; wallMs: number } => ({
    nowMs: clock.nowMs(),
    wallMs: clock.wallMs(),
  });
  const ownHold = new ProblemHold(OWN_TIMES, [], clock.nowMs());
  let mine: readonly Problem[] = [];
  let decided: readonly Finding[] | null = null;
  /** By problem key: findings of the decisions since the last tick that the next one may lack. */
  const momentary = new Map<string, Finding>();
  let office: Office | null = null;
  let wasDcAtMs = clock.nowMs();
  let isBusy = false;

  const isDc = (): boolean =>
    engine.connectedQuorum &&
    engine.raftStatus.role === "leader" &&
    engine.replica.view.dc === node;

  /** Nothing is written of a node that the log does not know as a member. */
  function note(name: string, problems: readonly Problem[]): void {
    if (engine.replica.nodes.get(node)?.condition !== "member") return;
    const value = problemsNote(problems);
    if (desk.get(node, name) !== value) desk.set({ node, name, value, dampenMs: 0 });
  }

  /** Before the first decision nobody knows how the resources are. */
  async function watchCluster(findings: readonly Finding[]): Promise<void> {
    const { replica } = engine;
    const now = time();
    const before = office ?? takeOver(now.nowMs);
    office = before;
    const ofResources = [...momentary.values(), ...findings];
    momentary.clear();
    const found = [...ownProblems(replica), ...mine, ...ofResources, ...clusterFindings(replica)];
    const problems = before.hold.update(found, now, maskedProblems(replica, found, now.wallMs));
    for (const event of problemNews(before.told, problems, now.wallMs)) {
      await requests.submit((requestId) => ({ ...event, requestId }));
    }
    before.told = problems;
    note(TOLD_PROBLEMS, problems);
  }

  function takeOver(nowMs: number): Office {
    const told = toldProblems(engine.replica);
    return { hold: new ProblemHold(CLUSTER_TIMES, told, nowMs), told };
  }

  async function look(): Promise<void> {
    mine = ownHold.update(own(), time());
    note(OWN_PROBLEMS, mine);
    if (isDc()) {
      wasDcAtMs = clock.nowMs();
      if (decided !== null) await watchCluster(decided);
      return;
    }
    decided = null;
    momentary.clear();
    office = null;
    const isOld = clock.nowMs() - wasDcAtMs > SUCCESSION_MS && engine.raftStatus.leader !== null;
    if (isOld && transientAttribute(engine.replica.cib, node, TOLD_PROBLEMS) !== null) {
      note(TOLD_PROBLEMS, []);
    }
  }

  return {
    async tick() {
      if (isBusy) return;
      isBusy = true;
      try {
        await look();
      } catch (error) {
        log.warn({ why: reasonOf(error) }, "a problem was not told; it is told again");
      } finally {
        isBusy = false;
      }
    },
    onDecision(findings) {
      decided = findings;
      for (const one of findings.filter(isMomentary)) momentary.set(problemKey(one), one);
    },
    problems: () => mergeProblems([knownProblems(engine.replica), mine]),
  };
}
