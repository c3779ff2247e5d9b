/** Pacemaker and Quorate behind one interface, because the takeover and the undo are symmetric. */
import {
  type Cib,
  type XmlElement,
  attribute,
  child,
  children,
  makeCib,
  parseCib,
  parseXml,
  serializeXml,
} from "@quorate/cib";
import { CommandFailure, EXIT } from "@quorate/cli";
import type { Issue, Result } from "@quorate/core";
import { type TransientAttribute, readPacemakerCib, withoutMaintenance } from "@quorate/setup";
import { issueLine } from "@quorate/terminal";
import { type PlannedAction, actionsUntilStable } from "./planned-actions.ts";
import type { Handover } from "./handover.ts";
import type { NodeSession } from "./node-session.ts";

export interface LiveCib {
  /** The document as the cluster manager returned it. */
  readonly xml: string;
  readonly cib: Cib;
}

export interface ClusterManager {
  readonly name: "Pacemaker" | "Quorate";
  /** The command with which an administrator ends maintenance mode. */
  readonly releaseCommand: string;
  /** Reads the cluster's CIB, or with `node` that node's own copy. */
  read(node?: NodeSession): Promise<LiveCib>;
  /** Parses a document that `read` returned earlier. */
  parse(xml: string): Promise<Cib>;
  /** Returns the actions that this manager's own scheduler plans. */
  plan(live: LiveCib, mode: "as it is" | "managed"): Promise<readonly PlannedAction[]>;
  /** Describes work in progress that a plan does not show, or returns null. */
  activity(live: LiveCib): Promise<string | null>;
  setMaintenance(value: string | null): Promise<void>;
  setAttribute(pair: TransientAttribute): Promise<void>;
}

export interface Pacemaker extends ClusterManager {
  version(): Promise<string>;
  major(): Promise<number>;
}

export function pacemakerOf(handover: Handover): Pacemaker {
  const { local } = handover;
  let known: string | null = null;
  const version = async (): Promise<string> => (known ??= await local.call("pacemakerVersion"));
  const major = async (): Promise<number> => Number.parseInt(await version(), 10);
  const parse = async (xml: string): Promise<Cib> => {
    handover.learnSecrets(makeCib(rootOf(xml)));
    return accept("Pacemaker's CIB", readPacemakerCib(xml, await major()));
  };
  return {
    name: "Pacemaker",
    releaseCommand: "crm_attribute --name maintenance-mode --delete",
    version,
    major,
    parse,
    async read(node = local) {
      const xml = await node.call("pacemakerCib");
      return { xml, cib: await parse(xml) };
    },
    plan({ xml }, mode) {
      if (mode === "as it is") return local.call("pacemakerPlan", xml);
      const { root } = withoutMaintenance(makeCib(rootOf(xml)));
      return local.call("pacemakerPlan", serializeXml(root));
    },
    async activity({ cib: { root } }) {
      const dc = children(child(root, "status") ?? root, "node_state").find(
        (state) => attribute(state, "id") === attribute(root, "dc-uuid"),
      );
      if (dc === undefined) return "Pacemaker has no DC yet";
      const state = await local.call("controllerState", attribute(dc, "uname") ?? "");
      return state === "S_IDLE" ? null : `Pacemaker's DC is in ${state}`;
    },
    setMaintenance: (value) => local.call("setPacemakerMaintenance", value),
    setAttribute: (pair) => local.call("setPacemakerAttribute", pair),
  };
}

export function quorateOf(handover: Handover): ClusterManager {
  const { local } = handover;
  const parse = (xml: string): Promise<Cib> => {
    const loaded = parseCib(xml);
    if (!loaded.ok) return Promise.reject(invalid("Quorate's CIB", loaded.error.issues));
    handover.learnSecrets(loaded.value.cib);
    return Promise.resolve(loaded.value.cib);
  };
  return {
    name: "Quorate",
    releaseCommand: "quorate property set maintenance-mode=false",
    parse,
    async read(node) {
      const xml = await (node ?? local).call("quorateCib", { latest: node === undefined });
      return { xml, cib: await parse(xml) };
    },
    plan: ({ cib }, mode) =>
      Promise.resolve(
        actionsUntilStable(mode === "managed" ? withoutMaintenance(cib) : cib, handover.nowMs()),
      ),
    async activity() {
      const [target] = await local.call("quorateFencing");
      return target === undefined ? null : `Quorate is fencing ${target}`;
    },
    setMaintenance: (value) => local.call("setQuorateMaintenance", value),
    setAttribute: (pair) => local.call("setQuorateAttribute", pair),
  };
}

/** Parses a CIB without converting it. */
export function rootOf(xml: string): XmlElement {
  return accept("Pacemaker's CIB", parseXml(xml));
}

function accept<T>(name: string, read: Result<T, readonly Issue[]>): T {
  if (read.ok) return read.value;
  throw invalid(name, read.error);
}

function invalid(name: string, issues: readonly Issue[]): CommandFailure {
  const lines = issues.map((issue) => issueLine("CIB", issue));
  return new CommandFailure(EXIT.badData, [`${name} cannot be used:`, ...lines].join("\n"));
}
