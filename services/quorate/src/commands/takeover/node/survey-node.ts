/** Inspects this node before a takeover or an undo. Changes nothing. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { FenceReply, FenceRequest } from "@quorate/fencing-gateway";
import { gatherFacts } from "@quorate/machine";
import type { NodeFacts, PreflightNeeds } from "@quorate/health";
import { type JournalNode, type Obstacle, WITH_OUTAGE } from "@quorate/setup";
import { programVersion, runProcess } from "@quorate/runtime";
import {
  type BusPorts,
  DISTRIBUTION_BUS,
  foreseenObstacles,
} from "../../bootstrap/bootstrap-machine.ts";
import { pathsOf } from "../../bootstrap/node-files.ts";
import { automaticPackages } from "./agent-packages.ts";
import { readJournalOwner } from "./journal-file.ts";
import { pacemakerTool } from "./pacemaker-tools.ts";
import { COROSYNC_CONF, existingNodeFiles } from "./quorate-files.ts";
import { installationDirectory, runProgram } from "./run-program.ts";
import { type SiteUnits, siteUnits } from "./site-units.ts";
import { MASKED_UNITS, PACEMAKER, killModeText, unitFacts } from "./swap-services.ts";

export interface SurveyRequest {
  readonly node: string;
  readonly needs: PreflightNeeds;
  readonly ports: BusPorts;
  /** True if an interrupted takeover has already written Quorate's files. */
  readonly hasOwnFiles: boolean;
}

export interface Survey {
  readonly before: JournalNode;
  readonly facts: NodeFacts;
  readonly obstacles: readonly Obstacle[];
  readonly siteUnits: SiteUnits;
}

/** Services that need Corosync, or that reset the machine when it stops. */
const DEPENDANTS = ["sbd.service", "dlm.service", "lvmlockd.service", "o2cb.service"];
/** The program that reads power states: in an installed package, and in a built checkout. */
const FENCE_STATUS = ["dist/fence-status.js", "services/fencing-gateway/dist/status-main.js"];
const FENCE_STATUS_MS = 300_000;

export async function surveyNode(request: SurveyRequest): Promise<Survey> {
  const { node, needs, ports, hasOwnFiles } = request;
  const paths = await pathsOf({ cluster: "none", node });
  const version = programVersion();
  const facts = await gatherFacts({ node, version, needs, paths, run: runProcess, peers: null });
  const units = await unitFacts([...MASKED_UNITS, DISTRIBUTION_BUS]);
  const obstacles = (await foreseenObstacles(ports)).map((text): Obstacle => {
    return { text, remedy: "fix this, then check again" };
  });
  const existing = hasOwnFiles ? [] : existingNodeFiles();
  if (existing.length > 0) {
    const text = `it already has files of a Quorate node: ${existing.join(", ")}`;
    obstacles.push({ text, remedy: "move them away" });
  }
  const pacemaker = units.find(({ name }) => name === PACEMAKER);
  if (pacemaker?.isActive !== true) {
    obstacles.push({ text: `${PACEMAKER} is not active`, remedy: "systemctl start pacemaker" });
  } else if (pacemaker.killMode !== "process") {
    const remedy = "restore KillMode=process, and unmask the unit if it is masked";
    obstacles.push({ text: killModeText(pacemaker.killMode), remedy });
  }
  for (const { name, file, isMasked } of units) {
    if (isMasked || name === DISTRIBUTION_BUS || !file.startsWith("/etc/systemd/system/")) continue;
    const remedy = `replace that file with a drop-in: systemctl edit ${name}`;
    obstacles.push({ text: `${name} cannot be masked, because ${file} exists`, remedy });
  }
  for (const { name } of (await unitFacts(DEPENDANTS)).filter(({ isActive }) => isActive)) {
    obstacles.push({ text: `${name} is running, and needs Corosync`, remedy: WITH_OUTAGE });
  }
  const before = {
    name: node,
    units: units.map(({ killMode: _mode, file: _file, ...state }) => state),
    automaticPackages: await automaticPackages(needs),
  };
  // The takeover stops Pacemaker and replaces its tools, so these are no findings
  return {
    before,
    obstacles,
    siteUnits: await siteUnits(),
    facts: { ...facts, wrongTools: [], pacemaker: { isRunning: false, isEnabled: false } },
  };
}

/**
 * Returns this machine's name among the nodes: the one that Pacemaker or the journal knows it by,
 * which need not be its host name.
 */
export async function ownName(names: readonly string[]): Promise<string> {
  const stored = await readJournalOwner();
  if (stored !== null && names.includes(stored)) return stored;
  const name = (await pacemakerTool("crm_node", ["--name"])).trim();
  if (names.includes(name)) return name;
  throw new Error(`it is not one of the nodes ${names.join(", ")}`);
}

/** Returns the files that Pacemaker would need on this node, and that are missing. */
export function missingForPacemaker(agents: readonly string[]): {
  readonly stack: readonly string[];
  readonly agents: readonly string[];
} {
  const isMissing = (file: string): boolean => !existsSync(file);
  return {
    stack: ["/usr/sbin/corosync", COROSYNC_CONF].filter(isMissing),
    agents: agents.filter(isMissing),
  };
}

/** Sends status requests to fence devices, with the code of Quorate's fencing-gateway. */
export async function readPowerStates(request: {
  readonly node: string;
  readonly requests: readonly FenceRequest[];
}): Promise<readonly FenceReply[]> {
  const paths = await pathsOf({ cluster: "none", node: request.node });
  const places = { agentDirectories: paths.fenceAgents, environment: paths.agentEnvironment };
  const programs = FENCE_STATUS.map((file) => join(installationDirectory(), file));
  const program = programs.findLast((file) => existsSync(file)) ?? programs.join(" or ");
  const options = { stdin: JSON.stringify({ ...request, ...places }), timeoutMs: FENCE_STATUS_MS };
  return JSON.parse(await runProgram(process.execPath, [program], options)) as FenceReply[];
}
