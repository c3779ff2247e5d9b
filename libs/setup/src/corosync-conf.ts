/** Parses corosync.conf of Corosync 1 to 3. Source: corosync.conf(5). */
import { type Issue, type Result, err, ok } from "@quorate/core";
import { IPV4_GROUP, isNumericAddress } from "./ip-address.ts";
import { type Section, type SectionItem, readSections } from "./corosync-sections.ts";
import { SETTING_NOTE_RULES } from "./corosync-import-notes.ts";
import {
  type ImportNote,
  type MulticastGroup,
  type OldCluster,
  type OldNetwork,
  type OldNode,
  lineIssue,
} from "./imported-cluster-model.ts";

export interface CorosyncCluster extends OldCluster {
  /** True if Corosync signs or encrypts packets, so the import also needs its authkey file. */
  readonly needsKey: boolean;
}

/** The default token timeout of Corosync 3. Earlier releases had a shorter default. */
const TOKEN_MS = 3_000;
/** Added to the token timeout for each node beyond the second. */
const TOKEN_COEFFICIENT_MS = 650;
/** The default of `consensus`, relative to the token timeout. */
const CONSENSUS_FACTOR = 1.2;
const PORT = 5_405;
const NETWORKS_MAX = 8;

type Report = (item: SectionItem, path: string, message: string) => void;

export function readCorosyncConf(text: string): Result<CorosyncCluster, readonly Issue[]> {
  const parsed = readSections(text);
  if (!parsed.ok) return parsed;
  const issues: Issue[] = [];
  const report: Report = ({ line, key }, path, message) =>
    void issues.push(lineIssue(line, `${path}.${key}`, message));
  const root = parsed.value;
  const totem = sectionsAt(root, "totem");
  const rings = ringsOf(root);
  const nodes = readNodes(root, rings, issues);
  const cluster: CorosyncCluster = {
    cluster: valueIn(totem, "cluster_name"),
    clusterDefault: "hacluster",
    nodes,
    networks: readNetworks(totem, rings, report),
    times: {
      beatIntervalMs: null,
      ...readDeadTimes(totem, nodes.length, report),
      deadTimeDefaultMs: TOKEN_MS + coefficient(nodes.length, TOKEN_COEFFICIENT_MS),
      deadTimeName: "token",
      initialDeadTimeMs: null,
    },
    watchdog: null,
    twoNode: twoNodeSetting(root),
    notes: notesOf(root),
    needsKey: isSigned(totem),
  };
  if (totem.length === 0)
    issues.push(lineIssue(1, "", "the totem section is missing: is this a corosync.conf?"));
  return issues.length > 0 ? err(issues) : ok(cluster);
}

function sectionsAt(section: Section, path: string): readonly Section[] {
  return section.sections.flatMap((inner) => {
    if (inner.path === path) return [inner];
    return path.startsWith(`${inner.path}.`) ? sectionsAt(inner, path) : [];
  });
}

function itemIn(sections: readonly Section[], key: string): SectionItem | null {
  return sections.flatMap(({ items }) => items).findLast((item) => item.key === key) ?? null;
}

function valueIn(sections: readonly Section[], key: string): string | null {
  const value = itemIn(sections, key)?.value ?? "";
  return value === "" ? null : value;
}

function numberIn(
  sections: readonly Section[],
  key: string,
  check: { readonly path: string; readonly max: number; readonly report: Report },
): number | null {
  const item = itemIn(sections, key);
  if (item === null) return null;
  const isNumber = /^\d{1,9}$/.test(item.value) && Number(item.value) <= check.max;
  if (isNumber) return Number(item.value);
  check.report(item, check.path, `expected a number up to ${check.max}, got "${item.value}"`);
  return null;
}

/**
 * Returns the ring numbers on which any node has an address. In Corosync 3, ring 0 may be unused.
 */
function ringsOf(root: Section): readonly number[] {
  const nodes = sectionsAt(root, "nodelist.node");
  const all = Array.from({ length: NETWORKS_MAX }, (_, ring) => ring);
  return all.filter((ring) => valueIn(nodes, `ring${ring}_addr`) !== null);
}

function readNodes(root: Section, rings: readonly number[], issues: Issue[]): readonly OldNode[] {
  const lines = new Map<string, number>();
  return sectionsAt(root, "nodelist.node").map((section) => {
    const { line, path } = section;
    const once = (what: string, key: string): void => {
      const known = lines.get(key);
      if (known === undefined) lines.set(key, line);
      else issues.push(lineIssue(line, path, `duplicate ${what} (first in line ${known})`));
    };
    const hosts = rings.map((ring) => valueIn([section], `ring${ring}_addr`));
    const [first = null] = hosts;
    if (first === null) issues.push(lineIssue(line, path, `has no ring${rings[0] ?? 0}_addr`));
    const isNamed = first !== null && !isNumericAddress(first);
    const name = valueIn([section], "name") ?? (isNamed ? first : null); // same rule as Pacemaker
    const id = valueIn([section], "nodeid");
    if (name !== null) once(`"${name}"`, `name ${name.toLowerCase()}`);
    if (id !== null) once(`nodeid ${id}`, `nodeid ${id}`);
    const used = hosts.findLastIndex((host) => host !== null) + 1;
    return { name, id, hosts: hosts.slice(0, used), line };
  });
}

/**
 * Returns one network per Corosync ring or link, with its multicast group. Rings on which nodes
 * have addresses come first.
 */
function readNetworks(
  totem: readonly Section[],
  ofNodes: readonly number[],
  report: Report,
): readonly OldNetwork[] {
  const interfaces = totem.flatMap((section) => sectionsAt(section, "totem.interface"));
  const groups = new Map<number, MulticastGroup>();
  const path = "totem.interface";
  const rings = new Set(ofNodes);
  for (const [index, section] of interfaces.entries()) {
    const check = { path, max: NETWORKS_MAX - 1, report };
    const numbered = numberIn([section], "ringnumber", check);
    const ring = numbered ?? numberIn([section], "linknumber", check) ?? index;
    const port = numberIn([section], "mcastport", { path, max: 65_535, report }) ?? PORT;
    const address = itemIn([section], "mcastaddr");
    rings.add(ring);
    if (address === null || port === 0) continue;
    if (IPV4_GROUP.test(address.value)) groups.set(ring, { address: address.value, port });
    else if (!isNumericAddress(address.value)) {
      report(address, path, `expected a multicast address, got "${address.value}"`);
    }
  }
  const isUnicast = ["udpu", "knet"].includes(valueIn(totem, "transport")?.toLowerCase() ?? "");
  if (rings.size === 0) rings.add(0);
  return [...rings].slice(0, NETWORKS_MAX).map((ring) => {
    const group = isUnicast ? undefined : groups.get(ring);
    return { name: `ring${ring}`, groups: group === undefined ? [] : [group], peers: [] };
  });
}

/**
 * Computes how long a node may be silent before Corosync declares it lost: the token timeout, which
 * grows with the number of nodes, plus the `consensus` time that Corosync waits before it forms a
 * new membership.
 */
function readDeadTimes(
  totem: readonly Section[],
  nodes: number,
  report: Report,
): Pick<OldCluster["times"], "deadTimeMs" | "effectiveDeadTime"> {
  const check = { path: "totem", max: 3_600_000, report };
  const token = numberIn(totem, "token", check);
  const each = numberIn(totem, "token_coefficient", check) ?? TOKEN_COEFFICIENT_MS;
  const extraMs = coefficient(nodes, each);
  const tokenMs = (token ?? TOKEN_MS) + extraMs;
  const consensusMs = numberIn(totem, "consensus", check) ?? Math.round(tokenMs * CONSENSUS_FACTOR);
  const parts = [
    `token ${token ?? TOKEN_MS}`,
    ...(extraMs === 0 ? [] : [`token_coefficient ${nodes - 2} x ${each}`]),
    `consensus ${consensusMs}`,
  ];
  return {
    deadTimeMs: token === null ? null : tokenMs,
    effectiveDeadTime: { ms: tokenMs + consensusMs, origin: parts.join(" + ") },
  };
}

function coefficient(nodes: number, eachMs: number): number {
  return Math.max(0, nodes - 2) * eachMs;
}

function twoNodeSetting(root: Section): OldCluster["twoNode"] {
  const item = itemIn(sectionsAt(root, "quorum"), "two_node");
  if (item?.value !== "1") return null;
  return { subject: "quorum.two_node", line: item.line };
}

function isSigned(totem: readonly Section[]): boolean {
  const hash = valueIn(totem, "crypto_hash")?.toLowerCase() ?? "none";
  const cipher = valueIn(totem, "crypto_cipher")?.toLowerCase() ?? "none";
  const secauth = valueIn(totem, "secauth")?.toLowerCase() ?? "off";
  return hash !== "none" || cipher !== "none" || ["on", "yes", "1"].includes(secauth);
}

function notesOf(section: Section): readonly ImportNote[] {
  const own = section.items.flatMap(({ key, value, line }): readonly ImportNote[] => {
    const subject = section.path === "" ? key : `${section.path}.${key}`;
    const note = SETTING_NOTE_RULES.find(({ of, unless }) => of.test(subject) && value !== unless);
    if (note === undefined) return [];
    const { kind, text, withoutOption } = note;
    return [{ kind, text, withoutOption, subject, line }];
  });
  return [...own, ...section.sections.flatMap(notesOf)];
}
