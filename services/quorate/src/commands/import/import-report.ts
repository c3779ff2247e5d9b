/** Formats the result of `quorate import` and the remaining manual steps. */
import { DEFAULT_PORTS } from "@quorate/core";
import type { ImportNote, NodeSetup } from "@quorate/setup";
import { unitsOf } from "../bootstrap/systemd-units.ts";

export interface ImportReport {
  readonly setup: NodeSetup;
  /**
   * Null if the cluster is encrypted. Otherwise, the name of the existing node that runs
   * unencrypted, and so forces this node to run unencrypted too.
   */
  readonly unencryptedPeer: string | null;
  readonly folder: string;
  /** True if the files were written to /etc/quorate, where the services read them. */
  readonly isInPlace: boolean;
  readonly files: readonly { readonly path: string; readonly isNew: boolean }[];
  /**
   * The chosen `pause-tolerance`. If `isInCib` is false, the administrator still has to set that
   * cluster property.
   */
  readonly pauseTolerance: { readonly value: string; readonly isInCib: boolean };
  /** The manual steps that are needed before a cluster of two nodes can fail over. */
  readonly twoNodeSteps: readonly string[];
  readonly notes: readonly ImportNote[];
}

interface Chapter {
  readonly kind: ImportNote["kind"];
  readonly title: string;
}

const CHAPTERS: readonly Chapter[] = [
  { kind: "taken", title: "Imported" },
  { kind: "changed", title: "Changed" },
  { kind: "missing", title: "Not supported" },
];

export function reportText(report: ImportReport): string {
  const { setup, folder, files, notes } = report;
  const nodes = setup.nodes.map(
    ({ name, address, witness }) => `${name} ${address}${witness ? " (witness)" : ""}`,
  );
  const isNew = files.some((file) => file.isNew);
  const paths = files.map(({ path }) => path).join(", ");
  return [
    `Node ${setup.node} of the cluster ${setup.cluster}. All nodes: ${nodes.join(", ")}`,
    ...CHAPTERS.flatMap((chapter) => chapterLines(chapter, notes)),
    ...unneededLines(notes),
    "",
    `${isNew ? "Written to" : "Already in"} ${folder}: ${paths}`,
    "",
    "Next steps:",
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

/** The maximum number of line numbers listed per note. */
const LINES_MAX = 5;

/** Formats the import notes of one kind. Settings with the same note text share one line. */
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

/** The maximum number of unneeded settings listed by name. */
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
  const { setup, unencryptedPeer, folder, isInPlace } = report;
  const { node, nodes, links, hasCib } = setup;
  const steps = ["Import on every node, with the same files and addresses"];
  if (unencryptedPeer !== null) {
    const text = `these files match the setup that an earlier version wrote on ${unencryptedPeer}`;
    steps.push(`NOT ENCRYPTED: ${text}. Once all nodes are running, run quorate init --adopt`);
  }
  if (new Set(links.map(({ addresses }) => [...addresses.values()].join())).size === 1) {
    const advice = "To add a second network, give --address NODE=ADDRESS twice for each node";
    steps.push(`With only one network, a network failure gets a node fenced. ${advice}`);
  }
  if (!isInPlace)
    steps.push(`Copy the files from ${folder} to /etc/quorate, including subdirectories`);
  const udp = [...new Set(links.map(({ port }) => port))].join(", ");
  const { nats, routes, control } = DEFAULT_PORTS;
  const tcp =
    unencryptedPeer === null ? `${nats}, ${routes} and ${control}` : `${nats} and ${routes}`;
  steps.push(`Let the nodes reach each other on TCP ports ${tcp}, and on UDP ${udp}`);
  const witness = nodes.some((one) => one.name === node && one.witness);
  if (!hasCib)
    steps.push("Once the cluster is running, load the resources: quorate cib replace FILE");
  const { value, isInCib } = report.pauseTolerance;
  if (!isInCib) {
    steps.push(`Once the CIB is loaded: quorate property set pause-tolerance=${value}`);
  }
  steps.push(
    ...report.twoNodeSteps,
    "Stop and disable the old cluster on ALL nodes before Quorate starts on any: both " +
      "would use the same disks",
    "Stop Debian's default nats-server on every node: systemctl disable --now nats-server",
    `Then start this node: systemctl enable --now ${unitsOf({ witness }).join(" ")}`,
  );
  return steps;
}
