/**
 * Runs the preflight checks. Each policy-engine gathers facts about its own machine on request, and
 * the requesting node evaluates them all (@quorate/preflight). Changes nothing.
 */
import { clusterOption } from "@quorate/cib";
import type { Engine, DeviceCheckResult } from "@quorate/policy-engine";
import { type BusSubjects, type NodeName, isSameNode, reasonOf } from "@quorate/core";
import { GATHER_MS, gatherFacts } from "@quorate/machine";
import {
  type ClockReading,
  type NodeFacts,
  type NodeReport,
  type PeerFacts,
  type PreflightNeeds,
  evaluatePreflight,
  preflightNeeds,
  readFacts,
  twoNodeGaps,
} from "@quorate/preflight";
import {
  type Clock,
  type Logger,
  type QuorateConfig,
  createProcessStarter,
  programVersion,
} from "@quorate/runtime";
import {
  type PreflightReport,
  decodePreflightAnswer,
  decodePreflightQuestion,
  encodePreflightAnswer,
  encodePreflightQuestion,
} from "@quorate/wire";
import type { FallbackRoutes } from "../bus/fallback-routes.ts";
import type { LiveConfig } from "./live-config.ts";

export interface Preflight {
  /** Lists the facts that a joining machine must gather with `gatherFacts`. Holds no secrets. */
  needs(): PreflightNeeds;
  /**
   * Runs the checks. If `newcomer` (a joining machine) is given, reports only on that machine, and
   * queries no fence device.
   */
  check(newcomer?: Newcomer): Promise<PreflightReport>;
  /** Answers a request from another policy-engine. */
  answer(payload: Uint8Array): Promise<Uint8Array>;
}

/**
 * A machine that is about to join. `clock` is the offset of that machine's clock from this node's
 * clock.
 */
export interface Newcomer {
  readonly facts: NodeFacts;
  readonly clock: ClockReading | null;
}

export interface PreflightParts {
  readonly config: Pick<QuorateConfig, "cluster" | "node" | "paths">;
  readonly live: Pick<LiveConfig, "present">;
  readonly engine: Pick<Engine, "electorate" | "replica" | "report">;
  readonly fallbackRoutes: Pick<FallbackRoutes, "busTo">;
  readonly subjects: Pick<BusSubjects, "preflight">;
  readonly askFenceDevices: () => Promise<readonly DeviceCheckResult[]>;
  readonly clock: Pick<Clock, "nowMs" | "wallMs">;
  readonly log: Logger;
}

const CLOCK_TIMEOUT_MS = 2_000;
/**
 * The number of times a node's clock is sampled. The sample with the shortest round trip is used.
 */
const CLOCK_QUESTIONS = 3;
/**
 * The timeout for fetching a node's facts. It exceeds `GATHER_MS`, because checks still running at
 * that deadline may take a few more seconds.
 */
const FACTS_TIMEOUT_MS = GATHER_MS + 15_000;

export function createPreflight(parts: PreflightParts): Preflight {
  const { config, live, engine, clock, log } = parts;
  const version = programVersion();
  let inProgress: Promise<NodeFacts> | null = null;

  function needs(): PreflightNeeds {
    const known = live.present.nodes;
    const nodes = members().map((name) => {
      const place = known.find((one) => one.name === name);
      return { name, address: place?.address ?? null, isWitness: place?.witness === true };
    });
    return preflightNeeds(engine.replica.cib, nodes);
  }

  function members(): readonly NodeName[] {
    const { voters, learners } = engine.electorate;
    return [...new Set([config.node, ...voters, ...learners])].toSorted();
  }

  /** Gathers this machine's facts. Concurrent callers share one result. */
  function ownFacts(): Promise<NodeFacts> {
    inProgress ??= gather().finally(() => {
      inProgress = null;
    });
    return inProgress;
  }

  async function gather(): Promise<NodeFacts> {
    const starter = createProcessStarter(log);
    try {
      const { node, paths } = config;
      const { run } = starter;
      return await gatherFacts({ node, version, needs: needs(), paths, run, peers: peers() });
    } finally {
      starter.close();
    }
  }

  function peers(): readonly PeerFacts[] {
    const known = engine.report?.peers ?? [];
    return known.map(({ node, links }) => ({
      node,
      links: links.map(({ link, up }) => ({ link, isHeard: up })),
    }));
  }

  async function reportOf(node: NodeName): Promise<NodeReport> {
    if (node === config.node) {
      const here = { aheadMs: 0, uncertaintyMs: 0 };
      return { node, facts: await ownFacts(), silence: "", clock: here };
    }
    try {
      const time = await clockOf(node);
      const { facts } = await ask(node, { facts: true }, FACTS_TIMEOUT_MS);
      const read = readFacts(facts ?? "");
      const silence = read === null ? "its answer cannot be read: it runs another version" : "";
      return { node, facts: read, silence, clock: time };
    } catch (error) {
      log.info({ node, why: reasonOf(error) }, "preflight request was not answered");
      return { node, facts: null, silence: silenceOf(node), clock: null };
    }
  }

  async function clockOf(node: NodeName): Promise<ClockReading> {
    const readings: ClockReading[] = [];
    while (readings.length < CLOCK_QUESTIONS) {
      const [askedMs, askedWallMs] = [clock.nowMs(), clock.wallMs()];
      const { wallMs } = await ask(node, { facts: false }, CLOCK_TIMEOUT_MS);
      const half = (clock.nowMs() - askedMs) / 2;
      readings.push({ aheadMs: wallMs - askedWallMs - half, uncertaintyMs: half });
    }
    return readings.toSorted((a, b) => a.uncertaintyMs - b.uncertaintyMs)[0]!;
  }

  async function ask(
    node: NodeName,
    question: Parameters<typeof encodePreflightQuestion>[0],
    timeoutMs: number,
  ): Promise<ReturnType<typeof decodePreflightAnswer>> {
    const bus = parts.fallbackRoutes.busTo(node);
    const payload = encodePreflightQuestion(question);
    const subject = parts.subjects.preflight(node);
    return decodePreflightAnswer(await bus.request(subject, payload, timeoutMs));
  }

  function silenceOf(node: NodeName): string {
    const peer = engine.report?.peers.find((one) => one.node === node);
    return peer?.state === "alive"
      ? "its policy-engine does not answer, or has an older version"
      : "it is unreachable";
  }

  return {
    needs,
    async check(newcomer) {
      // The newcomer may replace a member of the same name, so skip that member
      const isOther = (node: NodeName): boolean =>
        newcomer === undefined || !isSameNode(node, newcomer.facts.node);
      const nodes = members().filter(isOther);
      const [reports, fencing] = await Promise.all([
        Promise.all(nodes.map(reportOf)),
        newcomer === undefined ? parts.askFenceDevices() : undefined,
      ]);
      const added: NodeReport[] =
        newcomer === undefined ? [] : [{ node: newcomer.facts.node, ...newcomer, silence: "" }];
      const needed = needs();
      const { cib, featureLevel } = engine.replica;
      const gaps = twoNodeGaps({ cib, featureLevel, nodes: needed.nodes });
      const rows = evaluatePreflight({
        needs: needed,
        nodes: [...reports, ...added],
        hasPauseTolerance: clusterOption(cib, "pause-tolerance") !== null,
        links: live.present.membership.links.map(({ name, port, multicast = null }) => {
          return { name, port, multicast };
        }),
        ...(newcomer === undefined ? {} : { newcomer: newcomer.facts.node }),
        ...(fencing === undefined ? {} : { fencing }),
        ...(gaps === null || newcomer !== undefined ? {} : { twoNodeGaps: gaps }),
      });
      return { cluster: config.cluster, nodes, rows };
    },
    async answer(payload) {
      const { facts: isAsked } = decodePreflightQuestion(payload);
      const facts = isAsked ? JSON.stringify(await ownFacts()) : undefined;
      return encodePreflightAnswer({ wallMs: clock.wallMs(), facts });
    },
  };
}
