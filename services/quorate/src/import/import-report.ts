/** What `quorate import` did and left to do. */
import { DEFAULT_PORTS } from "@quorate/core";
import type { ImportNote, NodeSetup } from "@quorate/setup";
import { unitsOf } from "../founding/units.ts";

export interface ImportReport {
  readonly setup: NodeSetup;
  /** A node whose bus is not encrypted, which this one must fit; null: the cluster is secure. */
  readonly plainLike: string | null;
  readonly folder: string;
  /** The services look there. */
  readonly isInPlace: boolean;
  readonly files: readonly { readonly path: string; readonly isNew: boolean }[];
  /** `isInCib` false: the property still has to be set. */
  readonly pauseTolerance: { readonly value: string; readonly isInCib: boolean };
  readonly notes: readonly ImportNote[];
  /** What is wrong with the old key; null: nothing. */
  readonly weakKey: string | null;
  readonly keyFile: string | null;
}

interface Chapter {
  readonly kind: ImportNote["kind"];
  readonly title: string;
}

const CHAPTERS: readonly Chapter[] = [
  { kind: "taken", title: "Taken over" },
  { kind: "changed", title: "Changed" },
  { kind: "missing", title: "Nothing like it here" },
];

export function reportText(report: ImportReport): string {
  const { setup, folder, files, notes } = report;
  const nodes = setup.nodes.map(
    ({ name, address, witness }) => `${name} ${address}${witness ? " (witness)" : ""}`,
  );
  const isNew = files.some((file) => file.isNew);
  const paths = files.map(({ path }) => path).join(", ");
  return [
    `${setup.node} of the cluster ${setup.cluster}. All nodes: ${nodes.join(", ")}`,
    ...CHAPTERS.flatMap((chapter) => chapterLines(chapter, notes)),
    ...unneededLines(notes),
    "",
    `${isNew ? "Written to" : "Already in"} ${folder}: ${paths}`,
    "",
    "What is left to do:",
    ...remainingSteps(report).map((step) => `  * ${step}`),
  ].join("\n");
}

export function reportJson(report: ImportReport): Readonly<Record<string, unknown>> {
  const { setup, folder, files, notes, pauseTolerance } = report;
  const { cluster, node, nodes } = setup;
  const settings = notes.map(({ kind, subject, line, text }) => ({ kind, subject, line, text }));
  return {
    cluster,
    node,
    nodes,
    folder,
    files,
    settings,
    pauseTolerance,
    next: remainingSteps(report),
  };
}

/** So many lines are named of a setting. */
const LINES_MAX = 5;

/** Settings of which the same is to be said share a line. */
function chapterLines({ kind, title }: Chapter, notes: readonly ImportNote[]): readonly string[] {
  const own = notes.filter((note) => note.kind === kind);
  if (own.length === 0) return [];
  const texts = [...new Set(own.map(({ text }) => text))];
  const lines = texts.map((text) => {
    const same = own.filter((note) => note.text === text);
    const subjects = [...new Set(same.map(({ subject }) => subject))].join(", ");
    const places = same.flatMap(({ line }) => line ?? []).slice(0, LINES_MAX);
    const where =
      places.length === 0 ? "" : ` (line${places.length > 1 ? "s" : ""} ${places.join(", ")})`;
    return `  * ${subjects}${where}: ${text}`;
  });
  return ["", `${title}:`, ...lines];
}

/** Enough to see which kind of settings they are. */
const UNNEEDED_MAX = 6;

function unneededLines(notes: readonly ImportNote[]): readonly string[] {
  const all = notes.filter(({ kind }) => kind === "unneeded").map(({ subject }) => subject);
  const names = [...new Set(all)];
  if (names.length === 0) return [];
  const more = names.length - UNNEEDED_MAX;
  const rest = more > 0 ? ` and ${more} more` : "";
  return ["", `Not needed: ${names.slice(0, UNNEEDED_MAX).join(", ")}${rest}`];
}

function remainingSteps(report: ImportReport): readonly string[] {
  const { setup, plainLike, folder, isInPlace, weakKey, keyFile } = report;
  const { node, nodes, links, hasCib } = setup;
  const steps: string[] = [];
  if (weakKey !== null) {
    const advice =
      keyFile === null
        ? "Make one on one node (corosync-keygen), copy it to all, and import with --authkey"
        : `Put one of openssl rand -hex 32 into ${keyFile} on all nodes, and import again`;
    steps.push(`WEAK KEY: the old key ${weakKey}. ${advice}`);
  }
  steps.push("Import on every node, with the same files and addresses");
  if (plainLike !== null) {
    const text = `this node got what an earlier version gave ${plainLike}`;
    steps.push(`NOT ENCRYPTED: ${text}. When all nodes run, use quorate init --adopt`);
  }
  if (nodes.length === 2) {
    steps.push(
      "Of two nodes neither goes on without the other. A third machine helps: --witness NAME=ADDRESS",
    );
  }
  if (new Set(links.map(({ addresses }) => [...addresses.values()].join())).size === 1) {
    const advice = "Give each node's address in a second one by another --address NODE=ADDRESS";
    steps.push(`A node is fenced when the only network fails. ${advice}`);
  }
  if (!isInPlace) steps.push(`Copy the files from ${folder} to /etc/quorate, with their folders`);
  const udp = [...new Set(links.map(({ port }) => port))].join(", ");
  const { nats, routes, control } = DEFAULT_PORTS;
  const tcp = plainLike === null ? `${nats}, ${routes} and ${control}` : `${nats} and ${routes}`;
  steps.push(`Let the nodes reach each other on TCP ports ${tcp}, and on UDP ${udp}`);
  const witness = nodes.some((one) => one.name === node && one.witness);
  if (!hasCib) steps.push("Load the resources when the cluster runs: quorate cib replace FILE");
  const { value, isInCib } = report.pauseTolerance;
  if (!isInCib) {
    steps.push(`Once the CIB is loaded: quorate property set pause-tolerance=${value}`);
  }
  steps.push(
    "Stop and disable the old cluster on ALL nodes before Quorate starts on any: both would use the same disks",
    "Stop the nats-server that Debian has started, on every node: systemctl disable --now nats-server",
    `Then start this node: systemctl enable --now ${unitsOf({ witness }).join(" ")}`,
  );
  return steps;
}
