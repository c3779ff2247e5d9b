/**
 * Runs the preflight checks. Each policy-engine gathers facts about its own machine on request, and
 * the requesting node evaluates them all (@quorate/health). Changes nothing.
 */
import { clusterOption } from "@quorate/cib";
import { type DeviceCheckResult, type Engine, activeResources } from "@quorate/policy-engine";
import { type BusSubjects, type NodeName, QuorateError, isSameNode, reasonOf } from "@quorate/core";
import {
  CHECK_MS_MAX,
  GATHER_MS,
  INVENTORY_MS,
  absentDevices,
  createInspector,
  diskInventory,
  findBootStarts,
  gatherFacts,
} from "@quorate/machine";
import {
  type ClockReading,
  DEVICES_MAX,
  type DeviceReport,
  type DiskInventory,
  type NodeFacts,
  type NodeInventory,
  type NodeNeed,
  type NodeQuestion,
  type NodeReport,
  type PreflightNeeds,
  evaluateLink,
  evaluatePreflight,
  listenersOf,
  preflightNeeds,
  prerequisitesIn,
  readFacts,
  readInventory,
  readPeerFacts,
  twoNodeGaps,
} from "@quorate/health";
import {
  type Clock,
  type Logger,
  type QuorateConfig,
  createProcessStarter,
  findNetwork,
  programVersion,
} from "@quorate/runtime";
import { Timer } from "@quorate/runtime/timer";
import {
  type PreflightReport,
  bootSubjectFromProto,
  bootSubjectToProto,
  decodePreflightAnswer,
  decodePreflightQuestion,
  deviceReportFromProto,
  deviceReportToProto,
  encodePreflightAnswer,
  encodePreflightQuestion,
} from "@quorate/wire";
import type { FallbackRoutes } from "../bus/fallback-routes.ts";
import type { NodeCheckAnswer } from "../analysis/analysis-jobs.ts";
import { LINK_TEST_MS, testLinks, testNewLink } from "./link-test.ts";
import type { LiveConfig } from "./live-config.ts";
import type { NodeChecks } from "./node-checks.ts";

export interface Preflight {
  /** Lists the facts that a joining machine must gather with `gatherFacts`. Holds no secrets. */
  needs(): PreflightNeeds;
  /**
   * Runs the checks. If `newcomer` (a joining machine) is given, reports only on that machine, and
   * queries no fence device.
   */
  check(newcomer?: Newcomer): Promise<PreflightReport>;
  /**
   * Returns the faults of a link that was just added.
   * @throws QuorateError QUORATE_NOT_FOUND if there is no such link.
   */
  checkLink(name: string): Promise<PreflightReport>;
  /** Fetches the result of any node's check of itself. Never rejects. */
  nodeCheck(node: NodeName, options: { readonly isFresh: boolean }): Promise<NodeCheckAnswer>;
  /** Asks the nodes that are online and run resources. Never rejects. */
  readonly findDevices: (question: NodeQuestion) => Promise<readonly DeviceReport[]>;
  /** Asks all nodes that run resources about these devices and their other disks. Never rejects. */
  inventories(names: readonly string[]): Promise<readonly NodeInventory[]>;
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
  readonly fallbackRoutes: Pick<FallbackRoutes, "busTo" | "test">;
  readonly subjects: Pick<BusSubjects, "preflight">;
  readonly nodeChecks: Pick<NodeChecks, "facts">;
  /** Returns the version of the local nats-server, or null if it has never answered. */
  readonly natsVersion: () => string | null;
  readonly askFenceDevices: () => Promise<readonly DeviceCheckResult[]>;
  readonly clock: Pick<Clock, "nowMs" | "wallMs">;
  readonly log: Logger;
}

const ALL = { nodeCheck: false, cached: false, devices: [], resources: [], inventory: [] };
/** A change waits for these answers. */
const DEVICES_TIMEOUT_MS = 3_000;
/** The readings that have begun at the deadline take a few more seconds. */
const INVENTORY_TIMEOUT_MS = INVENTORY_MS + 8_000;
const CLOCK_TIMEOUT_MS = 2_000;
/**
 * The number of times a node's clock is sampled. The sample with the shortest round trip is used.
 */
const CLOCK_QUESTIONS = 3;
/**
 * The timeout for fetching a node's facts. It exceeds `GATHER_MS`, because checks still running at
 * that deadline may take a few more seconds.
 */
const FACTS_TIMEOUT_MS = Math.max(GATHER_MS + 15_000, CHECK_MS_MAX + 5_000);

export function createPreflight(parts: PreflightParts): Preflight {
  const { config, live, engine, clock, log } = parts;
  const version = programVersion();
  let inProgress: Promise<NodeFacts> | null = null;

  function needs(): PreflightNeeds {
    return preflightNeeds(engine.replica.cib, members().map(nodeNeed));
  }

  function nodeNeed(name: NodeName): NodeNeed {
    const place = live.present.nodes.find((one) => one.name === name);
    return { name, address: place?.address ?? null, isWitness: place?.witness === true };
  }

  async function fetchNodeCheck(
    node: NodeName,
    isFresh: boolean,
  ): Promise<Omit<NodeCheckAnswer, keyof NodeNeed>> {
    if (node === config.node)
      return { facts: JSON.stringify(await parts.nodeChecks.facts({ isFresh })), aheadMs: 0 };
    const question = { ...ALL, facts: true, nodeCheck: true, cached: !isFresh };
    const { facts = null, wallMs } = await ask(node, question, FACTS_TIMEOUT_MS);
    return { facts, aheadMs: wallMs - clock.wallMs() };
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
      const network = findNetwork(paths).network ?? null;
      const listeners = network === null ? [] : listenersOf(network, node);
      const [facts, { atMs, starts, fenceSecrets }, peers] = await Promise.all([
        gatherFacts({ node, version, needs: needs(), paths, run, peers: null, listeners }),
        parts.nodeChecks.facts({ isFresh: true }),
        testLinks(parts),
      ]);
      return { ...facts, peers, atMs, starts, fenceSecrets, natsVersion: parts.natsVersion() };
    } finally {
      starter.close();
    }
  }

  async function linksOn(node: NodeName, link: string): Promise<NodeFacts["peers"]> {
    if (node === config.node) return testNewLink(parts, link);
    const question = { ...ALL, facts: false, link };
    const { peers } = await ask(node, question, LINK_TEST_MS + CLOCK_TIMEOUT_MS);
    return readPeerFacts(peers ?? "");
  }

  async function reportOf(node: NodeName): Promise<NodeReport> {
    if (node === config.node) {
      const facts = await withinLimit(ownFacts()).catch(() => null);
      const here = { aheadMs: 0, uncertaintyMs: 0 };
      return {
        node,
        facts,
        silence: facts === null ? "its checks did not finish" : "",
        clock: here,
      };
    }
    try {
      const time = await clockOf(node);
      const { facts } = await ask(node, { ...ALL, facts: true }, FACTS_TIMEOUT_MS);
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
      const { wallMs } = await ask(node, { ...ALL, facts: false }, CLOCK_TIMEOUT_MS);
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

  async function ownDevices({ devices, resources }: NodeQuestion): Promise<DeviceReport> {
    const starter = createProcessStarter(log);
    try {
      const inspector = createInspector(starter.run, DEVICES_TIMEOUT_MS);
      const found = Promise.all([
        absentDevices(inspector, devices),
        findBootStarts(inspector, resources, { run: starter.run }),
      ]);
      const [missing, bootStarts] = await withinLimit(found, DEVICES_TIMEOUT_MS);
      return { node: config.node, missing, bootStarts };
    } finally {
      starter.close();
    }
  }

  async function devicesOn(node: NodeName, asked: NodeQuestion): Promise<DeviceReport | null> {
    if (node === config.node) return ownDevices(asked);
    const [devices, resources] = [[...asked.devices], asked.resources.map(bootSubjectToProto)];
    const answer = await ask(
      node,
      { ...ALL, facts: false, devices, resources },
      DEVICES_TIMEOUT_MS,
    );
    return answer.devices ? deviceReportFromProto(answer.devices) : null;
  }

  async function ownInventory(names: readonly string[]): Promise<DiskInventory> {
    const starter = createProcessStarter(log);
    try {
      return await withinLimit(diskInventory(starter.run, names), INVENTORY_TIMEOUT_MS);
    } finally {
      starter.close();
    }
  }

  async function inventoryOf(
    node: NodeName,
    names: readonly string[],
  ): Promise<DiskInventory | null> {
    if (node === config.node) return ownInventory(names);
    if (!engine.replica.view.members.some((member) => member.node === node)) return null;
    const question = { ...ALL, facts: false, inventory: [...names] };
    return readInventory((await ask(node, question, INVENTORY_TIMEOUT_MS)).inventory ?? "");
  }

  function silenceOf(node: NodeName): string {
    const peer = engine.report?.peers.find((one) => one.node === node);
    return peer?.state === "alive" ? "its policy-engine does not answer" : "it is unreachable";
  }

  return {
    needs,
    async nodeCheck(node, { isFresh }) {
      const answer = await withinLimit(fetchNodeCheck(node, isFresh)).catch((error: unknown) => {
        log.info({ node, why: reasonOf(error) }, "a node did not report its check");
        return { facts: null, aheadMs: 0 };
      });
      return { ...nodeNeed(node), ...answer };
    },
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
      const { cib } = engine.replica;
      const gaps = twoNodeGaps({ cib, nodes: needed.nodes });
      const rows = evaluatePreflight({
        needs: needed,
        nodes: [...reports, ...added],
        activeOn: activeResources(cib, nodes),
        hasPauseTolerance: clusterOption(cib, "pause-tolerance") !== null,
        links: live.present.membership.links,
        ...(newcomer === undefined ? {} : { newcomer: newcomer.facts.node }),
        ...(newcomer && { prerequisitesOf: prerequisitesIn(cib, needed.agents) }),
        ...(fencing === undefined ? {} : { fencing }),
        ...(gaps === null || newcomer !== undefined ? {} : { twoNodeGaps: gaps }),
      });
      return { cluster: config.cluster, nodes, rows };
    },
    async checkLink(name) {
      // The nodes wait for the link together, and this one knows it once its own wait is over
      const tested = await Promise.all(
        members().map(async (node) => ({
          node,
          peers: await linksOn(node, name).catch(() => null),
        })),
      );
      const link = live.present.membership.links.find((one) => one.name === name);
      if (link === undefined)
        throw new QuorateError("QUORATE_NOT_FOUND", `${config.node} has no link called ${name}`);
      const onLink = tested.filter(({ node }) => link.addresses[node] !== undefined);
      const nodes = onLink.map(({ node }) => node);
      return { cluster: config.cluster, nodes, rows: evaluateLink(link, onLink) };
    },
    async findDevices(question) {
      const longest = Math.max(question.devices.length, question.resources.length);
      if (longest === 0 || longest > DEVICES_MAX) return [];
      const online = engine.replica.view.members.map(({ node }) => node).toSorted();
      const workers = online.filter((node) => !nodeNeed(node).isWitness);
      return Promise.all(
        workers.map(async (node) => {
          const report = await devicesOn(node, question).catch(() => null);
          return { missing: null, ...report, node };
        }),
      );
    },
    inventories(names) {
      const workers = members().filter((node) => !nodeNeed(node).isWitness);
      return Promise.all(
        workers.map(async (node) => {
          return { node, inventory: await inventoryOf(node, names).catch(() => null) };
        }),
      );
    },
    async answer(payload) {
      const question = decodePreflightQuestion(payload);
      const { facts: isAsked, nodeCheck: isNodeCheck, cached, devices: names } = question;
      const resources = question.resources.map(bootSubjectFromProto);
      const gathered = (): Promise<NodeFacts> =>
        isNodeCheck ? parts.nodeChecks.facts({ isFresh: !cached }) : ownFacts();
      const facts = isAsked ? JSON.stringify(await gathered()) : undefined;
      const isChange = names.length + resources.length > 0;
      const report = isChange ? await ownDevices({ devices: names, resources }) : null;
      const devices = report && deviceReportToProto(report);
      const inventory =
        question.inventory.length === 0
          ? undefined
          : JSON.stringify(await ownInventory(question.inventory));
      const peers =
        typeof question.link === "string"
          ? JSON.stringify(await testNewLink(parts, question.link))
          : undefined;
      const wallMs = clock.wallMs();
      return encodePreflightAnswer({ wallMs, facts, isNodeCheck, devices, inventory, peers });
    },
  };
}

/** This node's own check has no timeout of the bus, and may hang on a dead mount. */
function withinLimit<T>(work: Promise<T>, limitMs = FACTS_TIMEOUT_MS): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = new Timer(() => reject(new Error("it timed out")), limitMs).unref();
    void work.then(resolve, reject).finally(() => timer.cancel());
  });
}
