/** Finds the nodes, fence devices and storage that fail together. Pure. */
import {
  type Cib,
  DOMAINS_SYNTAX,
  FAILURE_DOMAINS,
  attribute,
  child,
  configurationOf,
  descendants,
  effectiveMeta,
  parseDomains,
  pathTo,
  readNvpairs,
  setsByPrecedence,
} from "@quorate/cib";
import { type NodeName, type ResourceId, type Result, err, ok } from "@quorate/core";
import {
  type FenceDevice,
  allFenceDevices,
  boxOf,
  configuredLevels,
  hasDynamicHosts,
  isPdu,
  isPoweredByTarget,
  isSbd,
  isSwitch,
  mayFence,
  namesNode,
  sameName,
} from "@quorate/fencing-gateway";
import { type Doubt, type LossReadiness, namesText } from "./readiness-report.ts";

export type LossSet = Pick<LossReadiness, "nodes" | "devices" | "storage">;

interface Member {
  readonly kind: keyof LossSet;
  readonly name: string;
  readonly label: string;
  /** Null without a valid label. */
  readonly domains: readonly string[] | null;
}

export interface LossQuestion {
  readonly name: string;
  readonly loss: LossSet;
  /** The loss if the members of unknown location are part of it. Null if there are none. */
  readonly worstCase: { readonly loss: LossSet; readonly doubts: readonly Doubt[] } | null;
}

const NAMES_MAX = 32;

export class FailureDomains {
  /** The declared domains, sorted. */
  readonly names: readonly string[];
  readonly #cib: Cib;
  readonly #nodes: readonly NodeName[];
  readonly #devices: readonly FenceDevice[];
  readonly #members: readonly Member[];

  /** `nodes` includes the witnesses. */
  constructor(cib: Cib, nodes: readonly NodeName[]) {
    this.#cib = cib;
    this.#nodes = nodes.toSorted();
    this.#devices = allFenceDevices(cib.root);
    const ids = new Set(this.#devices.map(({ id }) => id));
    this.#members = [
      ...this.#nodes.map((node) => member("nodes", node, nodeLabel(cib, node))),
      ...primitivesOf(cib).map((id) =>
        member(ids.has(id) ? "devices" : "storage", id, effectiveMeta(cib, id, FAILURE_DOMAINS)),
      ),
    ];
    this.names = [...new Set(this.#members.flatMap(({ domains }) => domains ?? []))].toSorted();
  }

  get warnings(): readonly string[] {
    const names = this.#members.filter(isMislabelled).map(({ name }) => name);
    if (names.length === 0) return [];
    return [`${FAILURE_DOMAINS} of ${namesText(names)} is ignored: ${DOMAINS_SYNTAX}`];
  }

  ofDomain(name: string): LossQuestion {
    return this.#question([name]);
  }

  /** Each name is that of a domain, a node, a fence device or a resource. */
  ofNames(names: readonly string[]): Result<LossQuestion, string> {
    const distinct = [...new Set(names)];
    const unknown = distinct.find((name) => this.#named(name).length === 0);
    if (unknown === undefined) return ok(this.#question(distinct));
    const list = (all: readonly string[]): string => namesText(all, NAMES_MAX) || "none";
    const advice = this.names.length > 0 ? "" : ` (set the node attribute ${FAILURE_DOMAINS})`;
    return err(
      `there is no failure domain, node, fence device or resource ${JSON.stringify(unknown)}. ` +
        `Failure domains: ${list(this.names)}${advice}. Nodes: ${list(this.#nodes)}. ` +
        `Fence devices: ${list(this.#devices.map(({ id }) => id))}`,
    );
  }

  /** A name with several meanings, such as a domain that is named after a PDU, has all of them. */
  #named(wanted: string): readonly Member[] {
    const primitives = new Set(primitivesOf(this.#cib, wanted));
    const node = sameName(this.#nodes, wanted);
    return this.#members.filter(
      ({ kind, name, domains }) =>
        domains?.includes(wanted) || (kind === "nodes" ? name === node : primitives.has(name)),
    );
  }

  #question(names: readonly string[]): LossQuestion {
    const named = names.flatMap((name) => this.#named(name));
    const loss = this.#withConsequences(named);
    const hasDomain = names.some((name) => this.names.includes(name));
    const unlabelled = this.#members.filter(
      (one) => hasDomain && this.#needsLabel(one) && !loss[one.kind].includes(one.name),
    );
    const unmapped = this.#devices.filter(
      (one) => loss.devices.includes(one.id) && isPdu(this.#cib, one) && hasDynamicHosts(one),
    );
    const mayBeFed = this.#members.filter(
      ({ kind, name }) => kind === "nodes" && unmapped.some((pdu) => mayFence(pdu, name)),
    );
    const doubts = [...labelDoubts(unlabelled), ...unmapped.map(unmappedDoubt)];
    const name = names.join(", ");
    if (doubts.length === 0) return { name, loss, worstCase: null };
    const worst = this.#withConsequences([...named, ...unlabelled, ...mayBeFed]);
    return { name, loss, worstCase: { loss: worst, doubts } };
  }

  /** A BMC is where its node is, and most resources have no storage of their own. */
  #needsLabel(one: Member): boolean {
    if (one.domains !== null) return false;
    if (one.kind !== "devices") return one.kind === "nodes" || isMislabelled(one);
    const device = this.#devices.find(({ id }) => id === one.name)!;
    return isSwitch(device) && !isPoweredByTarget(this.#cib, device);
  }

  /** Adds the nodes that lost PDUs leave without power, and then the BMCs of all lost nodes. */
  #withConsequences(members: readonly Member[]): LossSet {
    const cib = this.#cib;
    const namesOf = (kind: Member["kind"]): ReadonlySet<string> =>
      new Set(members.filter((one) => one.kind === kind).map(({ name }) => name));
    const [givenNodes, named] = [namesOf("nodes"), namesOf("devices")];
    const pdus = this.#devices.filter((device) => isPdu(cib, device));
    // One PDU may be configured as several devices
    const boxes = new Set(pdus.filter(({ id }) => named.has(id)).map(boxOf));
    const twins = pdus.filter((pdu) => boxes.has(boxOf(pdu))).map(({ id }) => id);
    const givenDevices = new Set([...named, ...twins]);
    const isCut = (circuit: readonly string[]): boolean =>
      circuit.every((id) => givenDevices.has(id));
    const nodes = this.#nodes.filter(
      (node) => givenNodes.has(node) || circuitsOf(cib, node, pdus).some(isCut),
    );
    const devices = this.#devices.filter((device) => {
      if (givenDevices.has(device.id)) return true;
      if (!isPoweredByTarget(cib, device)) return false;
      const serves = (node: NodeName): boolean => mayFence(device, node);
      return nodes.some(serves) && this.#nodes.filter(serves).every((one) => nodes.includes(one));
    });
    return { nodes, devices: devices.map(({ id }) => id), storage: [...namesOf("storage")] };
  }
}

/** Returns the sets of PDUs that cut the node's power. Only those of one level are redundant. */
function circuitsOf(cib: Cib, node: NodeName, pdus: readonly FenceDevice[]): readonly string[][] {
  const own = pdus.filter((pdu) => isConfiguredFor(cib, pdu, node)).map(({ id }) => id);
  const levels = (configuredLevels(cib.root, node) ?? [])
    .map((ids) => ids.filter((id) => own.includes(id)))
    .filter((ids) => ids.length > 0);
  return [...levels, ...own.filter((id) => !levels.flat().includes(id)).map((id) => [id])];
}

/** False if the device cannot fence the node, or if only the device itself could say so. */
export function isConfiguredFor(cib: Cib, device: FenceDevice, node: NodeName): boolean {
  if (!mayFence(device, node)) return false;
  if (isSbd(device) || !hasDynamicHosts(device) || namesNode(device, node)) return true;
  return configuredLevels(cib.root, node)?.flat().includes(device.id) === true;
}

export function unmappedDoubt({ id }: FenceDevice): Doubt {
  return {
    cause: `the configuration does not say which nodes ${id} switches`,
    remedy: `List them in pcmk_host_map or pcmk_host_list of ${id}`,
  };
}

function labelDoubts(unlabelled: readonly Member[]): readonly Doubt[] {
  const nodes = unlabelled.filter(({ kind }) => kind === "nodes");
  const others = unlabelled.filter(({ kind }) => kind !== "nodes");
  return [nodes, others].flatMap((members) => {
    if (members.length === 0) return [];
    const names = members.map(({ name }) => name);
    const command =
      members === nodes
        ? `configure node ${names[0]} attributes ${FAILURE_DOMAINS}=NAMES`
        : `resource set-meta ${names[0]} ${FAILURE_DOMAINS} NAMES`;
    return {
      cause: `the location of ${namesText(names)} is not declared, and the outcome depends on it`,
      remedy: `Name the domains, or "none": quorate ${command}`,
    };
  });
}

function member(kind: Member["kind"], name: string, label: string | null): Member {
  return { kind, name, label: label ?? "", domains: label === null ? null : parseDomains(label) };
}

function isMislabelled({ label, domains }: Member): boolean {
  return label !== "" && domains === null;
}

function nodeLabel({ root }: Cib, node: NodeName): string | null {
  const [label = null] = (child(configurationOf(root), "nodes")?.children ?? [])
    .filter((element) => attribute(element, "uname") === node)
    .flatMap((element) => setsByPrecedence(element, "instance_attributes"))
    .filter((set) => child(set, "rule") === null)
    .flatMap((set) => readNvpairs(set).get(FAILURE_DOMAINS) ?? []);
  return label;
}

/** Returns the primitives of one resource, or of all. */
function primitivesOf({ root }: Cib, resource?: ResourceId): readonly ResourceId[] {
  const all = child(configurationOf(root), "resources");
  const top = all === null || resource === undefined ? all : pathTo(all, resource)?.at(-1);
  return [...(top ? descendants(top) : [])]
    .filter(({ name }) => name === "primitive")
    .map((element) => attribute(element, "id") ?? "");
}
