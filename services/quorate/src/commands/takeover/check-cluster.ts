/** Finds what would prevent a takeover, or differ after it. Changes nothing. */
import { randomBytes } from "node:crypto";
import { type Cib, isTrue, repeatedLiveWarnings, serializeCib, withoutPlaces } from "@quorate/cib";
import type { PreflightFinding } from "@quorate/client";
import { DEFAULT_PORTS } from "@quorate/core";
import { isFencingEnabled } from "@quorate/fencing-gateway";
import {
  type NodeNeed,
  type NodeReport,
  evaluatePreflight,
  preflightNeeds,
  prerequisitesIn,
  preventsFailover,
  twoNodeGapText,
  twoNodeGaps,
} from "@quorate/health";
import {
  type JournalNode,
  WITH_OUTAGE,
  differencesConcerning,
  takeoverObstacles,
} from "@quorate/setup";
import { inMachineTimeZone } from "@quorate/machine/agents";
import { checkText } from "@quorate/agent-discovery";
import { disruptions, withoutPastFailures } from "./planned-actions.ts";
import { OFF_STEP } from "../import/two-node-setting.ts";
import { testFenceDevices } from "./check-fence-devices.ts";
import { type LiveCib, quorateOf } from "./cluster-managers.ts";
import type { Handover } from "./handover.ts";
import { NodeFailure } from "./node-session.ts";
import type { TriedImport } from "./node/node-calls.ts";
import type { Endpoint } from "./node/port-test.ts";
import type { SiteUnits } from "./node/site-units.ts";
import { absentNodes, shortList } from "./shared-steps.ts";

export interface CheckedCluster {
  readonly cluster: string;
  readonly rows: readonly PreflightFinding[];
  /** The state of the nodes for the journal. Empty if errors kept the nodes from being surveyed. */
  readonly nodes: readonly JournalNode[];
}

export interface CheckOptions {
  /** The value of `maintenance-mode` that the takeover would leave behind. */
  readonly maintenance: string | null;
  readonly hasOwnFiles: boolean;
}

/** The name of the check whose errors cannot be overridden. */
export const ESSENTIAL = "takeover";
const TCP_PORTS = [DEFAULT_PORTS.nats, DEFAULT_PORTS.routes, DEFAULT_PORTS.control];

export async function checkCluster(
  handover: Handover,
  live: LiveCib,
  { maintenance, hasOwnFiles }: CheckOptions,
): Promise<CheckedCluster> {
  const { cib } = live;
  const rows = [
    ...configurationRows(cib),
    ...absentNodes(handover, cib).map((node) =>
      refusal(node, "it is not online in Pacemaker", "start it, or remove it from the cluster"),
    ),
    await planRow(handover, live, maintenance),
  ];
  handover.begin("checking the nodes");
  const imports = await tryImports(handover, cib);
  if (typeof imports === "string") {
    // The import rejects an unsupported CIB too, which needs no second finding
    const isKnown = rows.some(({ level }) => level === "error");
    const failed = isKnown ? [] : [refusal(null, imports, "fix this, then check again")];
    return { cluster: "of Pacemaker", rows: [...rows, ...failed], nodes: [] };
  }
  const imported = imports[0]!;
  const members = imported.nodes.map(({ name, address }) => ({ name, address, isWitness: false }));
  rows.push(...importRows(handover, imports), ...failoverRows(cib, members, imported));
  const needs = preflightNeeds(cib, members);
  const ports = { tcp: TCP_PORTS, udp: [...new Set(imported.links.map(([, , port]) => port))] };
  const surveys = await handover.onAll(async (node) => {
    const survey = await node.call("survey", { node: node.name, needs, ports, hasOwnFiles });
    const askedMs = handover.nowMs();
    const { wallMs } = await node.call("state");
    const uncertaintyMs = (handover.nowMs() - askedMs) / 2;
    const clock = { aheadMs: wallMs - askedMs - uncertaintyMs, uncertaintyMs };
    const report: NodeReport = { node: node.name, facts: survey.facts, silence: "", clock };
    return { ...survey, report };
  });
  for (const { before, obstacles, siteUnits } of surveys) {
    rows.push(...unitRows(before.name, siteUnits));
    rows.push(...obstacles.map(({ text, remedy }) => refusal(before.name, text, remedy)));
  }
  rows.push(...(await portRows(handover, imported)));
  handover.begin("testing the fence devices");
  const fencing = isFencingEnabled(cib.root)
    ? { fencing: await testFenceDevices(handover, cib) }
    : {};
  const ofMachines = evaluatePreflight({
    needs,
    nodes: surveys.map((one) => one.report),
    prerequisitesOf: prerequisitesIn(cib, needs.agents),
    ...fencing,
  });
  rows.push(...ofMachines.filter(({ check, level }) => check !== "space" || level !== "ok"));
  return { cluster: imported.cluster, rows, nodes: surveys.map(({ before }) => before) };
}

function configurationRows(cib: Cib): readonly PreflightFinding[] {
  const checked = checkText(withoutPlaces(inMachineTimeZone(cib).root), true);
  const repeated = new Set(repeatedLiveWarnings(cib.root).map(({ path }) => path));
  const issues = checked.issues.filter(
    ({ severity, path }) => severity === "error" || !repeated.has(path),
  );
  return [
    ...takeoverObstacles(cib).map(({ text, remedy }) => refusal(null, text, remedy)),
    ...issues.map(({ severity, path, message }): PreflightFinding => {
      const id = /@id=["']([^"']*)["']\]$/.exec(path)?.[1];
      const isClear = id === undefined || message.includes(id) || path.includes("/crm_config/");
      const text = isClear ? message : `${id}: ${message}`;
      if (severity === "error") return refusal(null, text, "remove it, or stay with Pacemaker");
      return { check: "cib", node: null, level: "warning", text, remedy: null };
    }),
    ...differencesConcerning(cib).map(({ id, text }): PreflightFinding => ({
      check: "differs",
      node: null,
      level: "ok",
      text: `${text} (${id})`,
      remedy: null,
    })),
  ];
}

async function planRow(
  handover: Handover,
  live: LiveCib,
  maintenance: string | null,
): Promise<PreflightFinding> {
  const changesOf = async (cib: Cib): Promise<readonly string[]> =>
    shortList(
      disruptions(
        await quorateOf(handover).plan({ ...live, cib: inMachineTimeZone(cib) }, "managed"),
      ),
    );
  const atOnce = await changesOf(live.cib);
  const changes =
    atOnce.length > 0 ? atOnce : await changesOf(withoutPastFailures(live.cib, handover.nowMs()));
  const row = { check: ESSENTIAL, node: null, remedy: null };
  if (changes.length === 0) {
    return { ...row, level: "ok", text: "Quorate would leave every resource where it is" };
  }
  const text = `Quorate would ${changes.join(", ")}`;
  if (isTrue(maintenance)) return { ...row, level: "warning", text: `after maintenance, ${text}` };
  if (atOnce.length === 0) {
    const remedy = "clean up the failed resources in Pacemaker, or disable them";
    return refusal(null, `failed operations are not taken over, so ${text}`, remedy);
  }
  return refusal(null, text, "wait until Pacemaker is idle; see crm_simulate --live-check --run");
}

/** Returns each node's result, or the reason why the import fails on a node. */
function tryImports(handover: Handover, cib: Cib): Promise<readonly TriedImport[] | string> {
  const { address = [] } = handover.options;
  const request = { cib: serializeCib(cib), key: randomBytes(32).toString("hex"), address };
  return handover
    .onAll((node) => node.call("tryImport", { ...request, node: node.name }))
    .catch((error: unknown) => {
      if (error instanceof NodeFailure) return error.message;
      throw error;
    });
}

function importRows(handover: Handover, all: readonly TriedImport[]): readonly PreflightFinding[] {
  const { nodes, notes } = all[0]!;
  const rows: PreflightFinding[] = [];
  if (new Set(all.map((one) => JSON.stringify([one.cluster, one.nodes, one.links]))).size > 1) {
    const remedy = "make corosync.conf and /etc/hosts agree, or give --address NODE=ADDRESS";
    rows.push(refusal(null, "the nodes disagree about each other's addresses", remedy));
  }
  const namesOf = (some: readonly { readonly name: string }[]): string =>
    some
      .map(({ name }) => name)
      .toSorted()
      .join(", ");
  if (namesOf(nodes) !== namesOf(handover.nodes)) {
    const text = `corosync.conf has ${namesOf(nodes)}, but the CIB has ${namesOf(handover.nodes)}`;
    rows.push(refusal(null, text, "remove the nodes that no longer exist from both"));
  }
  if (all.some(({ hasWatchdog }) => hasWatchdog)) {
    rows.push(refusal(null, "the settings of sbd name a disk or a watchdog", WITH_OUTAGE));
  }
  for (const { kind, subject, text: note, withoutOption = note } of notes) {
    if (kind !== "missing" && kind !== "changed") continue;
    const text = `${withoutOption} (${subject})`;
    const level = kind === "missing" ? "warning" : "ok";
    rows.push({ check: "differs", node: null, level, text, remedy: null });
  }
  return rows;
}

/** A limit that the cluster has with Pacemaker too is a note, and any other is an error. */
function failoverRows(
  cib: Cib,
  nodes: readonly NodeNeed[],
  { twoNodeSteps }: TriedImport,
): readonly PreflightFinding[] {
  const gaps = twoNodeGaps({ cib, nodes }) ?? [];
  return twoNodeSteps.map((step): PreflightFinding => {
    const row = { check: "failover", node: null };
    const shared = gaps.find((gap) => !preventsFailover(gap) && twoNodeGapText(gap) === step);
    if (shared !== undefined) {
      const text = `as with Pacemaker, there is no failover after a power loss: ${shared.text}`;
      return { ...row, level: "ok", text, remedy: shared.remedy };
    }
    const text = step === OFF_STEP ? "two nodes would not fail over" : step;
    const remedy = "see docs/two-nodes.md, or accept this and add a witness afterwards";
    return { ...row, level: "error", text, remedy };
  });
}

function unitRows(node: string, { ordered, dependent }: SiteUnits): readonly PreflightFinding[] {
  const rows: PreflightFinding[] = [];
  if (ordered.length > 0) {
    const text = `on ${node}, ordered before Quorate as before Pacemaker: ${ordered.join(", ")}`;
    rows.push({ check: "units", node, level: "ok", text, remedy: null });
  }
  if (dependent.length > 0) {
    const text = `tied to pacemaker.service, which will be masked: ${dependent.join(", ")}`;
    const remedy = "after the takeover, tie them to quorate-leave.service instead";
    rows.push({ check: "units", node, level: "warning", text, remedy });
  }
  return rows;
}

async function portRows(
  handover: Handover,
  { nodes, links }: TriedImport,
): Promise<readonly PreflightFinding[]> {
  const endpoints: readonly (Endpoint & { readonly node: string })[] = [
    ...nodes.flatMap(({ name: node, address }) =>
      TCP_PORTS.map((port) => ({ node, protocol: "tcp", address, port }) as const),
    ),
    ...links.map(([node, address, port]) => ({ node, protocol: "udp", address, port }) as const),
  ];
  await handover.onAll((one) =>
    one.call(
      "answerOn",
      endpoints.filter(({ node }) => node === one.name),
    ),
  );
  const found = await handover.onAll(async (one) => {
    const others = endpoints.filter(({ node }) => node !== one.name);
    return (await one.call("silentEndpoints", others)).map(
      ({ protocol, address, port }): PreflightFinding => {
        const text = `cannot reach ${address} on ${protocol.toUpperCase()} port ${port}`;
        const remedy = "open that port in the firewalls between the nodes";
        return { check: "links", node: one.name, level: "error", text, remedy };
      },
    );
  });
  await handover.onAll((one) => one.call("answerOn", []));
  if (found.flat().length > 0) return found.flat();
  const text = "the nodes reach each other on Quorate's ports";
  return [{ check: "links", node: null, level: "ok", text, remedy: null }];
}

function refusal(node: string | null, text: string, remedy: string): PreflightFinding {
  return { check: ESSENTIAL, node, level: "error", text, remedy };
}
