/** Decides where `quorate takeover`, `check` and `undo` begin, and reports how they end. */
import { randomBytes } from "node:crypto";
import { type Cli, CommandFailure, EXIT, columnsOf } from "@quorate/cli";
import type { PreflightFinding } from "@quorate/client";
import {
  type Journal,
  type JournalStep,
  beginTakeover,
  beginUndo,
  hasReached,
  mustStartOver,
  startOver,
  travellingAttributes,
} from "@quorate/setup";
import { hasColours } from "@quorate/status-view";
import { cibNodes } from "../import/initial-cib.ts";
import { renderPreflight } from "../../output/render-preflight.ts";
import { type Overrides, errorId, isAccepted } from "./accepted-errors.ts";
import { type CheckedCluster, checkCluster } from "./check-cluster.ts";
import { decisionRows, isSameDecision, replayOnAllNodes } from "./check-decisions.ts";
import { type LiveCib, pacemakerOf, quorateOf } from "./cluster-managers.ts";
import type { Handover } from "./handover.ts";
import { runSteps } from "./run-steps.ts";
import { absentNodes, isInMaintenance, maintenanceValue, unsafe } from "./shared-steps.ts";
import { requireNoPacemaker, takeoverSteps } from "./takeover-steps.ts";
import { acceptedDocument, isManagedBy, isReconfigured, undoSteps } from "./undo-steps.ts";

const LEVELS = ["error", "warning", "ok"];
const BACK_BY_HAND =
  "Pacemaker runs the cluster again, but the last takeover was not undone.\n" +
  "Run `quorate takeover undo`, which leaves Pacemaker running, then begin again";

export async function check(cli: Cli, handover: Handover, replay: number): Promise<number> {
  const journal = await connect(handover);
  if (await isBackByHand(handover, journal)) throw unsafe(BACK_BY_HAND);
  if (isUnderWay(journal) && hasReached(journal, "stop-pacemaker")) {
    const next = journal.step === null ? "" : `. To continue: ${commandOf(journal)}`;
    throw new CommandFailure(EXIT.exists, `it is too late to check: Pacemaker was stopped${next}`);
  }
  const pacemaker = pacemakerOf(handover);
  const checked = await checkAgainst(handover, await pacemaker.read(), journal);
  const request = { count: replay, major: await pacemaker.major() };
  const replayed = replay === 0 ? [] : await replayOnAllNodes(handover, request);
  const rows = presentable(handover, [
    ...checked.rows,
    ...(replay === 0 ? [] : decisionRows(replayed)),
  ]);
  const isReady = rows.every(({ level }) => level !== "error");
  if (handover.options.isJson) {
    const differing = replayed
      .filter((one) => !isSameDecision(one))
      .map((one) => ({
        ...one,
        failure: one.failure === null ? null : handover.hide(one.failure),
      }));
    const decisions = { same: replayed.length - differing.length, differing };
    const nodes = handover.nodes.map(({ name }) => name);
    const version = await pacemaker.version();
    cli.printJson({
      isReady,
      cluster: checked.cluster,
      nodes,
      pacemaker: version,
      rows,
      decisions,
    });
  } else {
    printRows(cli, handover, { ...checked, rows });
    cli.printText(`\n${isReady ? "Ready for: quorate takeover" : "Not ready for a takeover."}`);
  }
  return isReady ? EXIT.ok : EXIT.error;
}

export async function takeOver(
  cli: Cli,
  handover: Handover,
  overrides: Overrides,
): Promise<number> {
  let journal = await connect(handover);
  if (isUnderWay(journal) && journal.direction === "undo") {
    throw unsafe("an undo is not finished. To continue it: quorate takeover undo");
  }
  if (await isBackByHand(handover, journal)) throw unsafe(BACK_BY_HAND);
  const isEverywhere = (await handover.states()).every((state) => state.pacemaker);
  if (!isUnderWay(journal) || mustStartOver(journal, isEverywhere)) {
    handover.say("Checking the cluster");
    const live = await pacemakerOf(handover).read();
    const checked = await checkAgainst(handover, live, journal);
    const errors = presentable(handover, checked.rows).filter(({ level }) => level === "error");
    const left = errors.filter((row) => !isAccepted(row, overrides));
    if (left.length > 0) throw refuse(left, journal);
    for (const row of errors) handover.say(`Accepted: ${findingText(row)}`);
    const maintenance = maintenanceToLeave(live, journal);
    const key = randomBytes(32).toString("hex");
    journal = isUnderWay(journal)
      ? startOver({ ...journal, maintenance })
      : beginTakeover(journal, { nodes: checked.nodes, maintenance, key });
  }
  const steps =
    journal.step === null ? [] : await runSteps(handover, journal, takeoverSteps(handover));
  const text =
    steps.length === 0
      ? "Quorate has already taken over this cluster."
      : "Quorate runs the cluster. To go back: quorate takeover undo";
  return report(cli, handover, { manager: "quorate", steps, text });
}

export async function undo(cli: Cli, handover: Handover): Promise<number> {
  const found =
    (await handover.local.call("readJournal")) === null ? null : await connect(handover);
  if (found === null) {
    throw new CommandFailure(EXIT.notFound, "there is nothing to undo: no takeover has begun here");
  }
  if (!isUnderWay(found)) {
    const text = "The takeover has already been undone.";
    return report(cli, handover, { manager: "pacemaker", steps: [], text });
  }
  const isEverywhere = (await handover.states()).every((state) => state.quorate);
  const isAtStart = found.direction === "takeover" || mustStartOver(found, isEverywhere);
  const journal = isAtStart ? beginUndo(await prepareUndo(handover, found)) : found;
  const steps = await runSteps(handover, journal, undoSteps(handover));
  return report(cli, handover, {
    manager: "pacemaker",
    steps,
    text: "Pacemaker runs the cluster.",
  });
}

/**
 * Adapts the journal to what an administrator has done since it was written, and verifies that
 * Pacemaker could run the cluster. Changes nothing.
 */
async function prepareUndo(handover: Handover, found: Journal): Promise<Journal> {
  if (!hasReached(found, "start-quorate")) {
    // A Pacemaker that still runs everywhere has newer attributes than the journal
    const isEverywhere = (await handover.states()).every((state) => state.pacemaker);
    return isEverywhere ? { ...found, snapshot: null } : found;
  }
  if (await isBackByHand(handover, found)) {
    const live = await pacemakerOf(handover).read();
    const maintenance = maintenanceValue(live.cib);
    if (found.step === null || maintenance === null)
      return { ...found, maintenance, reached: "start-quorate", snapshot: null };
    return { ...found, reached: "start-quorate", snapshot: lostAttributes(found, live) };
  }
  const isInUse = await handover.onAll(
    async (node) => (await isManagedBy(handover, node)) || isReconfigured(handover, node, found),
  );
  const journal: Journal = isInUse.includes(true)
    ? { ...found, reached: "release-quorate" }
    : found;
  if (!hasReached(journal, "copy-to-quorate")) return journal;
  handover.say("Checking that Pacemaker accepts the configuration");
  await requireNoPacemaker(handover);
  const { cib } = await handover.until(() => quorateOf(handover).read());
  const absent = absentNodes(handover, cib);
  if (absent.length > 0 && found.step === null) {
    throw unsafe(`an undo needs all nodes online, and these are not: ${absent.join(", ")}`);
  }
  await acceptedDocument(handover, cib, journal);
  const isOurHold = found.step !== null && isInMaintenance(cib);
  return isOurHold ? journal : { ...journal, maintenance: maintenanceValue(cib) };
}

/** Returns a snapshot of the saved attributes that Pacemaker has lost in its restart. */
function lostAttributes({ snapshot }: Journal, { xml, cib }: LiveCib): Journal["snapshot"] {
  if (snapshot === null) return null;
  const present = travellingAttributes(cib);
  const attributes = snapshot.attributes.filter(
    (saved) => !present.some(({ node, name }) => node === saved.node && name === saved.name),
  );
  return { ...snapshot, cib: xml, attributes };
}

/** True if an administrator has replaced Quorate with Pacemaker on all nodes, without an undo. */
async function isBackByHand(handover: Handover, journal: Journal | null): Promise<boolean> {
  if (journal?.direction !== "takeover" || !hasReached(journal, "start-quorate")) return false;
  return (await handover.states()).every(({ pacemaker, quorate }) => pacemaker && !quorate);
}

/** Connects to the nodes of the takeover in progress, or else to those of Pacemaker's cluster. */
async function connect(handover: Handover): Promise<Journal | null> {
  const { local } = handover;
  const journal = await local.call("readJournal");
  const isRunning = (await local.call("state")).pacemaker;
  if (isUnderWay(journal) || (journal !== null && !isRunning)) {
    return handover.connect(journal.nodes.map(({ name }) => name));
  }
  if (!isRunning) {
    const message = "Pacemaker is not running here: run this on a node of the Pacemaker cluster";
    throw new CommandFailure(EXIT.unavailable, message);
  }
  const { cib } = await pacemakerOf(handover).read();
  return handover.connect(cibNodes(cib).map(({ name }) => name));
}

/** True from the first step of a takeover until the last step of its undo has finished. */
function isUnderWay(journal: Journal | null): journal is Journal & UnderWay {
  return journal !== null && (journal.direction === "takeover" || journal.step !== null);
}

/** Keeps the type of a journal that `isUnderWay` rejects from being narrowed to null. */
type UnderWay = { readonly direction: "takeover" } | { readonly step: JournalStep };

function checkAgainst(
  handover: Handover,
  live: LiveCib,
  journal: Journal | null,
): Promise<CheckedCluster> {
  const hasOwnFiles = isUnderWay(journal) && hasReached(journal, "write-files");
  const maintenance = maintenanceToLeave(live, journal);
  return checkCluster(handover, live, { maintenance, hasOwnFiles });
}

/** Maintenance mode that an interrupted takeover has turned on is not the administrator's. */
function maintenanceToLeave({ cib }: LiveCib, journal: Journal | null): string | null {
  return isUnderWay(journal) && isInMaintenance(cib) ? journal.maintenance : maintenanceValue(cib);
}

function findingText({ node, text }: PreflightFinding): string {
  return node === null ? text : `${node}: ${text}`;
}

function refuse(errors: readonly PreflightFinding[], journal: Journal | null): CommandFailure {
  const lines = errors.flatMap((row) => {
    const id = errorId(row);
    const override = id === null ? [] : [`     To go on in spite of this: --accept ${id}`];
    return [`  ${findingText(row)}`, `  -> ${row.remedy ?? ""}`, ...override];
  });
  return unsafe(
    [
      "the cluster is not ready for a takeover:",
      ...lines,
      isUnderWay(journal) ? "To go back: quorate takeover undo" : "Nothing was changed.",
    ].join("\n"),
  );
}

function presentable(
  handover: Handover,
  rows: readonly PreflightFinding[],
): readonly PreflightFinding[] {
  return rows
    .map((row) => ({ ...row, text: handover.hide(row.text) }))
    .toSorted((a, b) => LEVELS.indexOf(a.level) - LEVELS.indexOf(b.level));
}

function printRows(cli: Cli, handover: Handover, { cluster, rows }: CheckedCluster): void {
  const { environment } = cli;
  const nodes = handover.nodes.map(({ name }) => name);
  const isPainted = hasColours(environment.env, environment.isTerminal);
  cli.print(renderPreflight({ cluster, nodes, rows }, columnsOf(environment), isPainted));
}

interface Outcome {
  readonly manager: "quorate" | "pacemaker";
  readonly steps: readonly JournalStep[];
  readonly text: string;
}

function report(cli: Cli, handover: Handover, { text, ...outcome }: Outcome): number {
  if (handover.options.isJson) cli.printJson(outcome);
  else cli.printText(text);
  return EXIT.ok;
}

function commandOf({ direction }: Journal): string {
  return direction === "undo" ? "quorate takeover undo" : "quorate takeover";
}
