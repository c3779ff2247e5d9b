/** Everything that `quorate takeover` can ask of a node. Every call can be repeated. */
import { type CibOperation, addPropertyOperation, makeElement, serializeXml } from "@quorate/cib";
import { type CliEnvironment, fetchCib } from "@quorate/cli";
import type { QuorateClient } from "@quorate/client";
import { MAINTENANCE, type TransientAttribute, propertyPairs } from "@quorate/setup";
import { programVersion, readBootId } from "@quorate/runtime";
import type { ImportReport } from "../../import/import-report.ts";
import { markPackages } from "./agent-packages.ts";
import { readJournal, writeJournal } from "./journal-file.ts";
import { type Endpoint, answerOn, silentEndpoints } from "./port-test.ts";
import {
  type ImportRequest,
  retireQuorateFiles,
  tryImport,
  writeQuorateFiles,
} from "./quorate-files.ts";
import { replayDecisions } from "./replay-decisions.ts";
import { missingForPacemaker, ownName, readPowerStates, surveyNode } from "./survey-node.ts";
import * as pacemaker from "./pacemaker-tools.ts";
import * as services from "./swap-services.ts";

export interface NodeState extends services.ManagerStates {
  readonly version: string;
  readonly bootId: string;
  readonly wallMs: number;
}

export interface TriedImport extends Pick<ImportReport, "notes" | "twoNodeSteps"> {
  readonly cluster: string;
  readonly hasWatchdog: boolean;
  /** The address of each node, and the heartbeat links as `[node, address, port]`. */
  readonly nodes: ImportReport["setup"]["nodes"];
  readonly links: readonly (readonly [string, string, number])[];
}

/** Each call takes at most one argument. Arguments and results travel as JSON. */
export interface NodeCalls {
  state(): Promise<NodeState>;
  ownName: typeof ownName;
  readJournal: typeof readJournal;
  writeJournal: typeof writeJournal;
  survey: typeof surveyNode;
  tryImport(request: ImportRequest): Promise<TriedImport>;
  /** Replaces the endpoints of the previous call. */
  answerOn(endpoints: readonly Endpoint[]): Promise<void>;
  silentEndpoints: typeof silentEndpoints;
  readPowerStates: typeof readPowerStates;
  replayDecisions: typeof replayDecisions;
  missingForPacemaker: typeof missingForPacemaker;
  markPackages: typeof markPackages;
  writeQuorateFiles(request: ImportRequest): Promise<void>;
  retireQuorateFiles: typeof retireQuorateFiles;
  pacemakerVersion: typeof pacemaker.pacemakerVersion;
  pacemakerCib: typeof pacemaker.pacemakerCib;
  pacemakerPlan: typeof pacemaker.pacemakerPlan;
  controllerState: typeof pacemaker.controllerState;
  setPacemakerMaintenance: typeof pacemaker.setPacemakerMaintenance;
  setPacemakerAttribute: typeof pacemaker.setPacemakerAttribute;
  writePacemakerCib: typeof pacemaker.writePacemakerCib;
  stopPacemaker: typeof services.stopPacemaker;
  maskOldStack: typeof services.maskOldStack;
  startOldStack: typeof services.startOldStack;
  startQuorate: typeof services.startQuorate;
  stopQuorate: typeof services.stopQuorate;
  /** With `latest` the call needs quorum; without, it returns the node's own copy. */
  quorateCib(options: { readonly latest: boolean }): Promise<string>;
  /** Returns the nodes that are being fenced. */
  quorateFencing(): Promise<readonly string[]>;
  setQuorateMaintenance(value: string | null): Promise<void>;
  setQuorateAttribute(pair: TransientAttribute): Promise<void>;
}

const SOCKET = "unix:/run/quorate/policy-engine.sock";

export function nodeCalls(environment: CliEnvironment): NodeCalls {
  let stopAnswering = (): Promise<void> => Promise.resolve();
  // A new connection for each call, because the services start and stop between calls
  const withQuorate = async <T>(work: (client: QuorateClient) => Promise<T>): Promise<T> => {
    const client = await environment.connect(SOCKET);
    return work(client).finally(() => client.close());
  };
  return {
    state: async () => ({
      version: programVersion(),
      bootId: await readBootId("/proc/sys/kernel/random/boot_id"),
      ...(await services.runningManagers()),
      wallMs: environment.wallMs(),
    }),
    ownName,
    readJournal,
    writeJournal,
    survey: surveyNode,
    tryImport: async (request) => summaryOf(await tryImport(environment, request)),
    async answerOn(endpoints) {
      await stopAnswering();
      stopAnswering = await answerOn(endpoints);
    },
    silentEndpoints,
    readPowerStates,
    replayDecisions,
    missingForPacemaker,
    markPackages,
    writeQuorateFiles: (request) => writeQuorateFiles(environment, request),
    retireQuorateFiles,
    pacemakerVersion: pacemaker.pacemakerVersion,
    pacemakerCib: pacemaker.pacemakerCib,
    pacemakerPlan: pacemaker.pacemakerPlan,
    controllerState: pacemaker.controllerState,
    setPacemakerMaintenance: pacemaker.setPacemakerMaintenance,
    setPacemakerAttribute: pacemaker.setPacemakerAttribute,
    writePacemakerCib: pacemaker.writePacemakerCib,
    stopPacemaker: services.stopPacemaker,
    maskOldStack: services.maskOldStack,
    startOldStack: services.startOldStack,
    startQuorate: services.startQuorate,
    stopQuorate: services.stopQuorate,
    quorateCib: (options) =>
      withQuorate(async (client) => (await client.cibQuery("all", options)).xml),
    quorateFencing: () =>
      withQuorate(async (client) =>
        (await client.status()).pendingFencing.map((one) => one.target),
      ),
    setQuorateMaintenance: (value) =>
      withQuorate(async (client) => {
        const operation = await maintenanceOperation(client, value);
        if (operation !== null) await client.cibApply(operation, environment.user);
      }),
    setQuorateAttribute: (pair) => withQuorate((client) => client.setAttribute(pair)),
  };
}

async function maintenanceOperation(
  client: QuorateClient,
  value: string | null,
): Promise<CibOperation | null> {
  const { root } = await fetchCib(client);
  const [pair] = propertyPairs(root, MAINTENANCE);
  if (pair === undefined) {
    return value === null ? null : addPropertyOperation(root, { name: MAINTENANCE, value });
  }
  const section = "crm_config";
  if (value === null) return { kind: "delete", section, xml: serializeXml(pair) };
  const xml = serializeXml(makeElement("nvpair", { ...pair.attributes, value }));
  return { kind: "modify", section, xml, allowCreate: false };
}

function summaryOf({ setup, notes, twoNodeSteps }: ImportReport): TriedImport {
  return {
    cluster: setup.cluster,
    hasWatchdog: setup.sbd !== undefined || setup.watchdog !== null,
    nodes: setup.nodes,
    links: setup.links
      .filter(({ multicast }) => multicast === null)
      .flatMap(({ addresses, port }) => [...addresses].map((one) => [...one, port] as const)),
    notes,
    twoNodeSteps,
  };
}
